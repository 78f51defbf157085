/*
 * bolt_file_fuzz.cpp: any bytes as the database of a stopped etcd, after a valid beginning.
 */
#include <sys/mman.h>
#include <unistd.h>

#include <utility>

#include "consensus/bolt_file.h"
#include "fuzz_target.h"

using vecext::fuzz::require;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const int file = memfd_create("bolt", 0);
	const uint32_t head[] = {0, 0, 0, 0, 0xED0CDAED, 2, 16}; /* a page's header, the magic, the format, a tiny page */
	std::string bytes(reinterpret_cast<const char *>(head), sizeof head);
	bytes.append(data, data + size);
	require(ftruncate(file, 0) == 0 && std::cmp_equal(pwrite(file, bytes.data(), bytes.size(), 0), bytes.size()),
			"the file is written");
	const std::string value = vecext::consensus::read_bolt_value("/proc/self/fd/" + std::to_string(file), "b", "k");
	require(bytes.find(value) != std::string::npos, "a value is a part of the file");
	return 0;
}
