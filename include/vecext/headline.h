/*
 * headline.h: the part of a text that fits a query best, with its matches marked.
 *
 * Texts are UTF-8. Nothing here has a destructor. Functions may throw std::bad_alloc.
 */
#pragma once

#include "vecext/textquery.h"

namespace vecext::bm25 {

struct HeadlineStyle {
	size_t characters; /* of the text, at least 1 */
	std::string_view start_mark, stop_mark, ellipsis;
	bool escapes_html; /* in the text, never in the three above */
};

class Headline {
public:
	/* All arguments must outlive it. */
	Headline(const TextQuery &query, const filter::TextOptions &options, std::string_view text, Arena arena) noexcept;

	/* Takes the text in the parts that take_step() gives. It keeps the first 100,000 matches. */
	void add(std::string_view step);
	/* The result lies in the arena. 54000 if it would exceed 256 MB. */
	Result<std::string_view> finish(const HeadlineStyle &style);

private:
	struct Mark {
		size_t begin, end; /* in bytes */
		uint32_t term;     /* the number of terms, if only a prefix matches */
	};
	struct Range {
		size_t begin, end;
	};

	void add_token(std::string_view token);
	void list_prefixes(const Condition &condition);
	Range best_marks(size_t characters) const;
	Range widened(Range core, size_t characters) const;

	const TextQuery *query_;
	const filter::TextOptions *options_;
	std::string_view text_, source_;
	Arena arena_;
	ArenaVector<std::string_view> prefixes_;
	ArenaVector<Mark> marks_;
};

} /* namespace vecext::bm25 */
