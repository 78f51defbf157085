/*
 * snapshot_fuzz.cpp: any bytes as each part of a snapshot. The first byte chooses the reader.
 *
 * Mutations would hardly ever get past a checksum. So the target repairs those of tar headers, and
 * splits the input at "|" into the files that a reader needs.
 */
#include <fmt/core.h>

#include "api/http/multipart.h"
#include "api/rest/snapshot_codec.h"
#include "fuzz_target.h"
#include "snapshot/qdrant/cbor.h"
#include "snapshot/qdrant/segment.h"
#include "snapshot/qdrant/update_log.h"
#include "snapshot/tar_format.h"

using namespace vecext;
using namespace vecext::snapshot;
using vecext::fuzz::require;

namespace {

constexpr uint32_t kOffsets = 20;

struct TextSink final : files::Sink {
	std::string text;

	void append(std::string_view bytes) override { text += bytes; }
};

Folder folder_from(std::string_view input, std::initializer_list<const char *> names)
{
	TextSink sink;
	TarWriter archive(&sink);
	for (const char *name : names) {
		const std::string_view part = input.substr(0, input.find('|'));
		archive.add(name, std::string(part));
		input.remove_prefix(std::min(part.size() + 1, input.size()));
	}
	archive.finish();
	return Folder::of_archive({"", files::bytes_of(sink.text)});
}

void read_files(const Folder &folder)
{
	for (const std::string &name : folder.names()) {
		require(name != "..", "no name leads out");
		if (const std::optional<Entry> file = folder.find(name); file && file->bytes->size() > 0) {
			qdrant::Cursor(*file).bytes(0, 1);
			qdrant::Cursor(*file).bytes(file->bytes->size() - 1, 1);
		} else if (!file) {
			read_files(folder.folder(name));
		}
	}
}

/* The input's blocks get valid numbers where they have none, so that sizes and maps of holes are reached. */
void read_archive(std::string input)
{
	input.resize(tar::padded(input.size()));
	for (size_t at = 0; at < input.size(); at += tar::kBlockBytes) {
		tar::Block block;
		input.copy(block.data(), block.size(), at);
		for (const tar::Field field : {tar::kSize, tar::kRealSize})
			if (block[field.at] == '\0')
				block[field.at] = '0';
		fmt::format("{:07o}", tar::checksum_of(block))
			.append(1, '\0')
			.copy(&block[tar::kChecksum.at], tar::kChecksum.length);
		input.replace(at, block.size(), block.data(), block.size());
	}
	read_files(Folder::of_archive({"", files::bytes_of(input + std::string(tar::kBlockBytes, '\0'))}));
}

void read_ids(const Folder &segment)
{
	int64_t last = -1;
	qdrant::for_each_point(segment, [&](const qdrant::SegmentPoint &point) {
		require(point.offset > last, "offsets ascend");
		last = point.offset;
	});
}

void read_dense(const Folder &storage)
{
	qdrant::DenseVectors vectors(storage, {2, 1});
	for (uint32_t offset = 0; offset < kOffsets; offset++)
		require(vectors.at(offset).size() % 2 == 0, "a vector is whole or absent");
}

void read_multi(const Folder &storage)
{
	qdrant::MultiVectors vectors(storage, {2, 1});
	for (uint32_t offset = 0; offset < kOffsets; offset++)
		require(vectors.at(offset).size() % 2 == 0, "rows are whole");
}

void read_values(const Folder &folder)
{
	qdrant::PageStore store(folder);
	for (uint32_t offset = 0; offset < kOffsets; offset++)
		store.at(offset);
}

void read_sparse(const std::string &value)
{
	if (const std::optional<model::SparseVector> vector = qdrant::decode_sparse_value(value)) {
		const auto again = qdrant::decode_sparse_value(qdrant::encode_sparse_value(*vector));
		require(again && again->indices == vector->indices, "a sparse vector comes back");
	}
}

void read_part(char kind, const std::string &input)
{
	switch (kind) {
	case 't':
		return read_archive(input);
	case 'i':
		return read_ids(folder_from(input, {"id_tracker.mappings", "id_tracker.versions", "id_tracker.deleted"}));
	case 'l':
		return read_ids(folder_from(input, {"mutable_id_tracker.mappings", "mutable_id_tracker.versions"}));
	case 'm':
		return read_dense(folder_from(input, {"matrix.dat", "deleted.dat"}));
	case 'd':
		return read_dense(folder_from(input, {"vectors/config.json", "vectors/status.dat", "vectors/chunk_0.mmap",
											  "deleted/status.dat", "deleted/flags_a.dat"}));
	case 'v':
		return read_multi(folder_from(input, {"vectors/config.json", "vectors/status.dat", "vectors/chunk_0.mmap",
											  "offsets/config.json", "offsets/status.dat", "offsets/chunk_0.mmap",
											  "deleted/status.dat", "deleted/flags_a.dat"}));
	case 'p':
		return read_values(folder_from(input, {"config.json", "tracker.dat", "page_0.dat", "page_1.dat"}));
	case 's':
		return read_sparse(input);
	case 'g':
		qdrant::open_segment(folder_from(input, {"s/files/segment.json", "s/files/id_tracker.mappings"}), "s");
		return;
	case 'w':
		return qdrant::for_each_update(folder_from(input, {"closed-1", "open-1"}), 0, [](uint64_t, const auto &) {});
	case 'c':
		api::rest::decode_logged_update(qdrant::json_of_cbor(input).value_or(""));
		return;
	case 'u':
		api::rest::decode_logged_update(input);
		return;
	case 'j':
		api::rest::decode_snapshot_config(input);
		return;
	default:
		api::http::form_field(files::bytes_of(input), "b", "snapshot");
	}
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	try {
		if (size > 0)
			read_part(static_cast<char>(data[0]), std::string(data + 1, data + size));
	} catch (const model::Error &error) {
		require(error.kind() != model::ErrorKind::kInternal, "bad input is no fault of ours");
	}
	return 0;
}
