/*
 * node_codes.cpp: see node_codes.h.
 */
#include "hnsw/pages/node_codes.h"

extern "C" {
#include "utils/memutils.h"
}

#include "hnsw/pages/index_handle.h"
#include "hnsw/pages/value_pages.h"
#include "pg/error.h"
#include "vecext/quantizer_stored.h"

namespace vecext::hnsw {

QuantizerOptions quantizer_options(const IndexFormat &format, const NodeCodeState &codes)
{
	return load_options(codes, static_cast<Metric>(format.metric), format.dims, format.rotation_seed);
}

/* ---- models ---- */

namespace {

/* A model in this backend, in a context of its own. */
struct HeldModel {
	Oid relid;
	Oid file; /* relation_file_number() */
	uint32 version;
	MemoryContext context; /* null: the place is free */
	Quantizer quantizer;
	int holders;
	uint64 used; /* model_clock at the last use */
};

constexpr int kKeptModels = 16;
HeldModel *models[kKeptModels];
uint64 model_clock;

void release_model(void *model)
{
	static_cast<HeldModel *>(model)->holders--;
}

HeldModel *known_model(Relation index, uint32 version)
{
	for (HeldModel *model : models)
		if (model != nullptr && model->relid == RelationGetRelid(index) &&
			model->file == pg::relation_file_number(index) && model->version == version)
			return model;
	return nullptr;
}

/* The place of a model to forget: a free one, or that of the one unused longest.
 * Null when all are held. */
HeldModel **place_for_model()
{
	HeldModel **place = nullptr;
	for (HeldModel *&model : models) {
		if (model == nullptr)
			return &model;
		if (model->holders == 0 && (place == nullptr || model->used < (*place)->used))
			place = &model;
	}
	return place;
}

HeldModel *read_model(Relation index, const MetaPage &meta, MemoryContext parent)
{
	MemoryContext context = AllocSetContextCreate(parent, "hnsw model", ALLOCSET_DEFAULT_SIZES);
	auto *model = static_cast<HeldModel *>(MemoryContextAllocZero(context, sizeof(HeldModel)));
	const uint32 size = meta.codes.model_bytes;
	void *state = MemoryContextAllocHuge(context, size);
	uint32 bytes = 0;
	if (!copy_value(index, meta.codes.model, nullptr, state, size, &bytes) || bytes != size)
		ereport(ERROR, (errcode(ERRCODE_INDEX_CORRUPTED),
						errmsg("the codes' model of hnsw index \"%s\" is missing at block %u item %u",
							   RelationGetRelationName(index), meta.codes.model.block, meta.codes.model.item),
						errhint("Please REINDEX it.")));
	pg::raise_if_error(model->quantizer.init(pg::context_arena(context), state, size));
	*model = {
		.relid = RelationGetRelid(index),
		.file = pg::relation_file_number(index),
		.version = meta.state.centre_version,
		.context = context,
		.quantizer = model->quantizer,
		.holders = 0,
		.used = 0,
	};
	return model;
}

} /* namespace */

const Quantizer *hold_quantizer(Relation index, const MetaPage &meta, MemoryContext holder)
{
	if (meta.state.centre_version == 0 || meta.codes.model.block == InvalidBlockNumber)
		return nullptr;
	HeldModel *model = known_model(index, meta.state.centre_version);
	if (model == nullptr) {
		/* Beyond those kept, a model lasts as long as its holder. */
		model = read_model(index, meta, holder);
		if (HeldModel **place = place_for_model()) {
			if (*place != nullptr)
				MemoryContextDelete((*place)->context);
			MemoryContextSetParent(model->context, CacheMemoryContext);
			*place = model;
		} else {
			return &model->quantizer;
		}
	}
	auto *callback =
		static_cast<MemoryContextCallback *>(MemoryContextAllocZero(holder, sizeof(MemoryContextCallback)));
	callback->func = release_model;
	callback->arg = model;
	MemoryContextRegisterResetCallback(holder, callback);
	model->holders++;
	model->used = ++model_clock;
	return &model->quantizer;
}

void forget_models(Relation index)
{
	for (HeldModel *&model : models) {
		if (model == nullptr || model->relid != RelationGetRelid(index))
			continue;
		model->relid = InvalidOid;
		if (model->holders == 0) {
			MemoryContextDelete(model->context);
			model = nullptr;
		}
	}
}

namespace {

/* Other interrupts wait the few seconds: begun anew for each, training might never end. */
bool query_is_to_end(void *)
{
	return QueryCancelPending || ProcDiePending;
}

void train_model(const QuantizerOptions &options, const float *rows, uint32 count, int threads, void *state)
{
	for (;;) {
		const Status status = train_quantizer(options, rows, count, threads, state, query_is_to_end);
		if (status.is_ok())
			return;
		if (status.kind() != ErrorKind::kCancelled)
			pg::raise(status);
		CHECK_FOR_INTERRUPTS();
	}
}

} /* namespace */

ValueRef write_centre(Relation index, bool building, const float *mean, uint32 dims)
{
	if (mean == nullptr)
		return {InvalidBlockNumber, 0};
	return write_value(index, building, RowId{0, 0, 0}, mean, sizeof(float) * dims);
}

void publish_codes(Relation index, bool building, const ValueRef &centre, const NodeCodeState &codes)
{
	change_meta(index, building, [&](MetaPage &meta) {
		meta.state.centre = centre;
		meta.state.centre_version = centre.block != InvalidBlockNumber || meta.format.compact ? 1 : 0;
		if (meta.format.compact)
			meta.codes = codes;
	});
}

ValueRef write_model(Relation index, bool building, const IndexFormat &format, const NodeCodeState &codes,
					 const float *rows, uint32 count, int threads, uint32 *model_bytes)
{
	const QuantizerOptions options = quantizer_options(format, codes);
	*model_bytes = static_cast<uint32>(quantizer_state_bytes(options));
	void *state = MemoryContextAllocHuge(CurrentMemoryContext, *model_bytes);
	train_model(options, rows, count, threads, state);
	const ValueRef ref = write_value(index, building, RowId{0, 0, 0}, state, *model_bytes);
	pfree(state);
	return ref;
}

/* ---- coding ---- */

void NodeCoder::init(const IndexFormat &format, const Quantizer *quantizer, MemoryContext context)
{
	format_ = &format;
	quantizer_ = quantizer;
	if (quantizer == nullptr)
		return;
	const Arena arena = pg::context_arena(context);
	query_.init(arena, *quantizer);
	wide_ = arena.allocate<float>(format.dims);
	scratch_ = arena.allocate<float>(Max(quantizer->scratch_floats, decode_scratch_floats(*quantizer)) + 1);
}

void NodeCoder::encode(const void *value, uint8 *code)
{
	memset(code, 0, format_->value_bytes);
	quantizer_->encode(widened(*format_, value, wide_), scratch_, code);
}

float NodeCoder::decode(const void *code, void *value)
{
	const auto element = static_cast<ElementType>(format_->element);
	vecext::decode(*quantizer_, static_cast<const uint8 *>(code), scratch_, wide_);
	if (element == ElementType::kFloat16)
		kernels().f32_to_f16(wide_, static_cast<uint16_t *>(value), format_->dims);
	else
		memcpy(value, wide_, sizeof(float) * format_->dims);
	if (static_cast<Metric>(format_->metric) != Metric::kCosine)
		return 0;
	return value_norm(kernels(), element, format_->dims, value);
}

void NodeCoder::prepare(const void *value)
{
	query_.prepare(widened(*format_, value, wide_));
}

} /* namespace vecext::hnsw */
