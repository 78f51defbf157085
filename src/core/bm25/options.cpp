/*
 * options.cpp: reads the options of BM25, see vecext/bm25.h.
 */
#include <algorithm>
#include <cfloat>
#include <cmath>
#include <string>

#include "core/bm25/tokens.h"
#include "core/filter/stopwords.h"
#include "core/filter/text_options.h"
#include "vecext/bm25.h"
#include "vecext/filter/text_libraries.h"

namespace vecext::bm25 {

namespace {

using filter::JsonKind;
using filter::JsonMember;
using filter::JsonValue;

Status refuse_option(const JsonMember &option, const char *rule)
{
	return Status::error(ErrorKind::kInvalidParameter, "BM25 option \"%s\" cannot be %s: %s",
						 excerpt_of(option.key).c_str(), excerpt_of(option.value.source()).c_str(), rule);
}

Status with_option_named(const JsonMember &option, const Status &status)
{
	return status.is_ok() ? status : refuse_option(option, status.message());
}

Status read_coefficient(const JsonMember &option, bool (*allows)(double), const char *rule, double *number)
{
	*number = option.value.kind() == JsonKind::kNumber ? option.value.number().value : NAN;
	/* The JSON reader turns an overflow into the greatest number. */
	return *number < DBL_MAX && allows(*number) ? Status::ok() : refuse_option(option, rule);
}

bool is_token_option(std::string_view name)
{
	constexpr std::string_view kTokenOptions[] = {"tokenizer", "tokenizer_version", "lowercase",    "ascii_folding",
												  "stemmer",   "min_token_len",     "max_token_len"};
	return std::ranges::find(kTokenOptions, name) != std::end(kTokenOptions);
}

Status read_one_option(const JsonMember &option, UnknownOptions unknown, Options *options)
{
	if (option.value.kind() == JsonKind::kNull || option.key == "language" || option.key == "stopwords")
		return Status::ok();
	if (option.key == "k")
		return read_coefficient(
			option, [](double k) { return k >= 0; }, "it must be a finite number, 0 or more", &options->k);
	if (option.key == "b")
		return read_coefficient(
			option, [](double b) { return b >= 0 && b <= 1; }, "it must be a number from 0 to 1", &options->b);
	if (option.key == "avg_len")
		return read_coefficient(
			option, [](double length) { return length > 0; }, "it must be a finite number above 0", &options->avg_len);
	if (is_token_option(option.key))
		return with_option_named(option, filter::read_text_parameter(option, &options->tokens));
	if (unknown == UnknownOptions::kIgnore)
		return Status::ok();
	return Status::error(ErrorKind::kInvalidParameter, "BM25 has no option \"%s\"", excerpt_of(option.key).c_str())
		.hint("The options are k, b, avg_len, language, tokenizer, lowercase, ascii_folding, stopwords, stemmer, "
			  "min_token_len, max_token_len and tokenizer_version.");
}

const JsonValue *given_option(const JsonValue &object, std::string_view name)
{
	const JsonValue *value = object.find(name);
	return value && value->kind() != JsonKind::kNull ? value : nullptr;
}

/* The language supplies the stemmer and the stopwords that `object` leaves open. */
Status apply_language(const JsonValue &object, const JsonValue &language, Arena arena, filter::TextOptions *tokens)
{
	/* No index of version 1 has one of these names, so they imply version 2. */
	constexpr std::string_view kNewLanguages[] = {"ko", "korean", "ja", "hi", "hindi", "th", "thai"};
	static constexpr char kHindiStemmer[] = "hindi";
	const std::string_view name = language.kind() == JsonKind::kString ? language.text() : "";
	const bool is_new = std::ranges::find(kNewLanguages, name) != std::end(kNewLanguages);
	if (is_new && !given_option(object, "tokenizer_version"))
		tokens->version = 2;
	if (name == "ja")
		return apply_language(object, *filter::parse_json(R"("japanese")", arena).value(), arena, tokens);
	const char *stemmer = name == "hi" || name == "hindi" ? kHindiStemmer : filter::snowball_algorithm(name);
	const bool has_stopwords = !filter::stopwords_of(name).empty();
	if (name.empty() || (!stemmer && !has_stopwords && !is_new && name != "none"))
		return refuse_option({"language", language},
							 R"(it must be "none" or a known language in lower case, such as "english" or "en")");

	if (!given_option(object, "stemmer"))
		tokens->stemmer = stemmer;
	filter::adapt_to_language(name, tokens);
	if (const JsonValue *stopwords = given_option(object, "stopwords"))
		return with_option_named({"stopwords", *stopwords}, filter::read_stopwords(*stopwords, arena, tokens));
	return has_stopwords ? filter::read_stopwords(language, arena, tokens) : Status::ok();
}

/* Calls read(member) for each member, and then applies the language. */
template <class Read>
Status read_object(std::string_view json, std::string_view default_language, Arena arena, filter::TextOptions *tokens,
				   Read read)
{
	const Result<const JsonValue *> parsed = filter::parse_json(json, arena);
	if (!parsed.is_ok())
		return Status::error(ErrorKind::kInvalidParameter, "BM25 options must be a JSON object, not %s",
							 excerpt_of(json).c_str())
			.detail("%s", parsed.status().message());
	const JsonValue &object = *parsed.value();
	if (object.kind() != JsonKind::kObject)
		return Status::error(ErrorKind::kInvalidParameter, "BM25 options must be a JSON object, not %s",
							 excerpt_of(json).c_str());

	for (const JsonMember *option = object.begin_members(); option < object.end_members(); option++) {
		Status status = read(*option);
		if (!status.is_ok())
			return status;
	}
	const JsonValue *language = given_option(object, "language");
	if (!language)
		language = filter::parse_json(default_language, arena).value();
	return apply_language(object, *language, arena, tokens);
}

} /* namespace */

Status read_options(std::string_view json, UnknownOptions unknown, Arena arena, Options *options)
{
	*options = {};
	const Status status = read_object(json, R"("english")", arena, &options->tokens, [&](const JsonMember &option) {
		return read_one_option(option, unknown, options);
	});
	return status.is_ok() ? filter::check_stemmer(options->tokens) : status;
}

Status read_parameters(std::string_view json, Arena arena, filter::TextOptions *tokens)
{
	*tokens = {};
	return read_object(json, R"("none")", arena, tokens, [tokens](const JsonMember &option) {
		return option.key == "language" ? Status::ok()
										: with_option_named(option, filter::read_text_parameter(option, tokens));
	});
}

} /* namespace vecext::bm25 */
