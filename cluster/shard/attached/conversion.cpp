/*
 * conversion.cpp: see conversion.h. The session's time zone is UTC (postgres/api_role.cpp).
 */
#include "shard/attached/conversion.h"

#include <fmt/core.h>

#include <algorithm>

#include "postgres/sql_text.h"
#include "shard/attached/table.h"

namespace vecext::shard {

namespace {

constexpr std::string_view kRefusalMark = "[vecextd]";

/* A branch of a CASE that fails. Plain SQL cannot raise an error, but a failed cast quotes its input. `text` is for
 * format(). Its arguments must depend on the row, or the planner could run the cast. */
std::string refusing_branch(const std::string &condition, std::string_view text, const AttachedColumn &column,
							const std::string &arguments)
{
	return fmt::format(
		"WHEN CASE WHEN {0} THEN pg_catalog.format('{1}Column `%s` {2}{1}', {3}, {4})::boolean END THEN NULL ",
		condition, kRefusalMark, text, postgres::quote_literal(column.name), arguments);
}

std::string member_as(const AttachedColumn &column, const std::string &object, std::string_view type)
{
	return fmt::format("(SELECT p.* FROM jsonb_to_record({}) AS p ({} {}))", object,
					   postgres::quote_identifier(column.name), type);
}

std::string with_dimensions_of(const AttachedColumn &column, std::string_view type)
{
	return std::string(type) + (column.is_array ? "[]" : "");
}

/* A type whose input rounds or drops something without an error. */
struct RoundingType {
	std::string_view base;
	std::string_view wide;    /* a type that keeps more */
	std::string_view dropped; /* a regular expression for what that one loses too */
};

constexpr std::string_view kBelowMicroseconds = R"(\.\d{6}0*[1-9])", kDateOrBelow = R"(\d-\d+-\d|\.\d{6}0*[1-9])";
constexpr RoundingType kRoundingTypes[] = {{"numeric", "numeric", ""},
										   {"float4", "numeric", ""},
										   {"float8", "numeric", ""},
										   {"money", "money", R"(\.\d\d0*[1-9])"},
										   {"timestamptz", "timestamptz", kBelowMicroseconds},
										   {"timestamp", "timestamptz", kBelowMicroseconds},
										   {"date", "timestamptz", kBelowMicroseconds},
										   {"timetz", "timetz", kDateOrBelow},
										   {"time", "timetz", kDateOrBelow},
										   {"interval", "interval", kBelowMicroseconds},
										   {"tstzrange", "tstzrange", kBelowMicroseconds},
										   {"tsrange", "tstzrange", kBelowMicroseconds},
										   {"daterange", "daterange", ":"},
										   {"tstzmultirange", "tstzmultirange", kBelowMicroseconds},
										   {"tsmultirange", "tstzmultirange", kBelowMicroseconds},
										   {"datemultirange", "datemultirange", ":"}};

/* These and is_respelled() are conditions on the row c of converted_member(). */
std::string is_equal_as(const AttachedColumn &column, std::string_view type, const std::string &stored)
{
	const std::string wide = with_dimensions_of(column, type);
	return fmt::format("{} = {}::{}", member_as(column, "c.object", wide), stored, wide);
}

std::string is_unrounded(const AttachedColumn &column, const RoundingType &type)
{
	std::string is_same = is_equal_as(column, type.wide, "c.stored::text");
	if (!type.dropped.empty())
		return fmt::format("{} AND c.given::text !~ '{}'", is_same, type.dropped);
	if (column.type == ColumnType::kNumeric)
		return is_same;
	/* The real 0.1 is also the double 0.10000000149011612. Strings and long integers are not doubles. */
	return fmt::format(R"sql({} OR {} AND c.given::text !~ '"|(^|[^.\d])\d{{16,}}($|[^.\d])')sql", is_same,
					   is_equal_as(column, "float8", "c.stored"));
}

/* Whether a value that reads back differently is still the same value. */
std::string is_respelled(const AttachedColumn &column)
{
	constexpr std::string_view kVerbatim[] = {"text", "varchar", "label", "citext", "name", "char"};
	const auto *rounding = std::ranges::find(kRoundingTypes, column.base, &RoundingType::base);
	if (rounding != std::end(kRoundingTypes))
		return is_unrounded(column, *rounding);
	if (column.base.empty())
		return "pg_catalog.to_jsonb(c.stored) @> c.given"; /* a composite gets null for an omitted field */
	if (!column.is_array)
		return std::ranges::count(kVerbatim, column.base) > 0 ? "false" : "jsonb_typeof(c.given) = 'string'";
	if (std::ranges::count(kVerbatim, column.base) > 0)
		return "jsonb_typeof(c.given) = 'string' AND " + is_equal_as(column, "text", "c.stored");
	return R"(NOT c.given @? 'strict $.** ? (@.type() like_regex "number|boolean|object")')";
}

/* Their input keeps a value or refuses it. */
bool has_exact_input(ColumnType type)
{
	using enum ColumnType;
	return is_integer(type) || type == kBool || type == kUuid || type == kJson || type == kJsonb || type == kPointId;
}

/* The APIs carry numbers as doubles or 64-bit integers. This holds if a longer number of {old} is gone from {value},
 * and {sent} has what such a trip makes of it (wide_numbers.h). From 2^53 on, a double is written with all its digits. */
constexpr char kRoundsLongNumber[] = R"sql(EXISTS (SELECT
	FROM jsonb_path_query(pg_catalog.to_jsonb({old}), {numbers}) AS o (n),
	LATERAL (SELECT o.n::numeric) AS x (n), LATERAL (SELECT CASE WHEN abs(x.n) < 3e-324 THEN 0
		WHEN abs(x.n) <= 1.7976931348623158e308 THEN x.n::float8 END) AS d (n)
	WHERE CASE WHEN scale(x.n) = 0 AND x.n BETWEEN -9223372036854775808 AND 18446744073709551615 THEN false
		WHEN d.n::text::numeric = x.n AND abs(x.n) < 9007199254740992 THEN false
		WHEN o.n IN (SELECT jsonb_path_query(pg_catalog.to_jsonb({value}), {numbers})) THEN false
		WHEN d.n IS NULL THEN strpos(({sent})::text, x.n::text) > 0
		ELSE d.n IN (SELECT jsonb_path_query({sent}, {numbers})::float8) END))sql";

/* With escaped backslashes out of the way, each backslash begins an escape. */
std::string with_plain_escapes(const std::string &json)
{
	return fmt::format(R"(replace(pg_catalog.to_json({})::text, '\\', '\u005c'))", json);
}

constexpr char kLoneSurrogate[] = R"(\\ud[89ab]..(?!\\ud[c-f])|(?<!\\ud[89ab]..)\\ud[c-f]..)";

} /* namespace */

std::string json_as_jsonb(const std::string &json)
{
	return fmt::format(R"(CASE WHEN strpos({0}::text, '\u') = 0 THEN pg_catalog.to_jsonb({0}) )"
					   R"(ELSE regexp_replace(replace({1}, '\u0000', '\ufdd0'), '{2}', '\\ufffd', 'gi')::jsonb END)",
					   json, with_plain_escapes(json), kLoneSurrogate);
}

std::string converted_member(const AttachedColumn &column, const std::string &object)
{
	if (has_exact_input(column.type))
		return member_as(column, object, column.sql_type);
	/* The input of a timestamp or date ignores an offset. */
	const std::string stored =
		is_time(column.type)
			? member_as(column, object, with_dimensions_of(column, "timestamptz")) + "::" + column.sql_type
			: member_as(column, object, column.sql_type);
	const std::string refusal =
		refusing_branch("(" + is_respelled(column) + ") IS NOT TRUE", "of type %s would change %s to %s", column,
						postgres::quote_literal(column.sql_type) +
							", left(c.given::text, 100), left(pg_catalog.to_jsonb(c.stored)::text, 100)");
	return fmt::format(
		"(SELECT CASE WHEN coalesce(pg_catalog.to_jsonb(c.stored) = c.given, true) THEN c.stored {0}ELSE c.stored END "
		"FROM (SELECT {1}, {1} -> {2}, {3} OFFSET 0) AS c (object, given, stored))",
		refusal, object, postgres::quote_literal(column.name), stored);
}

std::string guarded_replacement(const TableShape &shape, const AttachedColumn &column, const std::string &value,
								const std::string &sent)
{
	const std::string old = shape.value(column), raw = "t." + postgres::quote_identifier(column.name);
	std::string branches;
	if (&column == &shape.attached->payload) {
		const std::string is_unseen = fmt::format("jsonb_typeof({}) NOT IN ('object', 'null')", old);
		branches += fmt::format("WHEN {} AND pg_catalog.to_jsonb({}) = '{{}}' THEN {} ", is_unseen, value, raw);
		branches += refusing_branch(is_unseen, "of point %s holds a JSON %s, which cannot take keys", column,
									shape.id() + ", jsonb_typeof(" + old + ")");
	}
	if (column.type == ColumnType::kJson)
		branches +=
			refusing_branch(fmt::format(R"(({})::text ~ '[\ufdd0\ufffd]' AND {} ~* '\\u0000|{}')", value,
										with_plain_escapes(raw), kLoneSurrogate),
							R"(of point %s holds \u0000 or half of a surrogate pair, which only SQL can write back)",
							column, shape.id());
	if (column.type == ColumnType::kNumeric || may_have_members(column.type))
		branches += refusing_branch(fmt::format(fmt::runtime(kRoundsLongNumber), fmt::arg("old", old),
												fmt::arg("value", value), fmt::arg("sent", sent),
												fmt::arg("numbers", R"('strict $.** ? (@.type() == "number")')")),
									"of point %s holds a number that this write would round to a double. Send it as a "
									"string, or set only other keys",
									column, shape.id());
	return branches.empty() ? value : fmt::format("CASE {}ELSE ({})::{} END", branches, value, column.sql_type);
}

postgres::SqlError with_refusal_unwrapped(const postgres::SqlError &error)
{
	const std::string text = error.what();
	const size_t first = text.find(kRefusalMark), last = text.rfind(kRefusalMark);
	if (first == last)
		return error;
	return {error.sqlstate(), text.substr(0, last).substr(first + kRefusalMark.size())};
}

} /* namespace vecext::shard */
