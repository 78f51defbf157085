/*
 * stand_in.cpp: the library vector.so of the alias, which takes the place of pgvector's.
 *
 * Only a database that still has pgvector's catalog entries loads it. Its one job is an error
 * that says what to do. PostgreSQL forgets a library that failed to start, so each statement
 * gets that error anew.
 */
#include "pg/compat.h"

extern "C" {
#include "tcop/tcopprot.h"

PG_MODULE_MAGIC;

PGDLLEXPORT void _PG_init(void); /* NOLINT(bugprone-reserved-identifier): PostgreSQL's name */
}

void _PG_init(void)
{
	/* Outside a statement it may be preloaded. An error would then lock out vecext-adopt too. */
	ereport(debug_query_string != nullptr ? ERROR : WARNING,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("vecext has replaced pgvector on this server: run \"vecext-adopt --all\" as a superuser"),
			 errdetail("The data is intact. Each database that was made with pgvector must be adopted once.")));
}
