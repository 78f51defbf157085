/*
 * options.h: what the catalog says about an index: its storage parameter and its operator class.
 * The setting inverted.candidates is here too.
 */
#pragma once

#include "inverted/pages/pages.h"

namespace vecext::inverted {

constexpr int kDistanceStrategy = 1;
/* This support function takes an OpclassTraits by pointer and sets it. */
constexpr int kTraitsProc = 1;

struct OpclassTraits {
	ValueKind kind;
	postings::Similarity similarity;

	bool operator==(const OpclassTraits &) const = default;
};

/* inverted.candidates: the multivectors whose codes a search for up to ten rows compares. */
extern int inverted_candidates;

/* Called once, from _PG_init. */
void define_inverted_options();
bytea *inverted_parse_options(Datum reloptions, bool validate);

/* The backlog at which a merge is due. With 0, each insertion merges its own row. */
uint64 option_pending_limit(Relation index);

/* Neither reads a page. */
OpclassTraits opclass_traits(Relation index);
OpclassTraits opclass_traits(const IndexOptInfo *index);

inline OpclassTraits traits_of(const MetaPage &meta)
{
	return {meta.kind(), meta.similarity};
}

} /* namespace vecext::inverted */
