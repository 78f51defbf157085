/*
 * random_uuid.cpp: see random_uuid.h.
 */
#include "model/random_uuid.h"

#include <cstring>
#include <random>

#include "model/point_id.h"

namespace vecext::model {

std::string random_uuid()
{
	thread_local std::random_device random;
	const std::array<uint32_t, 4> words = {random(), random(), random(), random()};
	Uuid uuid{};
	std::memcpy(uuid.bytes.data(), words.data(), sizeof(words));
	uuid.bytes[6] = (uuid.bytes[6] & 0x0f) | 0x40; /* the version */
	uuid.bytes[8] = (uuid.bytes[8] & 0x3f) | 0x80; /* the variant */
	return to_string(uuid);
}

} /* namespace vecext::model */
