/*
 * column_bytes.cpp: see column_bytes.h.
 */
#include "shard/sql/column_bytes.h"

#include <algorithm>
#include <cmath>

namespace vecext::shard {

uint64_t sampled_column_bytes(postgres::Pool &pool, const std::string &table, const VectorColumn &vector,
							  uint64_t points, model::Deadline deadline)
{
	constexpr double kSampledPoints = 2000;
	const auto rows = static_cast<double>(points);
	postgres::Parameters parameters(pool.types());
	const std::string percent = parameters.add_number(100 * kSampledPoints / std::max(rows, kSampledPoints));
	const std::string sql = "SELECT coalesce(avg(coalesce(pg_column_size(" + vector.column +
							"), 0)), 0)::float8 FROM " + table + " TABLESAMPLE SYSTEM (" + percent + ") REPEATABLE (0)";
	return static_cast<uint64_t>(
		std::llround(rows * postgres::read_float8(pool.execute(deadline, sql, parameters).bytes(0, 0))));
}

} /* namespace vecext::shard */
