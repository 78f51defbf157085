/*
 * segment.h: a segment's description, and the folders of its parts.
 *
 *   segment.json           version (its last operation), config.vector_data, config.sparse_vector_data,
 *                          config.payload_storage_type
 *   vector_storage-NAME/   dense_vectors.h, multi_vectors.h or sparse_vectors.h;
 *                          vector_storage/ for the unnamed vector
 *   payload_storage/       page_store.h; each value is a JSON object
 *
 * Its indexes are neither read nor written. Qdrant builds them for a segment that has none.
 */
#pragma once

#include "model/collection_config.h"
#include "snapshot/qdrant/dense_vectors.h"
#include "snapshot/qdrant/id_tracker.h"
#include "snapshot/qdrant/multi_vectors.h"
#include "snapshot/qdrant/sparse_vectors.h"

namespace vecext::snapshot::qdrant {

inline constexpr char kPayloadFolder[] = "payload_storage";

std::string vector_folder(const std::string &name);

/* The datatype is no turbo type. */
DenseShape shape_of(const model::VectorParams &params);

struct Segment {
	Folder files;
	std::optional<uint64_t> version; /* unset before its first operation */
	/* Those that have files. Of the parameters: size, distance, datatype and multivector. */
	model::VectorsConfig dense;
	std::vector<std::string> sparse;
};

/* `name` is in the folder segments/ of a shard: UUID.tar with snapshot/files/ in it, or a folder
 * UUID with files/. Refuses RocksDB. */
Segment open_segment(const Folder &segments, const std::string &name);

/* The files beside the points, for a growing segment with vectors in chunks. */
void write_segment_description(Output *output, const std::string &folder, uint64_t version,
							   const model::CollectionConfig &config);

} /* namespace vecext::snapshot::qdrant */
