/*
 * text_code.cpp: see text_code.h. The rules follow what Qdrant's engine gives.
 */
#include "core/filter/text_code.h"

#include <algorithm>
#include <string>

#include "core/embed/words.h"
#include "core/filter/letters.h"

namespace vecext::filter {

namespace {

/* Takes the characters that belong to a run from the front of a text. */
template <class Belongs> std::string_view take_run(std::string_view *text, Belongs belongs)
{
	const std::string_view start = *text;
	for (std::string_view rest = start; !rest.empty() && belongs(take_character(rest));)
		*text = rest;
	return start.substr(0, start.size() - text->size());
}

bool is_of_name(char32_t character)
{
	return character == '_' || is_alphanumeric(character);
}

/* Letters without case count as small. */
bool starts_with_small_letter(std::string_view text)
{
	if (text.empty())
		return false;
	const char32_t first = take_character(text);
	return !is_capital(first) && !is_numeric(first);
}

/* Whether a capital that follows capitals begins a word, given the text behind it. A lone
 * "s" is the plural of the capitals. */
bool continues_word(std::string_view behind)
{
	return starts_with_small_letter(behind) && (behind[0] != 's' || starts_with_small_letter(behind.substr(1)));
}

size_t first_part_length(std::string_view piece)
{
	std::string_view rest = piece;
	bool follows_capital = is_capital(take_character(rest));
	while (!rest.empty()) {
		const size_t at = piece.size() - rest.size();
		const bool capital = is_capital(take_character(rest));
		if (capital && (!follows_capital || continues_word(rest)))
			return at;
		follows_capital = capital;
	}
	return piece.size();
}

class NameCutter {
public:
	NameCutter(CodeWords wanted, TokenVisitor visitor)
		: joins_(wanted == CodeWords::kPartsAndJoinedForms), visitor_(visitor)
	{
	}

	/* True when the visitor stopped. */
	bool cut_name(std::string_view name)
	{
		if (name[0] >= '0' && name[0] <= '9')
			return visit_without_underscores(name);
		size_t n_pieces = 0;
		for (size_t at = name.find_first_not_of('_'); at != name.npos; at = name.find_first_not_of('_', at)) {
			const std::string_view piece = name.substr(at, name.find('_', at) - at);
			if (cut_piece(piece))
				return true;
			at += piece.size();
			n_pieces++;
		}
		return joins_ && n_pieces > 1 && visit_without_underscores(name);
	}

private:
	bool cut_piece(std::string_view piece)
	{
		size_t n_parts = 0;
		for (std::string_view rest = piece; !rest.empty(); n_parts++) {
			const std::string_view part = rest.substr(0, first_part_length(rest));
			if (visit(part))
				return true;
			rest.remove_prefix(part.size());
		}
		return joins_ && n_parts > 1 && visit(piece);
	}

	bool visit_without_underscores(std::string_view name)
	{
		joined_.assign(name);
		std::erase(joined_, '_');
		return visitor_(joined_, name);
	}

	bool visit(std::string_view word) { return visitor_(word, word); }

	bool joins_;
	TokenVisitor visitor_;
	std::string joined_;
};

} /* namespace */

bool visit_code_words(std::string_view text, CodeWords wanted, TokenVisitor visitor)
{
	NameCutter cutter(wanted, visitor);
	while (!text.empty()) {
		const std::string_view name = take_run(&text, is_of_name);
		if (name.empty())
			take_character(text);
		else if (cutter.cut_name(name))
			return true;
	}
	return false;
}

} /* namespace vecext::filter */
