/*
 * text_query.cpp: makes, reads and writes the queries of vecext/textquery.h.
 */
#include <algorithm>
#include <cfloat>
#include <charconv>
#include <cmath>
#include <cstring>
#include <string>

#include "core/bm25/tokens.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

using filter::JsonKind;
using filter::JsonMember;

/* Between these, no score overflows or vanishes in a float. */
constexpr double kLeastIdf = 1e-15, kGreatestIdf = 1e15;

std::string_view copy_to(Arena arena, std::string_view text)
{
	char *copy = arena.allocate<char>(text.size());
	return {copy, text.copy(copy, text.size())};
}

void sort_tokens(ArenaVector<WeightedToken> &terms)
{
	std::ranges::sort(terms, is_shorter_or_less, &WeightedToken::token);
}

Status too_many_tokens()
{
	return Status::error(ErrorKind::kLimitExceeded, "a text query cannot have more than %u tokens", kMaxQueryTerms);
}

Status refuse_member(const JsonMember &member, const char *rule)
{
	return Status::error(ErrorKind::kInvalidParameter, "\"%s\" of a text query cannot be %s: %s",
						 excerpt_of(member.key).c_str(), excerpt_of(member.value.source()).c_str(), rule);
}

/* NaN for all but finite numbers. The JSON reader turns an overflow into the greatest number. */
double finite_number(const JsonMember &member)
{
	const bool is_number = member.value.kind() == JsonKind::kNumber;
	return is_number && member.value.number().value < DBL_MAX ? member.value.number().value : NAN;
}

Status read_terms(const JsonMember &member, Arena arena, TextQuery *query)
{
	if (member.value.kind() != JsonKind::kObject)
		return refuse_member(member, "it must be an object of tokens and their weights");
	if (member.value.size() > kMaxQueryTerms)
		return too_many_tokens();
	ArenaVector<WeightedToken> terms;
	terms.init(arena, member.value.size());
	for (const JsonMember *term = member.value.begin_members(); term < member.value.end_members(); term++) {
		terms.push_back({term->key, finite_number(*term)});
		if (!(terms.back().idf >= kLeastIdf && terms.back().idf <= kGreatestIdf))
			return refuse_member(*term, "a weight must be a number from 1e-15 to 1e15");
	}
	sort_tokens(terms);
	if (const auto *twice = std::ranges::adjacent_find(terms, {}, &WeightedToken::token); twice != terms.end())
		return Status::error(ErrorKind::kInvalidParameter, "a text query has the token \"%s\" twice",
							 excerpt_of(twice->token).c_str());
	query->terms = {terms.begin(), terms.end()};
	return Status::ok();
}

Status read_query_member(const JsonMember &member, Arena arena, TextQuery *query)
{
	if (member.key == "terms")
		return read_terms(member, arena, query);
	if (member.key == "parameters") {
		query->parameters = member.value.source();
		return Status::ok();
	}
	if (member.key == "avg_len") {
		query->avg_len = finite_number(member);
		return query->avg_len >= 1 ? Status::ok() : refuse_member(member, "it must be a finite number, 1 or more");
	}
	if (member.key != "k" && member.key != "b")
		return Status::error(ErrorKind::kInvalidParameter, "a text query has no member \"%s\"",
							 excerpt_of(member.key).c_str())
			.hint("The members are terms, k, b, avg_len and parameters.");
	(member.key == "k" ? query->k : query->b) = finite_number(member);
	return std::isnan(finite_number(member)) ? refuse_member(member, "it must be a finite number") : Status::ok();
}

void append_number(std::string &json, double number)
{
	char digits[32];
	json.append(digits, std::to_chars(std::begin(digits), std::end(digits), number).ptr);
}

void append_string(std::string &json, std::string_view text)
{
	constexpr char kHexDigits[] = "0123456789abcdef";
	json += '"';
	for (const char c : text) {
		const auto byte = static_cast<uint8_t>(c);
		if (byte < ' ')
			json += {'\\', 'u', '0', '0', kHexDigits[byte / 16], kHexDigits[byte % 16]};
		else if (c == '"' || c == '\\')
			json += {'\\', c};
		else
			json += c;
	}
	json += '"';
}

} /* namespace */

Result<std::span<WeightedToken>> cut_query(const filter::TextOptions &options, std::string_view text, Arena arena)
{
	if (text.size() > kMaxQueryBytes)
		return Status::error(ErrorKind::kLimitExceeded, "a text query cannot have %zu bytes; the limit is %zu",
							 text.size(), kMaxQueryBytes);
	ArenaVector<WeightedToken> terms;
	terms.init(arena, 8);
	const auto add = [&](std::string_view token) {
		terms.push_back({copy_to(arena, token), 1});
		return terms.size() <= kMaxQueryTerms;
	};
	if (!for_each_token(options, text, filter::TextSide::kQueryForms, add))
		return too_many_tokens();
	sort_tokens(terms);
	return std::span(terms.begin(), std::ranges::unique(terms, {}, &WeightedToken::token).begin());
}

Status check_coefficients(double k, double b) noexcept
{
	if (!(k >= 0 && k < DBL_MAX))
		return Status::error(ErrorKind::kInvalidParameter, "k of BM25 must be finite and not negative, but is %g", k);
	if (!(b >= 0 && b <= 1))
		return Status::error(ErrorKind::kInvalidParameter, "b of BM25 must be from 0 to 1, but is %g", b);
	return Status::ok();
}

void apply_statistics(postings::TextTotals totals, const uint64_t *frequencies, TextQuery *query) noexcept
{
	const auto documents = static_cast<double>(totals.documents);
	for (size_t i = 0; i < query->terms.size(); i++) {
		const double frequency = std::min(static_cast<double>(frequencies[i]), documents);
		query->terms[i].idf = std::log1p((documents - frequency + 0.5) / (frequency + 0.5));
	}
	query->avg_len = totals.documents > 0 ? std::max(static_cast<double>(totals.tokens) / documents, 1.0) : 0;
}

Result<TextQuery> parse_query(std::string_view json, Arena arena)
{
	const Result<const filter::JsonValue *> parsed = filter::parse_json(json, arena);
	const filter::JsonValue *object = parsed.is_ok() ? parsed.value() : nullptr;
	if (object == nullptr || object->kind() != JsonKind::kObject || object->find("terms") == nullptr)
		return Status::error(ErrorKind::kInvalidParameter, "a text query is a JSON object with \"terms\", not \"%s\"",
							 excerpt_of(json).c_str())
			.hint("Use to_textquery() to make one from words.");
	TextQuery query;
	for (const JsonMember *member = object->begin_members(); member < object->end_members(); member++)
		if (Status status = read_query_member(*member, arena, &query); !status.is_ok())
			return status;
	if (Status status = check_coefficients(query.k, query.b); !status.is_ok())
		return status;
	return query;
}

std::string_view print_query(const TextQuery &query, Arena arena)
{
	std::string json = R"({"terms": {)";
	for (const WeightedToken &term : query.terms) {
		json += &term == query.terms.data() ? "" : ", ";
		append_string(json, term.token);
		append_number(json += ": ", term.idf);
	}
	append_number(json += R"(}, "k": )", query.k);
	append_number(json += R"(, "b": )", query.b);
	if (query.avg_len > 0)
		append_number(json += R"(, "avg_len": )", query.avg_len);
	json.append(R"(, "parameters": )").append(query.parameters).append("}");
	return copy_to(arena, json);
}

} /* namespace vecext::bm25 */
