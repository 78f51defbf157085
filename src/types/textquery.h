/*
 * textquery.h: the type textquery, and the texts that it scores.
 *
 * A textquery is stored as the JSON of vecext/textquery.h, in UTF-8. The other operand is a text or an
 * array of texts. Each element of an array is a document of its own, and the best one counts.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "miscadmin.h"
#include "utils/array.h"
}

#include "pg/error.h"
#include "types/text_input.h"
#include "vecext/textquery.h"

namespace vecext::types {

enum class TextForm : uint8 { kText, kArray };

/* Raises an error if the parameters (UTF-8) are invalid. The result lasts at least as long as the
 * current memory context. */
const filter::TextOptions &token_options(std::string_view parameters);

/* The result lies in the current memory context, and does not point into the datum. */
bm25::TextQuery textquery_from(Datum datum);
Datum textquery_datum(const bm25::TextQuery &query);

/* A query without statistics, in the current memory context. It points to the parameters. */
bm25::TextQuery cut_textquery(const text *words, std::string_view parameters, double k, double b);

/* Calls visit(UTF-8) for the text, or for each element that is not NULL. It leaves garbage in the
 * current memory context. */
template <class Visit> void for_each_text(Datum datum, TextForm form, Visit visit)
{
	if (form == TextForm::kText)
		return visit(utf8_of(DatumGetTextPP(datum)));
	ArrayIterator elements = array_create_iterator(DatumGetArrayTypeP(datum), 0, nullptr);
	bool is_null = false;
	for (Datum element = 0; array_iterate(elements, &element, &is_null);)
		if (!is_null)
			visit(utf8_of(DatumGetTextPP(element)));
	array_free_iterator(elements);
}

/* Calls add(step), which returns a Status and may throw, and handles interrupts between the steps. */
template <class Add> void in_steps(std::string_view text, const filter::TextOptions &options, Add add)
{
	while (!text.empty()) {
		CHECK_FOR_INTERRUPTS();
		const std::string_view step = bm25::take_step(&text, options.tokenizer);
		pg::raise_if_error(pg::guarded([&] { return add(step); }));
	}
}

struct TextMatch {
	float score;
	bool overlaps; /* some text has a token of the query */
};

/* A textquery that is ready for many texts. An error may jump over it. */
class TextRanker {
public:
	/* In the current memory context. It does not keep the datum. */
	static TextRanker *create(Datum query);

	const bm25::TextQuery &query() const { return query_; }
	const filter::TextOptions &options() const { return options_; }
	const bm25::TextScorer &scorer() const { return scorer_; }

	/* Afterwards scorer() describes this text. */
	void read(std::string_view text);
	/* It leaves garbage in the current memory context. */
	TextMatch compare(Datum datum, TextForm form);

private:
	TextRanker(const bm25::TextQuery &query, const filter::TextOptions &options);

	bm25::TextQuery query_;
	const filter::TextOptions &options_;
	bm25::TextScorer scorer_;
};

} /* namespace vecext::types */
