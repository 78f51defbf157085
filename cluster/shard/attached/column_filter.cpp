/*
 * column_filter.cpp: see column_filter.h.
 */
#include "shard/attached/column_filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "postgres/binary.h"
#include "shard/attached/table.h"
#include "vecext/filter/datetime.h"

namespace vecext::shard {

namespace {

const AttachedColumn *whole_column(const TableShape &shape, const std::string &path)
{
	const FieldPlace place = shape.attached ? shape.attached->place_of(path) : FieldPlace();
	return place.rest.empty() ? place.column : nullptr;
}

double rounded_bound(const model::NumberBound &bound)
{
	return std::visit([](auto number) { return static_cast<double>(number); }, bound);
}

template <class T> struct RangeEnd {
	T value;
	int outwards; /* -1 for a lower bound, 1 for an upper one */
	bool is_open;

	const char *inclusive() const { return outwards < 0 ? ">=" : "<="; }
	const char *exclusive() const { return outwards < 0 ? ">" : "<"; }
};

template <class T> std::vector<RangeEnd<T>> range_ends(const model::Bounds<T> &bounds)
{
	std::vector<RangeEnd<T>> ends;
	if (bounds.gt)
		ends.push_back({*bounds.gt, -1, true});
	if (bounds.gte)
		ends.push_back({*bounds.gte, -1, false});
	if (bounds.lt)
		ends.push_back({*bounds.lt, 1, true});
	if (bounds.lte)
		ends.push_back({*bounds.lte, 1, false});
	return ends;
}

/* An integer that cuts at the same place. None where doubles do not tell integers apart. */
std::optional<int64_t> integer_bound(const RangeEnd<model::NumberBound> &end)
{
	if (const auto *whole = std::get_if<int64_t>(&end.value))
		return *whole;
	const double value = rounded_bound(end.value);
	if (std::fabs(value) >= 0x1p53)
		return std::nullopt;
	return static_cast<int64_t>((end.outwards < 0) == end.is_open ? std::floor(value) : std::ceil(value));
}

/* Visits a match or a range. */
struct PlainCondition {
	using Sql = std::optional<std::string>;

	const AttachedColumn &column;
	std::string value;
	const std::function<std::string()> &as_json;
	postgres::Parameters *parameters;

	Sql operator()(const model::MatchValue &match) const
	{
		if (const auto *text = std::get_if<std::string>(&match.value))
			return is_text() && !column.is_array ? equals(parameters->add_text(*text)) : among({*text});
		if (const auto *number = std::get_if<int64_t>(&match.value))
			return is_integer(column.type) && !column.is_array ? equals(parameters->add_integer(*number))
															   : among(std::vector{*number});
		if (column.type != ColumnType::kBool || column.is_array)
			return std::nullopt;
		return equals(std::get<bool>(match.value) ? "true" : "false"); /* a constant, for partial indexes */
	}

	Sql operator()(const model::MatchAny &match) const
	{
		return match.integers.empty() ? among(match.strings) : among(match.integers);
	}

	Sql operator()(const model::MatchExcept &) const { return std::nullopt; }
	Sql operator()(const model::MatchText &) const { return std::nullopt; }

	Sql operator()(const model::NumberRange &range) const
	{
		if (is_integer(column.type))
			return integer_range(range);
		return is_fraction(column.type) ? Sql(fraction_range(range)) : std::nullopt;
	}

	/* The JSON of an infinity or of a year before Christ is no datetime. */
	Sql operator()(const model::DatetimeRange &range) const
	{
		constexpr int64_t kSecond = 1'000'000, kFarthest = 100'000'000'000 * kSecond; /* within a timestamp's range */
		if (!is_time(column.type))
			return std::nullopt;
		const char *type = column.type == ColumnType::kTimestamptz ? "timestamptz" : "timestamp";
		std::string sql;
		for (const auto &end : range_ends(range))
			if (int64_t time = 0; filter::read_datetime(end.value, &time) && std::abs(time) < kFarthest)
				sql += limit(end.inclusive(), parameters->add_time(time + end.outwards * kSecond, type));
		return sql + recheck();
	}

	bool is_text() const { return column.type == ColumnType::kText || column.type == ColumnType::kVarchar; }
	std::string equals(const std::string &other) const { return value + " = " + other; }
	std::string limit(const char *relation, const std::string &bound) const
	{
		return fmt::format("{} {} {} AND ", value, relation, bound);
	}

	/* The planner expects half of the rows to pass coalesce(), where it would count the condition twice. */
	std::string recheck() const { return "coalesce(" + as_json() + ", false)"; }

	Sql among(const std::vector<std::string> &texts) const
	{
		if (is_text())
			return in_array(parameters->add_texts(texts), column.type == ColumnType::kText ? "text[]" : "varchar[]");
		if (column.type != ColumnType::kUuid)
			return std::nullopt;
		std::vector<model::Uuid> uuids;
		for (const std::string &text : texts)
			if (const std::optional<model::Uuid> uuid = model::parse_uuid(text))
				uuids.push_back(*uuid);
		return uuids.size() == texts.size() ? Sql(in_array(parameters->add_uuids(uuids), "uuid[]")) : std::nullopt;
	}

	Sql among(std::vector<int64_t> integers) const
	{
		if (!is_integer(column.type))
			return std::nullopt;
		const int64_t most = largest_integer(column.type);
		std::erase_if(integers, [most](int64_t integer) { return integer > most || integer < -most - 1; });
		return in_array(parameters->add_integers(integers), column.sql_type);
	}

	/* An array of several dimensions has arrays as its elements in JSON. */
	std::string in_array(const std::string &array, const std::string &array_type) const
	{
		if (!column.is_array)
			return equals("ANY (" + array + ")");
		return fmt::format("{0} && (SELECT {1}::{2}) AND (pg_catalog.array_ndims({0}) < 2 OR {3})", value, array,
						   array_type, recheck());
	}

	std::string integer_range(const model::NumberRange &range) const
	{
		const auto ends = range_ends(range);
		std::string sql;
		bool is_exact = !ends.empty();
		for (const auto &end : ends)
			if (const std::optional<int64_t> bound = integer_bound(end))
				sql += limit(end.is_open ? end.exclusive() : end.inclusive(), parameters->add_integer(*bound));
			else
				is_exact = false;
		return sql + (is_exact ? "true" : recheck());
	}

	/* The real 0.1 is above the double 0.1, but its JSON is equal. So the JSON decides near the bounds. It also decides
	 * for NaN and the infinities, which are strings there. */
	std::string fraction_range(const model::NumberRange &range) const
	{
		constexpr double kHuge = 1e300, kRelativeError = 1e-6, kLeastError = 1e-37;
		double surely_above = -kHuge, surely_below = kHuge;
		std::string sql;
		for (const auto &end : range_ends(range)) {
			const double bound = rounded_bound(end.value), error = std::fabs(bound) * kRelativeError + kLeastError;
			sql += limit(end.inclusive(), fraction(bound + end.outwards * error));
			if (end.outwards < 0)
				surely_above = std::max(surely_above, bound + error);
			else
				surely_below = std::min(surely_below, bound - error);
		}
		const std::string low = fraction(surely_above), high = fraction(surely_below);
		return sql +
			   fmt::format("CASE WHEN {0} > {1} AND {0} < {2} THEN true ELSE {3} END", value, low, high, as_json());
	}

	/* The subquery converts once, and not for each row. */
	std::string fraction(double number) const
	{
		const std::string parameter = parameters->add_number(number);
		return column.type == ColumnType::kNumeric ? "(SELECT " + parameter + "::numeric)" : parameter;
	}
};

} /* namespace */

std::optional<std::string> column_condition(const TableShape &shape, const model::FieldCondition &field,
											const std::function<std::string()> &as_json,
											postgres::Parameters *parameters)
{
	const AttachedColumn *column = whole_column(shape, field.key);
	if (!column || field.values_count || field.is_empty.has_value() || field.is_null.has_value())
		return std::nullopt;
	const PlainCondition plain{*column, shape.value(*column), as_json, parameters};
	if (field.match)
		return std::visit(plain, *field.match);
	return field.range && !column->is_array ? std::visit(plain, *field.range) : std::nullopt;
}

std::optional<std::string> ordered_column(const TableShape &shape, const std::string &path)
{
	const AttachedColumn *column = whole_column(shape, path);
	if (!column || column->is_array ||
		!(is_integer(column->type) || is_fraction(column->type) || is_time(column->type)))
		return std::nullopt;
	return shape.value(*column);
}

} /* namespace vecext::shard */
