/*
 * quantizer_stored.h: QuantizerOptions to and from stored bytes.
 *
 * A trained state and an index's metapage both hold the options, in different layouts. `Stored`
 * is either struct. Metric, dimensions and seed stay out: an index stores them elsewhere.
 */
#pragma once

#include "vecext/quantizer.h"

namespace vecext {

template <class Stored> void store_options(const QuantizerOptions &options, Stored &stored) noexcept
{
	stored.kind = static_cast<uint8_t>(options.kind);
	stored.quantile = options.quantile;
	stored.binary_width = static_cast<uint8_t>(options.binary_width);
	stored.binary_query = static_cast<uint8_t>(options.binary_query);
	stored.compression = options.compression;
	stored.bits = options.bits;
}

/* The result is unchecked: see check_quantizer_options(). */
template <class Stored>
QuantizerOptions load_options(const Stored &stored, Metric metric, uint32_t dims, uint64_t seed) noexcept
{
	return {
		.kind = static_cast<QuantizerKind>(stored.kind),
		.metric = metric,
		.dims = dims,
		.quantile = stored.quantile,
		.binary_width = static_cast<BinaryWidth>(stored.binary_width),
		.binary_query = static_cast<BinaryQuery>(stored.binary_query),
		.compression = stored.compression,
		.bits = stored.bits,
		.seed = seed,
	};
}

} /* namespace vecext */
