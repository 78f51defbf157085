/*
 * index_format.cpp: see vecext/hnsw/index_format.h.
 */
#include "vecext/hnsw/index_format.h"

#include "vecext/rabitq.h"

namespace vecext::hnsw {

void layouts_of(const IndexFormat &format, NodeLayout layouts[2]) noexcept
{
	const auto metric = static_cast<Metric>(format.metric);
	const auto element = static_cast<ElementType>(format.element);
	/* A compact index is built with codes of neighbours, where these exist. Its nodes keep those slots. */
	const uint32_t block = format.compact && format.pending_bits ? kBlockSlots : 1;
	for (int upper = 0; upper < 2; upper++) {
		const uint32_t wanted = upper ? format.m : 2U * format.m;
		const uint32_t neighbours = (wanted + block - 1) / block * block;
		layouts[upper] =
			format.compact
				? make_compact_layout(metric, element, format.dims, neighbours, format.value_bytes)
				: make_node_layout(metric, element, format.dims, format.code_bits, neighbours, format.value_bytes);
	}
}

} /* namespace vecext::hnsw */
