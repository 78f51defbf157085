/*
 * text_chunks.cpp: see vecext/text_chunks.h.
 */
#include "vecext/text_chunks.h"

#include <algorithm>
#include <cassert>
#include <cstdint>

namespace vecext {

namespace {

constexpr std::string_view kChunkSpaces = " \t\n\r\f\v";

enum class Boundary : uint8_t { kNone, kCharacter, kWord, kSentence, kLine, kParagraph };

bool is_chunk_space(char byte)
{
	return kChunkSpaces.find(byte) != std::string_view::npos;
}

bool continues_character(char byte)
{
	return (static_cast<uint8_t>(byte) & 0xC0) == 0x80;
}

/* Chinese and Japanese put no space after a sentence. */
bool ends_with_wide_stop(std::string_view text)
{
	return text.ends_with("\u3002") || text.ends_with("\uFF01") || text.ends_with("\uFF1F");
}

bool ends_with_stop(std::string_view text)
{
	constexpr std::string_view kClosers = "\"')]", kStops = ".!?";
	if (text.size() > 1 && kClosers.find(text.back()) != std::string_view::npos)
		text.remove_suffix(1);
	return kStops.find(text.back()) != std::string_view::npos;
}

/* Between the byte at `place` and the one before it. Spaces count where they begin. */
Boundary boundary_at(std::string_view text, size_t place)
{
	constexpr size_t kSpacesSeen = 256;
	if (continues_character(text[place]))
		return Boundary::kNone;
	if (is_chunk_space(text[place - 1]))
		return Boundary::kCharacter;
	std::string_view spaces = text.substr(place, kSpacesSeen);
	spaces = spaces.substr(0, spaces.find_first_not_of(kChunkSpaces));
	if (const auto lines = std::ranges::count(spaces, '\n'))
		return lines > 1 ? Boundary::kParagraph : Boundary::kLine;
	const std::string_view before = text.substr(0, place);
	if (ends_with_wide_stop(before) || (!spaces.empty() && ends_with_stop(before)))
		return Boundary::kSentence;
	return spaces.empty() ? Boundary::kCharacter : Boundary::kWord;
}

} /* namespace */

TextChunks::TextChunks(std::string_view utf8, size_t size, size_t overlap)
	: text_(utf8.substr(0, utf8.find_last_not_of(kChunkSpaces) + 1)), size_(size), overlap_(overlap)
{
	assert(size > 0 && overlap <= size / 2);
}

size_t TextChunks::after_characters(size_t from, size_t count) const
{
	for (; from < text_.size() && count > 0; count--)
		do
			from++;
		while (from < text_.size() && continues_character(text_[from]));
	return from;
}

size_t TextChunks::best_end(size_t least, size_t most) const
{
	size_t end = most;
	Boundary best = boundary_at(text_, most);
	for (size_t place = most - 1; place >= least && best != Boundary::kParagraph; place--)
		if (const Boundary found = boundary_at(text_, place); found > best) {
			best = found;
			end = place;
		}
	return end;
}

/* It leaves at least half of the chunk behind, so that the output is at most twice the input. */
size_t TextChunks::start_of_overlap(size_t start, size_t end) const
{
	size_t place = end;
	for (size_t count = 0; count < overlap_ && place > start + (end - start + 1) / 2;
		 count += !continues_character(text_[place]))
		place--;
	while (place < end && !is_chunk_space(text_[place - 1]) && !ends_with_wide_stop(text_.substr(0, place)))
		place++;
	return place;
}

std::string_view TextChunks::next()
{
	const size_t fresh = text_.find_first_not_of(kChunkSpaces, covered_);
	if (fresh == std::string_view::npos)
		return {};
	size_t start = text_.find_first_not_of(kChunkSpaces, start_);
	if (after_characters(start, size_) <= fresh) /* long spaces follow the overlap */
		start = fresh;
	const size_t most = after_characters(start, size_);
	const size_t least = std::max(after_characters(start, size_ / 3), fresh + 1);
	covered_ = most == text_.size() ? most : best_end(least, most);
	const std::string_view room = text_.substr(start, covered_ - start);
	const std::string_view chunk = room.substr(0, room.find_last_not_of(kChunkSpaces) + 1);
	start_ = start_of_overlap(start, start + chunk.size());
	return chunk;
}

} /* namespace vecext */
