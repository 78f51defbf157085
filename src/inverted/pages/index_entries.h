/*
 * index_entries.h: the entries that a row has in an index.
 *
 * An array of texts has one for each element with a token, or one empty entry if there is none.
 * Every other value has exactly one.
 */
#pragma once

#include "inverted/pages/indexed_value.h"
#include "types/textquery.h"

namespace vecext::inverted {

/* In the current memory context. */
inline IndexedValue indexed_text(std::string_view text, const filter::TextOptions &options)
{
	IndexedValue value = {{}, kTextDimensions};
	bm25::TextVector vector(options, pg::throwing_arena(CurrentMemoryContext));
	types::in_steps(text, options, [&](std::string_view step) { return vector.add(step); });
	pg::raise_if_error(pg::guarded([&] { return vector.finish(&value.vector); }));
	return value;
}

class EntryMaker {
public:
	/* It lasts as long as the current memory context. */
	explicit EntryMaker(Relation index)
		: traits_(opclass_traits(index)),
		  tokens_(is_text(traits_.kind) ? &types::token_options(text_parameters(index)) : nullptr)
	{
	}

	/* In the current memory context. */
	ArenaVector<IndexedValue> entries_of(Datum datum, bool is_null) const
	{
		ArenaVector<IndexedValue> entries;
		entries.init(pg::context_arena(CurrentMemoryContext), 1);
		if (is_null || tokens_ == nullptr) {
			entries.push_back(indexed_value(traits_, datum, is_null));
			return entries;
		}
		types::for_each_text(datum, text_form(traits_.kind), [&](std::string_view text) {
			if (const IndexedValue value = indexed_text(text, *tokens_); value.vector.count > 0)
				entries.push_back(value);
		});
		if (entries.empty())
			entries.push_back({{}, kTextDimensions});
		return entries;
	}

private:
	OpclassTraits traits_;
	const filter::TextOptions *tokens_; /* null for vectors */
};

} /* namespace vecext::inverted */
