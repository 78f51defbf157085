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
	Headline(const TextQuery &query, const filter::TextOptions &options, std::string_view text, Arena arena);

	/* Takes the text in the parts that take_step() gives. It keeps the first 100,000 matches of words, and the first
	 * 16 of each phrase. */
	void add(std::string_view step);
	/* The result lies in the arena. 54000 if it would exceed 256 MB. */
	Result<std::string_view> finish(const HeadlineStyle &style);

private:
	struct Mark {
		size_t begin, end; /* in bytes */
		uint32_t term;     /* the number of terms for any other word, and more for a whole phrase */
	};
	struct Range {
		size_t begin, end;
	};

	struct Sought {
		bool has_stopwords;
		uint32_t occurrences;
	};
	/* A ring that is as long as the longest phrase. */
	struct RecentWords {
		ArenaVector<Range> ring;
		size_t count = 0;

		void add(Range word) { ring[count++ % ring.size()] = word; }
		Range back(uint32_t distance) const { return ring[(count - 1 - distance) % ring.size()]; }
	};

	void add_token(std::string_view token);
	void add_to_phrases(std::string_view step);
	void mark_phrase(uint32_t phrase, uint32_t words);
	void list_patterns(const Condition &condition);
	bool is_phrase(const Mark &mark) const { return mark.term > query_->terms.size(); }
	Range best_marks(size_t characters) const;
	Range widened(Range core, size_t characters) const;

	const TextQuery *query_;
	const filter::TextOptions *options_;
	std::string_view text_, source_;
	Arena arena_;
	ArenaVector<std::string_view> prefixes_;
	ArenaVector<Condition> substrings_; /* and signs */
	ArenaVector<Mark> marks_;
	PhraseFinder phrases_;
	ArenaVector<Sought> sought_; /* for each of phrases_ */
	RecentWords words_, tokens_; /* with and without stopwords */
};

} /* namespace vecext::bm25 */
