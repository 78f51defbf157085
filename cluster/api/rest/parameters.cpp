/*
 * parameters.cpp: reading query strings.
 */
#include "api/rest/parameters.h"

#include "model/error.h"
#include "model/text.h"

namespace vecext::api::rest {

namespace {

[[noreturn]] void malformed(const std::string &text)
{
	throw model::Error(model::ErrorKind::kMalformed, "Deserialize error in query parameters: " + text);
}

[[noreturn]] void cannot_parse(std::string_view name, const std::string &value, const std::string &expected)
{
	malformed(std::string(name) + ": invalid value `" + value + "`, expected " + expected);
}

/* Clients send an empty one for none. */
std::optional<model::ReadConsistency> parse_consistency(const std::string &text)
{
	using Consistency = model::ReadConsistency;
	if (text.empty())
		return std::nullopt;
	if (text == "majority")
		return Consistency{Consistency::kMajority, 0};
	if (text == "quorum")
		return Consistency{Consistency::kQuorum, 0};
	if (text == "all")
		return Consistency{Consistency::kAll, 0};
	const uint64_t factor = model::parse_number<uint64_t>(text).value_or(0);
	if (factor == 0)
		malformed("failed to deserialize read consistency query parameter value '" + text + "'");
	return Consistency{Consistency::kFactor, factor};
}

model::WriteOrdering parse_ordering(const std::string &text)
{
	if (text == "weak")
		return model::WriteOrdering::kWeak;
	if (text == "medium")
		return model::WriteOrdering::kMedium;
	if (text == "strong")
		return model::WriteOrdering::kStrong;
	cannot_parse("ordering", text, "`weak`, `medium` or `strong`");
}

} /* namespace */

bool query_flag(const Call &call, std::string_view name, bool when_absent)
{
	const std::string *value = call.query(name);
	if (!value)
		return when_absent;
	if (*value == "true")
		return true;
	if (*value == "false")
		return false;
	cannot_parse(name, *value, "`true` or `false`");
}

std::optional<uint64_t> query_integer(const Call &call, std::string_view name, uint64_t minimum)
{
	const std::string *value = call.query(name);
	if (!value)
		return std::nullopt;
	const auto number = model::parse_number<uint64_t>(*value);
	if (!number)
		cannot_parse(name, *value, "an unsigned integer");
	if (*number < minimum)
		throw model::Error(model::ErrorKind::kValidation,
						   "Validation error in query parameters: [" + std::string(name) + ": value " + *value +
							   " invalid, must be " + std::to_string(minimum) + " or larger]");
	return number;
}

std::optional<double> query_fraction(const Call &call, std::string_view name)
{
	const std::string *value = call.query(name);
	if (!value)
		return std::nullopt;
	const auto number = model::parse_number<double>(*value);
	if (number && *number >= 0 && *number <= 1)
		return number;
	cannot_parse(name, *value, "a number from 0 to 1");
}

model::UpdateParams update_params(const Call &call)
{
	model::UpdateParams params;
	params.wait = query_flag(call, "wait", false);
	if (const std::string *ordering = call.query("ordering"))
		params.ordering = parse_ordering(*ordering);
	params.timeout_seconds = query_integer(call, "timeout", 1);
	return params;
}

model::ReadParams read_params(const Call &call)
{
	model::ReadParams params;
	params.affinity = call.request.header("x-qdrant-route-affinity");
	if (const std::string *consistency = call.query("consistency"))
		params.consistency = parse_consistency(*consistency);
	params.timeout_seconds = query_integer(call, "timeout", 0);
	if (params.timeout_seconds == 0) /* a type's bound for reads, elsewhere one of validation */
		malformed("invalid value: integer `0`, expected a nonzero u64");
	return params;
}

} /* namespace vecext::api::rest */
