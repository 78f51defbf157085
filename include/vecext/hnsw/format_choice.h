/*
 * format_choice.h: chooses the format of a new hnsw index from its options and its column.
 *
 * An option changes only what it names. Each `auto` takes the value that it has in the default index,
 * wherever the other options allow that. The choice is a pure function.
 */
#pragma once

#include "vecext/hnsw/index_format.h"
#include "vecext/quantizer.h"
#include "vecext/status.h"

namespace vecext::hnsw {

constexpr int kDefaultM = 16, kMinM = 2, kMaxM = 100;
constexpr int kDefaultEfConstruction = 64, kMinEfConstruction = 4, kMaxEfConstruction = 1000;
constexpr int kCodeBitsAuto = -1;
constexpr int kMaxNodeCodeBits = 8;

/* What a node's record holds (src/hnsw/README.md). */
enum class LayoutOption : int { kAuto, kInline, kCompact, kPlain };

/* How nodes are known to a search. */
enum class QuantizationOption : int { kAuto, kNone, kScalar, kBinary, kProduct, kRabitq };

/* Where exact vectors are, and in which precision. */
enum class ExactOption : int { kAuto, kFloat32, kFloat16, kHeap, kInt16 };

enum class BinaryEncodingOption : int { kAuto, kOneBit, kOneAndHalfBits, kTwoBits };
enum class BinaryQueryOption : int { kAuto, kFloat, kScalar8, kScalar4, kBinary };

/* The options that take effect when an index is built. */
struct FormatOptions {
	int m = kDefaultM;
	int ef_construction = kDefaultEfConstruction;
	int code_bits = kCodeBitsAuto; /* or 0 to kMaxNodeCodeBits */
	LayoutOption layout = LayoutOption::kAuto;
	QuantizationOption quantization = QuantizationOption::kAuto;
	ExactOption exact = ExactOption::kAuto;
	double quantile = 0; /* of scalar; 0: the default */
	int compression = 0; /* of product; 0: the default */
	BinaryEncodingOption binary_encoding = BinaryEncodingOption::kAuto;
	BinaryQueryOption binary_query_encoding = BinaryQueryOption::kAuto;

	bool asks_for_codes() const
	{
		return code_bits > 0 || quantization > QuantizationOption::kNone || layout == LayoutOption::kCompact;
	}
	bool forbids_codes() const { return code_bits == 0 || quantization == QuantizationOption::kNone; }
};

struct FormatRequest {
	FormatOptions options; /* within their ranges, and not in conflict with each other */
	Metric metric;
	ElementType column;
	uint32_t dims;
	uint32_t page_bytes;           /* the room for records on a page */
	uint32_t pending_header_bytes; /* of a pending entry without its code */
};

struct FormatChoice {
	IndexFormat format;
	QuantizerOptions node_codes; /* of a compact format */
};

/* Fails with kInvalidParameter if the column cannot have what an option asks for, and with kLimitExceeded if
 * no record fits a page. */
Result<FormatChoice> choose_format(const FormatRequest &request) noexcept;

} /* namespace vecext::hnsw */
