/*
 * format_choice.cpp: see vecext/hnsw/format_choice.h.
 */
#include "vecext/hnsw/format_choice.h"

#include <algorithm>
#include <bit>

#include "vecext/hnsw/distance.h"
#include "vecext/hnsw/rounded_value.h"
#include "vecext/rabitq.h"

namespace vecext::hnsw {

namespace {

/* Below this, distances are so cheap that codes only cost. */
constexpr uint32_t kMinCodedDims = 24;
constexpr uint64_t kRotationSeed = 0x9e3779b97f4a7c15;

bool has_dense_column(const FormatRequest &request)
{
	return request.column == ElementType::kFloat32 || request.column == ElementType::kFloat16;
}

bool has_estimator(const FormatRequest &request)
{
	return has_dense_column(request) && request.metric != Metric::kL1;
}

ElementType exact_element(const FormatRequest &request)
{
	return request.options.exact == ExactOption::kFloat16 ? ElementType::kFloat16 : request.column;
}

/* 0 if values differ in size. */
uint32_t exact_bytes(const FormatRequest &request)
{
	return request.column == ElementType::kSparse ? 0 : value_size(exact_element(request), request.dims, nullptr);
}

uint32_t whole_words(size_t bytes)
{
	return (bytes + 7) / 8 * 8;
}

/* Of edges and pending rows. Codes of more than about 256 bits read more than their accuracy saves. */
int short_code_bits(uint32_t dims)
{
	if (dims <= 64)
		return 4;
	return dims <= 160 ? 2 : 1;
}

bool fits_inline(const FormatRequest &request, int bits, uint32_t value_bytes)
{
	const NodeLayout layout = make_node_layout(request.metric, exact_element(request), request.dims, bits,
											   2 * request.options.m, value_bytes);
	return layout.record_bytes <= request.page_bytes;
}

LayoutOption resolve_layout(const FormatRequest &request)
{
	const FormatOptions &options = request.options;
	if (options.layout != LayoutOption::kAuto)
		return options.layout;
	if (options.forbids_codes())
		return LayoutOption::kPlain;
	const bool is_rabitq =
		options.quantization == QuantizationOption::kAuto || options.quantization == QuantizationOption::kRabitq;
	if (!is_rabitq || options.exact == ExactOption::kHeap || options.exact == ExactOption::kInt16)
		return LayoutOption::kCompact;
	if (!has_estimator(request) || (request.dims < kMinCodedDims && !options.asks_for_codes()))
		return LayoutOption::kPlain;
	const int bits = std::max(options.code_bits, 1);
	const bool can_inline = bits == 1 ? fits_inline(request, 1, 0)
									  : (bits == 2 || bits == 4) && fits_inline(request, bits, exact_bytes(request));
	return request.dims < kCompactFromDims && can_inline ? LayoutOption::kInline : LayoutOption::kCompact;
}

Status unsupported(const char *option, const char *hint)
{
	return Status::error(ErrorKind::kInvalidParameter, "%s is not supported for this operator class", option)
		.hint("%s", hint);
}

Status check_exact(const FormatRequest &request)
{
	const ExactOption exact = request.options.exact;
	if (exact == ExactOption::kFloat16 && !has_dense_column(request))
		return unsupported("exact = float16", "Leave exact out.");
	if (exact == ExactOption::kFloat32 && request.column != ElementType::kFloat32)
		return unsupported("exact = float32", "Leave exact out: values are stored as they are.");
	if (exact != ExactOption::kInt16)
		return Status::ok();
	if (request.column != ElementType::kFloat32 || !has_estimator(request))
		return unsupported("exact = int16", "It exists for vector with L2, inner product and cosine distance.");
	if (request.options.forbids_codes())
		return Status::error(ErrorKind::kInvalidParameter, "exact = int16 needs codes")
			.hint("Leave quantization and code_bits out.");
	if (request.dims < kFewestRoundedDims)
		return Status::error(ErrorKind::kInvalidParameter, "exact = int16 needs at least %u dimensions, not %u",
							 kFewestRoundedDims, request.dims);
	return Status::ok();
}

Status check_codes(const FormatRequest &request, LayoutOption layout)
{
	const FormatOptions &options = request.options;
	if (has_estimator(request))
		return Status::ok();
	if (options.code_bits > 0)
		return Status::error(ErrorKind::kInvalidParameter, "code_bits = %d is not supported for this operator class",
							 options.code_bits)
			.hint("Leave code_bits at auto, or set it to 0.");
	if (options.quantization == QuantizationOption::kRabitq)
		return unsupported("quantization = rabitq", "RaBitQ codes exist for L2, inner product and cosine distance.");
	if (layout == LayoutOption::kInline)
		return unsupported("layout = inline", "Its codes exist for L2, inner product and cosine distance.");
	if (!has_dense_column(request) && layout == LayoutOption::kCompact)
		return Status::error(ErrorKind::kInvalidParameter, "codes of vectors are not supported for this operator class")
			.hint("They exist for vector and halfvec: leave layout, quantization and exact out.");
	return Status::ok();
}

uint8_t exact_flags(const FormatRequest &request, LayoutOption layout)
{
	const ExactOption exact = request.options.exact;
	if (exact == ExactOption::kHeap)
		return kExactInHeap;
	if (exact == ExactOption::kInt16)
		return kExactRounded;
	if (exact_element(request) != request.column)
		return kExactNarrowed;
	if (exact == ExactOption::kFloat32 || layout != LayoutOption::kCompact || !has_estimator(request) ||
		request.dims < kCompactFromDims)
		return 0;
	return request.column == ElementType::kFloat32 ? kExactRounded : kExactHalves;
}

/* All but the codes and the sizes. */
IndexFormat outline_format(const FormatRequest &request, LayoutOption layout)
{
	IndexFormat format = {};
	format.magic = kMetaMagic;
	format.version = kFormatVersion;
	format.metric = static_cast<uint8_t>(request.metric);
	format.element = static_cast<uint8_t>(exact_element(request));
	format.dims = request.dims;
	format.m = request.options.m;
	format.ef_construction = request.options.ef_construction;
	format.rotation_seed = kRotationSeed;
	format.compact = layout == LayoutOption::kCompact;
	format.exact = exact_flags(request, layout);
	format.feature_flags = (format.compact ? kFeatureCompact : 0) | (format.narrowed() ? kFeatureNarrowed : 0) |
						   (format.rounded() ? kFeatureRounded : 0);
	return format;
}

/* The codes get fewer bits before the value leaves the record. */
Status fill_inline(const FormatRequest &request, IndexFormat *format)
{
	const FormatOptions &options = request.options;
	if (!fits_inline(request, 1, 0))
		return Status::error(ErrorKind::kLimitExceeded,
							 "a node with m = %d and %u dimensions does not fit a page with codes of its neighbours",
							 options.m, request.dims)
			.hint("Use layout = compact, or a smaller m.");
	int bits = options.code_bits > 0 ? options.code_bits : short_code_bits(request.dims);
	while (bits > 0 && !fits_inline(request, bits, exact_bytes(request)))
		bits /= 2;
	format->value_bytes = bits > 0 ? exact_bytes(request) : 0;
	format->pending_bits = format->code_bits = std::max(bits, 1);
	if (options.code_bits > format->code_bits)
		return Status::error(ErrorKind::kInvalidParameter,
							 "a node with code_bits = %d, m = %d and %u dimensions does not fit a page",
							 options.code_bits, options.m, request.dims)
			.hint("Use a smaller code_bits or m, or leave code_bits at auto.");
	return Status::ok();
}

QuantizerKind kind_of(QuantizationOption option, Metric metric)
{
	switch (option) {
	case QuantizationOption::kScalar:
		return QuantizerKind::kScalar;
	case QuantizationOption::kBinary:
		return QuantizerKind::kBinary;
	case QuantizationOption::kProduct:
		return QuantizerKind::kProduct;
	default:
		/* Rotations, and so RaBitQ, keep no L1 distance. */
		return metric == Metric::kL1 ? QuantizerKind::kScalar : QuantizerKind::kRabitq;
	}
}

BinaryWidth width_of(BinaryEncodingOption option)
{
	switch (option) {
	case BinaryEncodingOption::kOneAndHalfBits:
		return BinaryWidth::kOneAndHalfBits;
	case BinaryEncodingOption::kTwoBits:
		return BinaryWidth::kTwoBits;
	default:
		return BinaryWidth::kOneBit;
	}
}

BinaryQuery query_of(BinaryQueryOption option)
{
	switch (option) {
	case BinaryQueryOption::kFloat:
		return BinaryQuery::kFloat;
	case BinaryQueryOption::kScalar4:
		return BinaryQuery::kScalar4;
	case BinaryQueryOption::kBinary:
		return BinaryQuery::kBinary;
	default:
		return BinaryQuery::kScalar8;
	}
}

QuantizerOptions requested_node_codes(const FormatRequest &request)
{
	const FormatOptions &options = request.options;
	const QuantizerOptions defaults;
	/* Estimates err more with fewer dimensions, so vectors that are small anyway get more bits. */
	const int default_bits = request.dims <= 64 ? 8 : 4;
	return {
		.kind = kind_of(options.quantization, request.metric),
		.metric = request.metric,
		.dims = request.dims,
		.quantile = options.quantile != 0 ? static_cast<float>(options.quantile) : defaults.quantile,
		.binary_width = width_of(options.binary_encoding),
		.binary_query = query_of(options.binary_query_encoding),
		.compression = static_cast<uint8_t>(options.compression != 0 ? options.compression : defaults.compression),
		.bits = static_cast<uint8_t>(options.code_bits > 0 ? options.code_bits : default_bits),
		.seed = kRotationSeed,
	};
}

/* Unless the bits are named, the codes get fewer until three nodes share a page. */
Status fill_compact(const FormatRequest &request, IndexFormat *format, QuantizerOptions *codes)
{
	*codes = requested_node_codes(request);
	if (const Status status = check_quantizer_options(*codes); !status.is_ok())
		return status;
	format->pending_bits = has_estimator(request) ? short_code_bits(request.dims) : 0;
	for (;; codes->bits /= 2) {
		format->value_bytes = whole_words(quantizer_code_bytes(*codes));
		NodeLayout layouts[2];
		layouts_of(*format, layouts);
		if (request.options.code_bits > 0 || codes->bits == 1 || layouts[0].record_bytes <= request.page_bytes / 3)
			return Status::ok();
	}
}

Status fill_records(const FormatRequest &request, LayoutOption layout, FormatChoice *choice)
{
	if (layout == LayoutOption::kInline)
		return fill_inline(request, &choice->format);
	if (layout == LayoutOption::kCompact)
		return fill_compact(request, &choice->format, &choice->node_codes);
	/* A plain search reads each neighbour's value, so a small one stays in the record. */
	choice->format.value_bytes = exact_bytes(request) <= request.page_bytes / 4 ? exact_bytes(request) : 0;
	return Status::ok();
}

Status fill_sizes(const FormatRequest &request, IndexFormat *format)
{
	NodeLayout layouts[2];
	layouts_of(*format, layouts);
	for (int i = 0; i < 2; i++) {
		if (layouts[i].record_bytes > request.page_bytes)
			return Status::error(ErrorKind::kLimitExceeded, "an hnsw node with m = %d does not fit a page", format->m)
				.hint(format->compact ? "Use a smaller m, or smaller codes." : "Use a smaller m.");
		format->slots[i] = layouts[i].slots;
		format->record_bytes[i] = layouts[i].record_bytes;
		format->slots_per_page[i] = request.page_bytes / layouts[i].record_bytes;
	}
	format->slot_bits = std::bit_width(std::max(format->slots_per_page[0], format->slots_per_page[1]) - 1U);
	const size_t code = format->pending_bits ? code_bytes(padded_dims(format->dims), format->pending_bits) : 0;
	format->pending_entry_bytes = whole_words(request.pending_header_bytes + code);
	return Status::ok();
}

} /* namespace */

Result<FormatChoice> choose_format(const FormatRequest &request) noexcept
{
	if (const Status status = check_exact(request); !status.is_ok())
		return status;
	const LayoutOption layout = resolve_layout(request);
	if (const Status status = check_codes(request, layout); !status.is_ok())
		return status;
	FormatChoice choice = {outline_format(request, layout), {}};
	if (const Status status = fill_records(request, layout, &choice); !status.is_ok())
		return status;
	if (const Status status = fill_sizes(request, &choice.format); !status.is_ok())
		return status;
	return choice;
}

} /* namespace vecext::hnsw */
