/*
 * text_chunks.h: splits a text into chunks for an embedding model. Pure functions, for any thread.
 *
 * A chunk ends at the strongest boundary in the last two thirds of its room: a paragraph, a line, a sentence, or a word.
 * Without one, it ends after a character. Sizes count code points.
 */
#pragma once

#include <cstddef>
#include <string_view>

namespace vecext {

class TextChunks {
public:
	/* `utf8` is valid, and outlives the object. `overlap` is at most half of `size`, which is positive. */
	TextChunks(std::string_view utf8, size_t size, size_t overlap);

	/* Empty at the end. A chunk has at most `size` characters, and no ASCII space at its ends. It repeats the whole
	 * words in the last `overlap` characters of the chunk before it. Takes time in proportion to `size`. */
	std::string_view next();

private:
	size_t after_characters(size_t from, size_t count) const;
	size_t best_end(size_t least, size_t most) const;
	size_t start_of_overlap(size_t start, size_t end) const;

	std::string_view text_;
	size_t size_, overlap_;
	size_t start_ = 0, covered_ = 0; /* in bytes: of the next chunk, and the end of the last one */
};

} /* namespace vecext */
