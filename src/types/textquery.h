/*
 * textquery.h: the type textquery, and the texts that it scores.
 *
 * A textquery is stored as the JSON of vecext/textquery.h, in UTF-8. The other operand is a text or an
 * array of texts. Each element of an array is a document of its own, and the best one counts. If the query has
 * weights, the elements are the fields of one document.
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

/* With kStrings, the elements of an array are the fields of a document, and a NULL begins the next document. */
enum class TextForm : uint8 { kText, kArray, kStrings };

/* Raises an error if the parameters (UTF-8) are invalid. The result lasts at least as long as the
 * current memory context. */
const filter::TextOptions &token_options(std::string_view parameters);

/* The same, but it accepts a stemmer that this build lacks. Make no tokens with the result. */
const filter::TextOptions &described_token_options(std::string_view parameters);

/* The result lies in the current memory context, and does not point into the datum. */
bm25::TextQuery textquery_from(Datum datum);
Datum textquery_datum(const bm25::TextQuery &query);

/* A query without statistics, in the current memory context. It points to the parameters. */
bm25::TextQuery cut_textquery(const text *words, std::string_view parameters, double k, double b);

/* `make` returns a Result, and gets an arena in the current memory context. */
template <class T, class Make> T made_by_core(Make make)
{
	T value = {};
	raise_if_utf8_error(pg::guarded([&] {
		const Result<T> result = make(pg::throwing_arena(CurrentMemoryContext));
		value = result.is_ok() ? result.value() : value;
		return result.is_ok() ? Status::ok() : result.status();
	}));
	return value;
}

/* `work` may throw. */
template <class Work> void run_in_core(Work work)
{
	pg::raise_if_error(pg::guarded([&] {
		work();
		return Status::ok();
	}));
}

/* Calls add(UTF-8, weight) for each text that is not NULL, and end() after each document. It leaves garbage
 * in the current memory context. */
template <class Add, class End>
void read_documents(Datum datum, TextForm form, const bm25::FieldWeights &weights, Add add, End end)
{
	if (form == TextForm::kText) {
		add(utf8_of(DatumGetTextPP(datum)), weights.of(0));
		return end();
	}
	ArrayIterator elements = array_create_iterator(DatumGetArrayTypeP(datum), 0, nullptr);
	Datum element = 0;
	bool is_null = false;
	for (size_t field = 0; array_iterate(elements, &element, &is_null); field++) {
		if (!is_null)
			add(utf8_of(DatumGetTextPP(element)), weights.of(field));
		if (form == TextForm::kStrings ? is_null : !is_null && weights.count == 0)
			end();
	}
	array_free_iterator(elements);
	if (form == TextForm::kStrings || weights.count > 0)
		end();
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

	/* Raises an error if the query only matches. */
	void require_scores() const;

	/* The rest leaves garbage in the current memory context. */
	TextMatch compare(Datum datum, TextForm form);
	bool matches(Datum datum, TextForm form);
	/* Calls visit() for each document, while scorer() describes it. */
	template <class Visit> void read(Datum datum, TextForm form, Visit visit)
	{
		scorer_.begin_text();
		read_documents(
			datum, form, query_.weights, [this](std::string_view text, uint32 weight) { add_field(text, weight); },
			[&] {
				visit();
				scorer_.begin_text();
			});
	}

private:
	TextRanker(const bm25::TextQuery &query, const filter::TextOptions &options, Arena arena);
	void add_field(std::string_view text, uint32 weight);

	bm25::TextQuery query_;
	const filter::TextOptions &options_;
	bm25::TextScorer scorer_;
	bm25::TextMatcher *matcher_ = nullptr; /* until it is needed */
};

} /* namespace vecext::types */
