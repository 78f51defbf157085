/*
 * condition_json.cpp: see condition_json.h.
 */
#include "core/bm25/condition_json.h"

#include <algorithm>
#include <charconv>

#include "core/bm25/tokens.h"

namespace vecext::bm25 {

namespace {

/* By Condition::Kind. */
constexpr std::string_view kMatchNames[] = {
	"",     "",          "prefix", "phrase", "text", "unstemmed", "abbreviation", "stopword_prefix",
	"sign", "substring", "all",    "any",    "not"};

bool has_word(Condition::Kind kind)
{
	return kind == Condition::kPrefix || Condition{kind}.is_as_written();
}

class MatchReader {
public:
	explicit MatchReader(Arena arena) : arena_(arena) {}

	Status read(const filter::JsonValue &value, int depth, Condition *condition)
	{
		if (++nodes_ > kMostNodes || depth > kMostLevels)
			return Status::error(ErrorKind::kLimitExceeded,
								 "\"match\" of a text query cannot have more than %u parts or %d levels", kMostNodes,
								 kMostLevels);
		if (is_word(value)) {
			*condition = token_condition(value.text());
			return Status::ok();
		}
		if (value.kind() != filter::JsonKind::kObject || value.size() != 1)
			return refuse(value);
		const auto &[name, operand] = *value.begin_members();
		const auto *known = std::find(kMatchNames + Condition::kPrefix, std::end(kMatchNames), name);
		*condition = {static_cast<Condition::Kind>(known - kMatchNames)};
		if (known == std::end(kMatchNames) || !fits(condition->kind, operand))
			return refuse(value);
		if (condition->kind <= Condition::kPhrase && ++patterns_ > kMaxQueryPatterns)
			return too_many_patterns();
		if (condition->is_as_written() && ++texts_ > kMaxQueryTexts)
			return Status::error(ErrorKind::kLimitExceeded, "\"match\" of a text query cannot have more than %u texts",
								 kMaxQueryTexts);
		if (!has_word(condition->kind))
			return read_parts(operand, depth, condition);
		condition->word = operand.text();
		return Status::ok();
	}

private:
	static constexpr uint32_t kMostNodes = 100'000;
	static constexpr int kMostLevels = 16;

	static bool is_word(const filter::JsonValue &value)
	{
		return value.kind() == filter::JsonKind::kString && !value.text().empty();
	}

	static bool fits(Condition::Kind kind, const filter::JsonValue &operand)
	{
		if (has_word(kind) || kind == Condition::kNot)
			return kind == Condition::kNot || is_word(operand);
		const auto is_other = [](const filter::JsonValue &part) { return !is_word(part); };
		return operand.kind() == filter::JsonKind::kArray && operand.size() > 0 &&
			   (kind != Condition::kPhrase || !operand.any_element(is_other));
	}

	static Status refuse(const filter::JsonValue &value)
	{
		return Status::error(ErrorKind::kInvalidParameter, "\"match\" of a text query cannot have %s",
							 excerpt_of(value.source()).c_str())
			.hint("A condition is a token, or an object with one of prefix, phrase, text, stopword_prefix, substring, "
				  "all, any and not. None may be empty.");
	}

	Status read_parts(const filter::JsonValue &operand, int depth, Condition *condition)
	{
		const bool is_list = condition->kind != Condition::kNot;
		condition->count = is_list ? operand.size() : 1;
		auto *parts = arena_.allocate<Condition>(condition->count);
		condition->first = parts;
		for (uint32_t i = 0; i < condition->count; i++)
			if (Status status = read(is_list ? operand.item(i) : operand, depth + 1, parts + i); !status.is_ok())
				return status;
		return Status::ok();
	}

	Arena arena_;
	uint32_t nodes_ = 0, patterns_ = 0, texts_ = 0;
};

} /* namespace */

Status read_match(const filter::JsonValue &value, Arena arena, const Condition **match)
{
	auto *condition = arena.allocate<Condition>(1);
	*match = condition;
	return MatchReader(arena).read(value, 1, condition);
}

void append_match(std::string &json, const Condition &condition)
{
	if (condition.kind == Condition::kToken)
		return append_string(json, condition.word);
	if (condition.kind == Condition::kAny && condition.count == 1)
		return append_match(json, *condition.first);
	const bool is_list = !has_word(condition.kind) && condition.kind != Condition::kNot;
	append_string(json += '{', kMatchNames[condition.kind]);
	json += is_list ? ": [" : ": ";
	if (has_word(condition.kind))
		append_string(json, condition.word);
	for (const Condition &part : condition.parts())
		append_match(json += &part == condition.first ? "" : ", ", part);
	json += is_list ? "]}" : "}";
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

} /* namespace vecext::bm25 */
