/*
 * codes.h: the fine codes of dense vectors, and estimates of distances from them.
 *
 * A fine code is a RaBitQ code of 4 bits a dimension (vecext/quantizer.h). It is relative to a centre, and its error
 * grows with the row's distance from that. Merges copy codes as they are. Another centre needs the rows again.
 *
 * Metrics are kL2, kInnerProduct and kCosine. Estimates are graph distances (vecext/metric.h). Nothing here has a
 * destructor, and one thread may use an object at a time.
 */
#pragma once

#include <span>

#include "vecext/quantizer.h"
#include "vecext/rabitq.h"

namespace vecext::ivf {

enum class RowKind : uint8_t {
	kCoded,
	kExtreme, /* so long or short that floats overflow or underflow; each search measures it */
	kZero,    /* only under kCosine, where its distance is NaN */
	kNull,
};

/* Never kNull. */
RowKind kind_of_row(Metric metric, std::span<const float> values) noexcept;

size_t fine_code_bytes(uint32_t dimensions) noexcept;
size_t centre_bytes(uint32_t dimensions) noexcept;

/* Writes centre_bytes(), aligned to 8, from at least one row of RowKind::kCoded. Outliers do not count, and
 * copies only once. It can return kOutOfMemory. */
Status learn_centre(Metric metric, uint32_t dimensions, std::span<const float> rows, uint8_t *centre) noexcept;

class Coder {
public:
	/* The centre must stay where it is. Returns kCorruption unless learn_centre() wrote it with these arguments. */
	Status init(Arena arena, Metric metric, uint32_t dimensions, const uint8_t *centre);

	Metric metric() const { return metric_; }
	uint32_t dimensions() const { return quantizer_.options.dims; }
	uint32_t padded() const { return quantizer_.rotation.padded(); }
	size_t code_bytes() const { return quantizer_.code_bytes; }
	const Quantizer &quantizer() const { return quantizer_; }
	/* The typical length of the rows that the centre was learned from. */
	float row_length() const { return row_length_; }
	/* A graph distance falls by so much when the product of the centred query and row rises by 1. */
	float product_weight() const { return metric_ == Metric::kInnerProduct ? 1 : 2; }

	/* The row must be of RowKind::kCoded. */
	void encode(const float *values, uint8_t *code) const noexcept;

	/* Writes padded() values: the centred and rotated row, scaled so that products with it are unbiased. Any thread
	 * may call it. */
	void widen(const uint8_t *code, float *point) const noexcept;

	/* Codes such a point, and replaces it by what the code stands for. Query::products() reads that code. */
	void encode_point(float *point, uint8_t *code) const noexcept;
	/* Makes a row's code that of its point, without a further error, and sets `point`. */
	void turn_into_point(uint8_t *code, float *point) const noexcept;

	/* Whether the factors of a code are finite, and small enough for arithmetic. */
	bool is_valid_code(const uint8_t *code) const noexcept;

	/* By what factor a centre that was learned from this sample would at least lower the squared distances of rows,
	 * as a geometric mean. The errors of estimates would fall as much. It is at most 1 if the sample cannot tell.
	 * Both can return kOutOfMemory. The codes must be valid. */
	Result<double> misfit(std::span<const float> rows) const noexcept;
	Result<double> misfit_of_codes(std::span<const uint8_t> codes) const noexcept;

private:
	Metric metric_ = Metric::kL2;
	Quantizer quantizer_;
	float row_length_ = 0;
	float *scratch_ = nullptr;
};

struct Estimate {
	float distance;
	float error; /* its standard deviation */
};

class Query {
public:
	/* The values must be of RowKind::kCoded, and not all zero under kInnerProduct. Without a coder, only of_values()
	 * and graph_distance() work. With `is_negated`, all estimates have the other sign, so a search finds the farthest
	 * rows. */
	Query(Arena arena, Metric metric, std::span<const float> values, const Coder *coder, bool is_negated = false);
	/* The same query for codes with another centre. The estimates of both can be compared. */
	Query(Arena arena, const Query &other, const Coder &coder);

	Estimate of_values(const float *row) const noexcept;
	Estimate of_code(const uint8_t *code) const noexcept;
	/* From the result of the SQL operator, which the caller has negated if need be. Infinities keep their sign. */
	float graph_distance(double operator_distance) const noexcept;

	/* The rest is for src/core/ivf. These are the products of the centred query with coded points. */
	void products(const uint8_t *codes, size_t stride, uint32_t count, float *out) const noexcept;
	float sign() const { return sign_; }
	const Coder *coder() const { return coder_; }
	const QuantizedQuery &fine() const { return fine_; }
	const CodeQuery &coarse() const { return coarse_; }

private:
	void prepare(Arena arena);

	Metric metric_;
	const Coder *coder_;
	std::span<float> values_; /* times scale_ */
	float scale_ = 1, sign_;
	QuantizedQuery fine_;
	CodeQuery coarse_ = {};
};

} /* namespace vecext::ivf */
