/*
 * text_query.cpp: makes, reads and writes the queries of vecext/textquery.h.
 */
#include <algorithm>
#include <cfloat>
#include <cmath>
#include <cstring>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/bm25/condition_json.h"
#include "core/bm25/synonym_entries.h"
#include "core/bm25/tokens.h"
#include "vecext/textquery.h"

namespace vecext::bm25 {

namespace {

using filter::JsonKind;
using filter::JsonMember;

void sort_tokens(ArenaVector<WeightedToken> &terms)
{
	std::ranges::sort(terms, is_shorter_or_less, &WeightedToken::token);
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
		if (!is_valid_idf(terms.back().idf))
			return refuse_member(*term, "a weight must be a number from 1e-15 to 1e15");
	}
	sort_tokens(terms);
	if (const auto *twice = std::ranges::adjacent_find(terms, {}, &WeightedToken::token); twice != terms.end())
		return Status::error(ErrorKind::kInvalidParameter, "a text query has the token \"%s\" twice",
							 excerpt_of(twice->token).c_str());
	query->terms = {terms.begin(), terms.end()};
	return Status::ok();
}

Status read_variants(const JsonMember &member, std::span<WeightedToken> terms)
{
	if (member.value.kind() != JsonKind::kObject)
		return refuse_member(member, "it must be an object of terms and the lists of their variants");
	for (const JsonMember &group : std::span(member.value.begin_members(), member.value.end_members())) {
		const auto refuses = [&](const filter::JsonValue &variant) {
			WeightedToken *term = variant.kind() == JsonKind::kString ? term_of(terms, variant.text()) : nullptr;
			return term == nullptr || !std::exchange(term->variant_of, group.key).empty();
		};
		if (group.key.empty() || group.value.kind() != JsonKind::kArray || group.value.any_element(refuses))
			return refuse_member(member, "each variant must be a term, and be listed once");
	}
	const auto lacks_term = [terms](const WeightedToken &variant) {
		const WeightedToken *term = term_of(terms, variant.variant_of);
		return !variant.variant_of.empty() && (term == nullptr || !term->variant_of.empty());
	};
	return std::ranges::any_of(terms, lacks_term)
			   ? refuse_member(member, "each key must be a term that is no variant itself")
			   : Status::ok();
}

Status read_query_member(const JsonMember &member, Arena arena, TextQuery *query)
{
	if (member.key == "variants" || member.key == "synonyms") /* they need the terms */
		return Status::ok();
	if (member.key == "terms")
		return read_terms(member, arena, query);
	if (member.key == "match")
		return read_match(member.value, arena, &query->match);
	if (member.key == "weights") {
		const Result<FieldWeights> weights = parse_weights(member.value.source(), arena);
		query->weights = weights.is_ok() ? weights.value() : FieldWeights{};
		return weights.is_ok() ? Status::ok() : weights.status();
	}
	if (member.key == "parameters") {
		query->parameters = member.value.source();
		return Status::ok();
	}
	if (member.key == "avg_len") {
		query->avg_len = finite_number(member);
		return query->avg_len >= 1 ? Status::ok() : refuse_member(member, "it must be a finite number, 1 or more");
	}
	if (member.key == "scores") {
		query->has_scores = member.value.source() == "true";
		return query->has_scores || member.value.source() == "false"
				   ? Status::ok()
				   : refuse_member(member, "it must be true or false");
	}
	if (member.key != "k" && member.key != "b")
		return Status::error(ErrorKind::kInvalidParameter, "a text query has no member \"%s\"",
							 excerpt_of(member.key).c_str())
			.hint("The members are terms, variants, synonyms, match, k, b, avg_len, weights, scores and parameters.");
	(member.key == "k" ? query->k : query->b) = finite_number(member);
	return std::isnan(finite_number(member)) ? refuse_member(member, "it must be a finite number") : Status::ok();
}

void append_variants(std::string &json, std::span<const WeightedToken> terms)
{
	std::map<std::string_view, std::string> lists;
	for (const WeightedToken &term : terms)
		if (!term.variant_of.empty()) {
			std::string &list = lists[term.variant_of];
			append_string(list += list.empty() ? "" : ", ", term.token);
		}
	const char *before = R"(, "variants": {)";
	for (const auto &[term, list] : lists) {
		append_string(json += std::exchange(before, ", "), term);
		json.append(": [").append(list).append("]");
	}
	json += lists.empty() ? "" : "}";
}

} /* namespace */

Result<std::span<WeightedToken>> cut_query(const filter::TextOptions &options, std::string_view text, Arena arena)
{
	if (text.size() > kMaxQueryBytes)
		return too_many_bytes(text.size());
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

Result<FieldWeights> parse_weights(std::string_view json, Arena arena)
{
	const Result<const filter::JsonValue *> parsed = filter::parse_json(json, arena);
	FieldWeights weights;
	const auto refuses = [&](const filter::JsonValue &weight) {
		const int64_t value =
			weight.kind() == JsonKind::kNumber && weight.number().is_integer ? weight.number().integer : 0;
		if (value < 1 || value > kMaxFieldWeight || weights.count == kMaxFields)
			return true;
		weights.values[weights.count++] = static_cast<uint8_t>(value);
		return false;
	};
	if (parsed.is_ok() && parsed.value()->kind() == JsonKind::kArray && !parsed.value()->any_element(refuses) &&
		weights.count > 0)
		return weights;
	return Status::error(ErrorKind::kInvalidParameter,
						 "weights cannot be \"%s\": they must be 1 to %u integers from 1 to %u, such as [3, 1]",
						 excerpt_of(json).c_str(), kMaxFields, kMaxFieldWeight);
}

Status check_coefficients(double k, double b) noexcept
{
	if (!(k >= 0 && k < DBL_MAX))
		return Status::error(ErrorKind::kInvalidParameter, "k of BM25 must be finite and not negative, but is %g", k);
	if (!(b >= 0 && b <= 1))
		return Status::error(ErrorKind::kInvalidParameter, "b of BM25 must be from 0 to 1, but is %g", b);
	return Status::ok();
}

void apply_statistics(postings::TextTotals totals, const uint64_t *frequencies, TextQuery *query)
{
	const auto documents = static_cast<double>(totals.documents);
	for (size_t i = 0; i < query->terms.size(); i++) {
		const double frequency = std::min(static_cast<double>(frequencies[i]), documents);
		query->terms[i].idf = std::log1p((documents - frequency + 0.5) / (frequency + 0.5));
	}
	query->avg_len = totals.documents > 0 ? std::max(static_cast<double>(totals.tokens) / documents, 1.0) : 0;
	query->has_scores = true;
	discount_variants(query->terms);
}

void discount_variants(std::span<WeightedToken> terms)
{
	const auto is_variant = [](const WeightedToken &term) { return !term.variant_of.empty(); };
	if (std::ranges::none_of(terms, is_variant))
		return;
	std::vector<double> least(terms.size());
	std::ranges::transform(terms, least.begin(), &WeightedToken::idf);
	const auto least_of = [&](const WeightedToken &variant) -> double & {
		return least[term_of(terms, variant.variant_of) - terms.data()];
	};
	for (const WeightedToken &term : terms)
		if (is_variant(term))
			least_of(term) = std::min(least_of(term), term.idf);
	for (WeightedToken &term : terms)
		if (is_variant(term))
			term.idf = kVariantWeight * least_of(term);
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
	if (const filter::JsonValue *variants = object->find("variants"))
		if (Status status = read_variants({"variants", *variants}, query.terms); !status.is_ok())
			return status;
	if (const filter::JsonValue *synonyms = object->find("synonyms"))
		if (Status status = read_synonyms(*synonyms, arena, &query); !status.is_ok())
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
	json += '}';
	append_variants(json, query.terms);
	append_synonyms(json, query.synonyms);
	if (query.match != nullptr)
		append_match(json += R"(, "match": )", *query.match);
	append_number(json += R"(, "k": )", query.k);
	append_number(json += R"(, "b": )", query.b);
	if (query.avg_len > 0)
		append_number(json += R"(, "avg_len": )", query.avg_len);
	for (uint32_t i = 0; i < query.weights.count; i++)
		append_number(json += i == 0 ? R"(, "weights": [)" : ", ", query.weights.of(i));
	json += query.weights.count > 0 ? "]" : "";
	json += query.has_scores ? "" : R"(, "scores": false)";
	json.append(R"(, "parameters": )").append(query.parameters).append("}");
	return copy_to(arena, json);
}

} /* namespace vecext::bm25 */
