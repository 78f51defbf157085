/*
 * text_options.cpp: reads the parameters of a text index.
 */
#include "core/filter/text_options.h"

#include <algorithm>

#include "core/filter/letters.h"
#include "core/filter/stopwords.h"
#include "core/filter/text_scripts.h"
#include "core/filter/text_spaced.h"

namespace vecext::filter {

namespace {

Status refuse(std::string_view parameter, const char *rule)
{
	return Status::error(ErrorKind::kInvalidParameter, "%s", rule)
		.detail("Parameter \"%.*s\".", static_cast<int>(std::min<size_t>(parameter.size(), 64)), parameter.data());
}

Status read_tokenizer(const JsonValue &value, Tokenizer *tokenizer)
{
	constexpr std::string_view kNames[] = {"word", "whitespace", "prefix", "multilingual", "code"};
	const std::string_view name = value.kind() == JsonKind::kString ? value.text() : std::string_view();
	const auto *found = std::find(std::begin(kNames), std::end(kNames), name);
	if (found == std::end(kNames))
		return refuse("tokenizer", "a tokenizer is \"word\", \"whitespace\", \"prefix\", \"multilingual\" or \"code\"");
	*tokenizer = static_cast<Tokenizer>(found - kNames);
	return Status::ok();
}

Status read_version(const JsonValue &value, uint8_t *version)
{
	const double number = value.kind() == JsonKind::kNumber ? value.number().value : 0;
	if (number != 1 && number != 2 && number != 3)
		return refuse("tokenizer_version", "the version of a tokenizer is 1, 2 or 3");
	*version = static_cast<uint8_t>(number);
	return Status::ok();
}

Status read_flag(std::string_view name, const JsonValue &value, bool *flag)
{
	if (value.kind() != JsonKind::kBool)
		return refuse(name, "true or false is expected");
	*flag = value.boolean();
	return Status::ok();
}

Status read_length(std::string_view name, const JsonValue &value, uint32_t *length)
{
	const bool integer = value.kind() == JsonKind::kNumber && value.number().is_integer;
	if (!integer || value.number().integer < 0 || value.number().integer >= UINT32_MAX)
		return refuse(name, "a length of tokens is an integer from 0 to 4294967294");
	*length = static_cast<uint32_t>(value.number().integer);
	return Status::ok();
}

/* {"type": "snowball", "language": L} or {"type": "none"}. */
Status read_stemmer(const JsonValue &value, const char **stemmer)
{
	const JsonValue *type = value.find("type");
	const JsonValue *language = value.find("language");
	*stemmer = nullptr;
	if (!type || type->kind() != JsonKind::kString)
		return refuse("stemmer", "a stemmer is an object with the \"type\" \"snowball\" or \"none\"");
	if (type->text() == "none")
		return Status::ok();
	if (type->text() == "snowball" && language && language->kind() == JsonKind::kString)
		*stemmer = snowball_algorithm(language->text());
	return *stemmer ? Status::ok() : refuse("stemmer", "a snowball stemmer has a \"language\" that Snowball knows");
}

class StopwordReader {
public:
	StopwordReader(const TextOptions &options, Arena arena) : options_(options), arena_(arena)
	{
		words_.init(arena, 8);
	}

	Status read(const JsonValue &value)
	{
		if (value.kind() == JsonKind::kString)
			return add_language(value);
		if (value.kind() != JsonKind::kObject)
			return refuse("stopwords", "stopwords are a language or an object with \"languages\" and \"custom\"");
		for (const JsonMember *m = value.begin_members(); m < value.end_members(); m++) {
			Status status = read_member(*m);
			if (!status.is_ok())
				return status;
		}
		return Status::ok();
	}

	void store(TextOptions *options)
	{
		std::sort(words_.begin(), words_.end());
		options->stopwords = words_.begin();
		options->n_stopwords = static_cast<uint32_t>(std::unique(words_.begin(), words_.end()) - words_.begin());
	}

private:
	Status read_member(const JsonMember &member)
	{
		const bool languages = member.key == "languages";
		if (!languages && member.key != "custom")
			return refuse("stopwords", "stopwords have only \"languages\" and \"custom\"");
		if (member.value.kind() == JsonKind::kNull)
			return Status::ok();
		if (member.value.kind() != JsonKind::kArray)
			return refuse("stopwords", "\"languages\" and \"custom\" are lists of strings");
		for (uint32_t i = 0; i < member.value.size(); i++) {
			const JsonValue &item = member.value.item(i);
			Status status = languages ? add_language(item) : add_custom(item);
			if (!status.is_ok())
				return status;
		}
		return Status::ok();
	}

	Status add_language(const JsonValue &value)
	{
		std::string_view list = value.kind() == JsonKind::kString ? stopwords_of(value.text()) : std::string_view();
		if (list.empty())
			return refuse("stopwords", "there is no list of stopwords for a language of this name");
		/* The longer Chinese stopwords include words that people search for, such as "task" and "today". */
		const size_t longest =
			options_.version > 1 && list.data() == stopwords_of("zh").data() ? sizeof "的" - 1 : list.npos;
		const bool knows_contractions = options_.version > 2 && list.data() == stopwords_of("en").data();
		for (size_t end; (end = list.find_first_of(" \n")) != list.npos; list.remove_prefix(end + 1))
			if (end > 0 && end <= longest && !(knows_contractions && is_english_half(list.substr(0, end))))
				words_.push_back(list.substr(0, end));
		if (knows_contractions)
			for (const std::string_view ending : kEnglishEndings)
				words_.push_back(ending);
		return Status::ok();
	}

	Status add_custom(const JsonValue &value)
	{
		if (value.kind() != JsonKind::kString)
			return refuse("stopwords", "\"custom\" is a list of strings");
		/* Stopwords are not folded: "thé" would then take "the" with it. */
		std::string word(value.text());
		if (options_.version > 1)
			normalize_word(options_, &word);
		else if (options_.lowercase)
			to_lower(&word);
		char *copy = arena_.allocate<char>(word.size() + 1);
		words_.push_back({copy, word.copy(copy, word.size())});
		return Status::ok();
	}

	const TextOptions &options_;
	Arena arena_;
	ArenaVector<std::string_view> words_;
};

/* Parameters that say nothing about tokens. */
bool is_without_effect(std::string_view name)
{
	constexpr std::string_view kNames[] = {"type", "on_disk", "memory", "enable_hnsw", "scoring", "nested", "demanded"};
	return std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

} /* namespace */

Status read_text_parameter(const JsonMember &member, TextOptions *options)
{
	if (member.value.kind() == JsonKind::kNull || is_without_effect(member.key) || member.key == "stopwords")
		return Status::ok();
	if (member.key == "tokenizer")
		return read_tokenizer(member.value, &options->tokenizer);
	if (member.key == "tokenizer_version")
		return read_version(member.value, &options->version);
	if (member.key == "lowercase")
		return read_flag(member.key, member.value, &options->lowercase);
	if (member.key == "ascii_folding")
		return read_flag(member.key, member.value, &options->ascii_folding);
	if (member.key == "phrase_matching") {
		/* Existing indexes may have any value here. */
		options->phrase_matching = member.value.kind() != JsonKind::kBool || member.value.boolean();
		return Status::ok();
	}
	if (member.key == "min_token_len")
		return read_length(member.key, member.value, &options->min_length);
	if (member.key == "max_token_len")
		return read_length(member.key, member.value, &options->max_length);
	if (member.key == "stemmer")
		return read_stemmer(member.value, &options->stemmer);
	return refuse(member.key, "a text index has no such parameter");
}

void adapt_to_language(std::string_view language, TextOptions *options)
{
	const auto is_one_of = [language](std::initializer_list<std::string_view> names) {
		return std::ranges::find(names, language) != names.end();
	};
	const bool is_turkic =
		is_one_of({"tr", "turkish", "az", "azerbaijani"}) || options->stemmer == snowball_algorithm("tr");
	const bool needs_script_rules = is_one_of({"zh", "chinese", "jp", "japanese", "ko", "korean", "th", "thai", "hi",
											   "hindi", "bn", "bengali", "ne", "nepali", "ta", "tamil"});
	const bool folds_before_stemming =
		options->ascii_folding && options->stemmer && options->stemmer != snowball_algorithm("en");
	options->turkic_case = options->version > 1 && is_turkic;
	options->needs_version_2 =
		options->version == 1 && ((is_turkic && options->lowercase) || folds_before_stemming ||
								  (needs_script_rules && options->tokenizer != Tokenizer::kWhitespace));
}

Status read_stopwords(const JsonValue &value, Arena arena, TextOptions *options)
{
	StopwordReader reader(*options, arena);
	Status status = reader.read(value);
	if (status.is_ok())
		reader.store(options);
	return status;
}

Result<const TextOptions *> read_text_options(const JsonValue &parameters, Arena arena)
{
	auto *options = new (arena.allocate<TextOptions>(1)) TextOptions();
	for (const JsonMember *m = parameters.begin_members(); m < parameters.end_members(); m++) {
		Status status = read_text_parameter(*m, options);
		if (!status.is_ok())
			return status;
	}
	adapt_to_language("", options);
	const JsonValue *stopwords = parameters.find("stopwords");
	if (stopwords && stopwords->kind() != JsonKind::kNull) {
		Status status = read_stopwords(*stopwords, arena, options);
		if (!status.is_ok())
			return status;
	}
	return static_cast<const TextOptions *>(options);
}

} /* namespace vecext::filter */
