/*
 * typos.cpp: see typos.h.
 */
#include "config/typos.h"

#include <algorithm>
#include <sstream>

namespace vecext::config {

namespace {

using Problem = std::optional<std::string>;

constexpr std::string_view kByteOrderMark = "\uFEFF";

constexpr std::pair<std::string_view, const char *> kInvisible[] = {
	{"\u00A0", "a no-break space (U+00A0)"},
	{"\u2002", "an en space (U+2002)"},
	{"\u2003", "an em space (U+2003)"},
	{"\u2007", "a figure space (U+2007)"},
	{"\u2009", "a thin space (U+2009)"},
	{"\u200B", "a zero-width space (U+200B)"},
	{"\u202F", "a narrow no-break space (U+202F)"},
	{"\u3000", "an ideographic space (U+3000)"},
	{kByteOrderMark, "a byte order mark (U+FEFF)"},
};

std::string_view after(std::string_view text, std::string_view characters)
{
	return text.substr(std::min(text.size(), text.find_first_not_of(characters)));
}

/* YAML reads "#secret" as a comment and "&secret" as an anchor, and the value as null. */
bool is_swallowed(std::string_view value)
{
	const size_t end = std::min(value.size(), value.find_first_of(" \t\r"));
	return end > 1 && (value[0] == '#' || value[0] == '&') && after(value.substr(end), " \t\r").empty();
}

Problem invisible_problem(std::string_view line)
{
	if (const size_t at = line.find('\r'); at != line.npos && !after(line.substr(at), "\r").empty())
		return "the line ends in a carriage return (CR) alone; save the file with LF or CRLF line ends";
	line = after(line, " \t");
	const std::string name(leading_name(line));
	line = after(line.substr(name.size()), ": \t");
	if (name.ends_with("api_key") && is_swallowed(line))
		return name + ": a value that begins with \"" + line[0] + "\" needs quotes";
	for (const auto &[character, description] : kInvisible)
		if (line.starts_with(character))
			return description + (name.empty() ? " is in the indentation" : " follows " + name) + "; use plain spaces";
	return std::nullopt;
}

Problem syntax_problem(std::string_view line)
{
	const std::string_view content = after(line, " \t");
	if (content.starts_with("```"))
		return "remove the Markdown code fence (```)";
	if (content.starts_with("//"))
		return "a comment begins with #, not with //";
	const std::string name(leading_name(content));
	if (name.empty())
		return std::nullopt;
	if (after(line, " ").starts_with('\t'))
		return "a tab is in the indentation; YAML allows only spaces there";
	const std::string_view rest = content.substr(name.size());
	if (rest.size() > 1 && rest[0] == ':' && !std::isspace(static_cast<unsigned char>(rest[1])))
		return "a space is missing after \"" + name + ":\"";
	return std::nullopt;
}

/* A text without its byte order mark. Of UTF-16 only ASCII is kept; other characters become "?". */
std::string narrowed(std::string_view text)
{
	if (text.find('\0') == text.npos)
		return std::string(text.substr(text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0));
	const size_t low = text.starts_with('\0') || text.starts_with("\xFE\xFF") ? 1 : 0;
	std::string narrow;
	for (size_t i = 0; i + 1 < text.size(); i += 2)
		narrow += text[i + 1 - low] == '\0' && static_cast<unsigned char>(text[i + low]) < 0x80 ? text[i + low] : '?';
	return narrow;
}

std::optional<Typo> find_typo(std::string_view text, Problem (*problem_of)(std::string_view line))
{
	std::istringstream lines(narrowed(text));
	size_t number = 1;
	for (std::string line; std::getline(lines, line); number++)
		if (Problem problem = problem_of(line))
			return Typo{number, *std::move(problem)};
	return std::nullopt;
}

} /* namespace */

std::optional<Typo> find_invisible_typo(std::string_view text)
{
	return find_typo(text, invisible_problem);
}

std::optional<Typo> find_syntax_typo(std::string_view text)
{
	return find_typo(text, syntax_problem);
}

std::string_view leading_name(std::string_view text)
{
	const auto is_of_name = [](unsigned char c) { return std::isalnum(c) || c == '_' || c == '-' || c == '.'; };
	return {text.begin(), std::find_if_not(text.begin(), text.end(), is_of_name)};
}

} /* namespace vecext::config */
