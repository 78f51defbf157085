/*
 * cache_figures.h: what the metrics say about PostgreSQL's memory.
 */
#pragma once

#include <cstdint>
#include <optional>

namespace vecext::model {

struct CacheFigures {
	uint64_t block_hits = 0, block_reads = 0; /* in the whole database, since its statistics were reset */
	uint64_t packed_copy_bytes = 0;           /* of the collections' graphs */
	std::optional<uint64_t> resident_bytes{}; /* only of the embedded server */
};

} /* namespace vecext::model */
