/*
 * synonym_entries.cpp: see synonym_entries.h.
 */
#include "core/bm25/synonym_entries.h"

#include <algorithm>
#include <utility>

#include "core/bm25/condition_json.h"
#include "core/bm25/tokens.h"
#include "core/bm25/written_words.h"

namespace vecext::bm25 {

namespace {

struct EntryWords {
	bool has_word = false, has_token = false, has_capitals = false;

	EntryWords(const filter::TextOptions &options, std::string_view entry)
	{
		for_each_written_word(options, entry, false, [this](const WrittenWord &word) {
			has_word = true;
			has_token = !word.is_dropped;
			has_capitals = has_capitals || is_in_capitals(word.source);
			return !has_token;
		});
	}
};

/* In a kText, a star would make the last word a prefix. */
std::string_view without_stars(std::string_view entry)
{
	return entry.substr(0, entry.find_last_not_of('*') + 1);
}

class SynonymReader {
public:
	SynonymReader(std::span<WeightedToken> terms, Arena arena) : terms_(terms), arena_(arena) {}

	bool read(const filter::JsonValue &value, SynonymGroup *group)
	{
		const auto reads = [&](const filter::JsonMember &member) { return read_member(member, group); };
		return value.kind() == filter::JsonKind::kObject &&
			   std::all_of(value.begin_members(), value.end_members(), reads) && !group->entries.empty() &&
			   (group->words.empty() || group->typed.empty());
	}

private:
	bool read_member(const filter::JsonMember &member, SynonymGroup *group)
	{
		const filter::JsonValue &value = member.value;
		if (member.key == "of")
			return value.kind() == filter::JsonKind::kArray && read_words(value, group);
		if (member.key == "entries")
			return value.kind() == filter::JsonKind::kObject && read_entries(value, group);
		if (member.key == "typed") {
			group->typed = value.text();
			return value.kind() == filter::JsonKind::kString;
		}
		group->idf = value.number().value;
		return member.key == "weight" && value.kind() == filter::JsonKind::kNumber && is_valid_idf(group->idf);
	}

	bool read_words(const filter::JsonValue &list, SynonymGroup *group)
	{
		auto *words = arena_.allocate<std::string_view>(list.size());
		group->words = {words, list.size()};
		return list.size() <= kMostSynonymWords && !list.any_element([&](const filter::JsonValue &word) {
			const WeightedToken *term =
				word.kind() == filter::JsonKind::kString ? term_of(terms_, word.text()) : nullptr;
			*words++ = word.text();
			return term == nullptr || !term->variant_of.empty();
		});
	}

	bool read_entries(const filter::JsonValue &object, SynonymGroup *group)
	{
		SynonymEntry *entry = arena_.allocate<SynonymEntry>(object.size());
		group->entries = {entry, object.size()};
		return std::all_of(object.begin_members(), object.end_members(), [&](const filter::JsonMember &member) {
			*entry++ = {member.key, member.value.text()};
			return !member.key.empty() && member.value.kind() == filter::JsonKind::kString;
		});
	}

	std::span<WeightedToken> terms_;
	Arena arena_;
};

Status refuse_synonyms(const filter::JsonValue &value)
{
	return Status::error(ErrorKind::kInvalidParameter, "\"synonyms\" of a text query cannot have %s",
						 excerpt_of(value.source()).c_str())
		.hint(R"(It is a list of objects such as {"of": ["nyc"], "weight": 1, "entries": {"New York": "york"}}. )"
			  R"("of" lists terms that are no variants.)");
}

void append_group(std::string &json, const SynonymGroup &group)
{
	json += R"({"of": [)";
	for (const std::string_view &word : group.words)
		append_string(json += &word == group.words.data() ? "" : ", ", word);
	json += ']';
	if (!group.typed.empty())
		append_string(json += R"(, "typed": )", group.typed);
	append_number(json += R"(, "weight": )", group.idf);
	const char *before = R"(, "entries": {)";
	for (const SynonymEntry &entry : group.entries) {
		append_string(json += std::exchange(before, ", "), entry.text);
		append_string(json += ": ", entry.rarest);
	}
	json += "}}";
}

} /* namespace */

EntryKind kind_of_entry(const filter::TextOptions &options, std::string_view entry)
{
	const EntryWords words(options, entry);
	if (words.has_token)
		return EntryKind::kTokens;
	if (words.has_word)
		return finds_stopwords(options) ? EntryKind::kStopwords : EntryKind::kIgnored;
	return entry.empty() || entry.find_first_of(" \t\r\n") != std::string_view::npos ? EntryKind::kIgnored
																					 : EntryKind::kSign;
}

Condition entry_condition(const filter::TextOptions &options, std::string_view entry)
{
	const EntryWords words(options, entry);
	if (!words.has_word)
		return {.kind = Condition::kSign, .word = entry};
	const bool is_abbreviation = !words.has_token && words.has_capitals;
	return {.kind = is_abbreviation ? Condition::kAbbreviation : Condition::kText, .word = without_stars(entry)};
}

std::span<const std::string_view> tokens_of_entry(const filter::TextOptions &options, std::string_view entry,
												  Arena arena)
{
	ArenaVector<std::string_view> tokens;
	tokens.init(arena, 0);
	for (const WrittenWord &word : words_of_text(options, without_stars(entry), arena).words)
		if (!word.is_dropped)
			tokens.push_back(word.token);
	return {tokens.begin(), tokens.size()};
}

Status read_synonyms(const filter::JsonValue &value, Arena arena, TextQuery *query)
{
	if (value.kind() != filter::JsonKind::kArray)
		return refuse_synonyms(value);
	ArenaVector<SynonymGroup> groups;
	groups.init(arena, 0);
	size_t entries = 0;
	for (uint32_t i = 0; i < value.size(); i++) {
		groups.push_back({});
		if (!SynonymReader(query->terms, arena).read(value.item(i), &groups.back()))
			return refuse_synonyms(value.item(i));
		entries += groups.back().entries.size();
		if (entries > kMaxQuerySynonyms)
			return Status::error(ErrorKind::kLimitExceeded,
								 "\"synonyms\" of a text query cannot have more than %u entries", kMaxQuerySynonyms);
	}
	query->synonyms = {groups.begin(), groups.size()};
	return Status::ok();
}

void append_synonyms(std::string &json, std::span<const SynonymGroup> groups)
{
	const char *before = R"(, "synonyms": [)";
	for (const SynonymGroup &group : groups)
		append_group(json += std::exchange(before, ", "), group);
	json += groups.empty() ? "" : "]";
}

} /* namespace vecext::bm25 */
