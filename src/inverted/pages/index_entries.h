/*
 * index_entries.h: the entries that a row has in an index.
 *
 * An array of texts has one for each element with a key, or one empty entry if there is none.
 * Every other value has exactly one, and so has an array of weighted fields.
 */
#pragma once

#include "inverted/pages/indexed_value.h"
#include "types/textquery.h"

namespace vecext::inverted {

class EntryMaker {
public:
	/* It lasts as long as the current memory context. */
	explicit EntryMaker(Relation index)
		: index_(index), traits_(opclass_traits(index)),
		  tokens_(is_text(traits_.kind) ? &types::token_options(text_parameters(index)) : nullptr),
		  weights_(field_weights(index)),
		  pairs_(tokens_ != nullptr && read_meta(index).has_pairs() ? bm25::Pairs::kStored : bm25::Pairs::kOmitted)
	{
	}

	/* In the current memory context. */
	ArenaVector<IndexedValue> entries_of(postings::Row row, Datum datum, bool is_null) const
	{
		ArenaVector<IndexedValue> entries;
		entries.init(pg::context_arena(CurrentMemoryContext), 1);
		if (is_null || tokens_ == nullptr) {
			entries.push_back(indexed_value(traits_, datum, is_null));
			return entries;
		}
		Subject subject = {index_, row};
		ErrorContextCallback context = {error_context_stack, name_subject, &subject};
		error_context_stack = &context;
		add_texts(datum, entries);
		error_context_stack = context.previous;
		if (entries.empty())
			entries.push_back({{}, kTextDimensions});
		return entries;
	}

private:
	struct Subject {
		Relation index;
		postings::Row row;
	};

	static void name_subject(void *argument)
	{
		const auto *subject = static_cast<const Subject *>(argument);
		errcontext("row with ctid (%u,%u), for index \"%s\"", subject->row.block, subject->row.offset,
				   RelationGetRelationName(subject->index));
	}

	void add_texts(Datum datum, ArenaVector<IndexedValue> &entries) const
	{
		Arena arena = pg::throwing_arena(CurrentMemoryContext);
		arena.release_bytes = pfree;
		bm25::TextVector vector(*tokens_, arena, pairs_);
		const auto add = [&](std::string_view text, uint32 weight) {
			types::in_steps(text, *tokens_, [&](std::string_view step) { return vector.add(step, weight); });
		};
		types::read_documents(datum, text_form(traits_.kind), weights_, add, [&] {
			IndexedValue value = {{{}, {}, vector.words()}, kTextDimensions};
			pg::raise_if_error(pg::guarded([&] { return vector.finish(&value.vector); }));
			if (value.vector.count > 0)
				entries.push_back(value);
			vector = bm25::TextVector(*tokens_, arena, pairs_);
		});
	}

	Relation index_;
	OpclassTraits traits_;
	const filter::TextOptions *tokens_; /* null for vectors */
	bm25::FieldWeights weights_;
	bm25::Pairs pairs_;
};

} /* namespace vecext::inverted */
