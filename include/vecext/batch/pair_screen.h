/*
 * pair_screen.h: rules out nearly all pairs in an exact search for many queries at once.
 *
 * It multiplies rounded vectors with the kernels of the batch build (leaves.h). A pair passes unless its estimate lies
 * five standard deviations beyond the query's limit. Memory comes from the arena, and an error may jump over a screen.
 */
#pragma once

#include <span>

#include "vecext/hnsw/distance.h"

namespace vecext::batch {

struct GuestList;

class PairScreen {
public:
	static constexpr uint32_t kMostRows = 128;

	/* The space must outlive the screen. For inner products, its centre must be the origin. */
	void init(Arena arena, const hnsw::CodeSpace *space, std::span<const hnsw::Value> queries);

	/* In the unit of the SQL operator: a Euclidean distance, a cosine distance or a negative product. At first there
	 * is no limit. */
	void set_limit(uint32_t query, double distance) noexcept;

	/* Compares all queries with up to kMostRows rows. */
	void screen(std::span<const hnsw::Value> rows) noexcept;
	/* The positions of those rows that may lie within the query's limit. */
	std::span<const int32_t> passed(uint32_t query) const noexcept;

private:
	void round(const hnsw::Value &value, uint32_t place) noexcept;

	const hnsw::CodeSpace *space_ = nullptr;
	uint32_t query_count_ = 0;
	int8_t *rounded_ = nullptr; /* kMostRows rows, then the queries */
	uint8_t *panels_ = nullptr;
	float *projection_ = nullptr;
	GuestList *lists_ = nullptr;
	uint32_t *numbers_ = nullptr; /* 0, 1, 2 and so on */
};

} /* namespace vecext::batch */
