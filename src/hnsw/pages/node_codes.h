/*
 * node_codes.h: the codes that nodes of a compact index are known by
 * (include/vecext/quantizer.h), and the model that they are made with.
 *
 * A model is trained before the first node is written: by the build on a sample of the rows, or by the merge that
 * begins a graph on the pending rows. Only write/recentre.h replaces it, under a new version. It lies on value pages
 * like a value, and a backend keeps those that it read last, by index file and version.
 */
#pragma once

#include "hnsw/pages/options.h"
#include "hnsw/pages/pages.h"

#include "vecext/decode.h"
#include "vecext/hnsw/search.h"
#include "vecext/quantizer.h"

namespace vecext::hnsw {

/* The stored options of the codes, as the core wants them. */
QuantizerOptions quantizer_options(const IndexFormat &format, const NodeCodeState &codes);

/* The model of an index, valid until `holder` is reset or deleted. Null while the
 * index has none (centre_version 0). */
const Quantizer *hold_quantizer(Relation index, const MetaPage &meta, MemoryContext holder);

/* For an index that is built anew, perhaps in the file that it had: nothing else tells its
 * models from those that this backend read before. */
void forget_models(Relation index);

/* Trains a model on count x dims floats and writes it to value pages; sets
 * *model_bytes. The caller hands the reference to publish_codes(). */
ValueRef write_model(Relation index, bool building, const IndexFormat &format, const NodeCodeState &codes,
					 const float *rows, uint32 count, int threads, uint32 *model_bytes);

/* Writes the centre that codes of edges and pending rows are relative to. `mean` is null in an
 * index without such codes; the reference is then invalid. */
ValueRef write_centre(Relation index, bool building, const float *mean, uint32 dims);

/* Makes the centre and the model known to readers, before the first node is written. */
void publish_codes(Relation index, bool building, const ValueRef &centre, const NodeCodeState &codes);

/* A value in full precision: `value` itself, or converted to `wide` (dims
 * floats). */
inline const float *widened(const IndexFormat &format, const void *value, float *wide)
{
	if (static_cast<ElementType>(format.element) == ElementType::kFloat32)
		return static_cast<const float *>(value);
	kernels().f16_to_f32(static_cast<const uint16_t *>(value), wide, format.dims);
	return wide;
}

/* Makes codes of values; and of one value at a time a query, which estimates
 * distances to codes. Memory from the context given to init(). */
class NodeCoder {
public:
	void init(const IndexFormat &format, const Quantizer *quantizer, MemoryContext context);
	bool ready() const { return quantizer_ != nullptr; }

	/* Writes `format.value_bytes` bytes; what the code leaves free is zero. */
	void encode(const void *value, uint8 *code);

	/* Writes to `value` what the code says of it; returns its norm (kCosine). */
	float decode(const void *code, void *value);

	void prepare(const void *value);
	NodeEstimator estimator() const { return {estimate, &query_}; }
	float error(const void *code, float estimate) const
	{
		return query_.error(static_cast<const uint8 *>(code), estimate);
	}

private:
	static float estimate(const void *query, const void *code) noexcept
	{
		return static_cast<const QuantizedQuery *>(query)->estimate(static_cast<const uint8 *>(code));
	}

	const IndexFormat *format_ = nullptr;
	const Quantizer *quantizer_ = nullptr;
	QuantizedQuery query_;
	float *wide_ = nullptr;
	float *scratch_ = nullptr;
};

} /* namespace vecext::hnsw */
