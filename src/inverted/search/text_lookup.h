/*
 * text_lookup.h: runs a statement with a textquery on behalf of the current user.
 *
 * The user's privileges, policies and snapshot apply. Everything here leaves garbage in the current memory context.
 */
#pragma once

#include "types/textquery.h"

extern "C" {
#include "executor/spi.h"
#include "utils/rel.h"
}

namespace vecext::inverted {

/* With its schema. */
const char *quoted_name(Oid relation);

class TextLookup {
public:
	/* Any index of texts, which tells where the extension is. */
	explicit TextLookup(Relation index);

	/* The SQL for: texts @@ $1. `type` is that of the texts. */
	const char *matches(const char *texts, Oid type) const;

	/* Calls visit(row, columns) for each row, in a memory context that ends with this call. */
	template <class Visit> void run(const char *statement, const bm25::TextQuery &query, Visit visit) const
	{
		CHECK_FOR_INTERRUPTS();
		const SPITupleTable *rows = begin(statement, query);
		for (uint64 i = 0; i < rows->numvals; i++) {
			CHECK_FOR_INTERRUPTS();
			visit(rows->vals[i], rows->tupdesc);
		}
		SPI_finish();
	}

private:
	const SPITupleTable *begin(const char *statement, const bm25::TextQuery &query) const;

	Oid family_, type_;
	const char *schema_;
};

} /* namespace vecext::inverted */
