/*
 * statement_memory.h: tells whether a memory context ends with one run of a statement.
 *
 * A function's fn_mcxt usually does. But PL/pgSQL keeps that of a simple expression for a whole transaction, in which
 * settings can change.
 */
#pragma once

#include "pg/compat.h"

extern "C" {
#include "executor/execdesc.h"
#include "utils/memutils.h"
}

namespace vecext::pg {

inline constexpr char kStatementMemory[] = "statement";

/* Call it after the executor has started. */
inline void mark_statement_memory(const QueryDesc *query)
{
	MemoryContextSetIdentifier(query->estate->es_query_cxt, kStatementMemory);
}

inline bool is_statement_memory(MemoryContext context)
{
	return context->ident == kStatementMemory;
}

} /* namespace vecext::pg */
