/*
 * stand_in.cpp: the library vector.so of the alias, which takes the place of pgvector's.
 *
 * LOAD 'vector' and the lists of preloaded libraries get vecext through it. A database that still has
 * pgvector's catalog entries gets an error that says what to do.
 */
#include <utility>

#include "pg/compat.h"

extern "C" {
#include "access/xact.h"
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "tcop/tcopprot.h"
#include "utils/builtins.h"
#include "utils/catcache.h"
#include "utils/syscache.h"

PG_MODULE_MAGIC;

PGDLLEXPORT void _PG_init(void); /* NOLINT(bugprone-reserved-identifier): PostgreSQL's name */
}

namespace {

needs_fmgr_hook_type earlier_hook = nullptr;

void advise_adoption(int level)
{
	ereport(level, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("vecext has replaced pgvector on this server: run \"vecext-adopt --all\" as a superuser"),
					errdetail("The data is intact. Each database that was made with pgvector must be adopted once.")));
}

bool is_pgvector_function(HeapTuple function)
{
	bool is_null = false;
	const Datum datum = SysCacheGetAttr(PROCOID, function, Anum_pg_proc_probin, &is_null);
	if (is_null)
		return false;
	const char *library = TextDatumGetCString(datum);
	return strcmp(library, "$libdir/vector") == 0 || strcmp(library, "vector") == 0;
}

bool has_pgvector_function(const char *name)
{
	CatCList *functions = SearchSysCacheList1(PROCNAMEARGSNSP, CStringGetDatum(name));
	bool found = false;
	for (int i = 0; i < functions->n_members && !found; i++)
		found = is_pgvector_function(&functions->members[i]->tuple);
	ReleaseSysCacheList(functions);
	return found;
}

/* The second function is left while an adoption is unfinished (sql/adopt/README.md). */
bool database_needs_pgvector()
{
	return IsTransactionState() && OidIsValid(MyDatabaseId) &&
		   (has_pgvector_function("vector_in") || has_pgvector_function("pgvector_ivfflathandler"));
}

/* PostgreSQL asks this before it looks for a function's symbol. Without the advice, it would only miss the symbol. */
bool on_function_lookup(Oid id)
{
	HeapTuple function = SearchSysCache1(PROCOID, ObjectIdGetDatum(id));
	if (HeapTupleIsValid(function)) {
		if (is_pgvector_function(function))
			advise_adoption(ERROR);
		ReleaseSysCache(function);
	}
	return earlier_hook != nullptr && earlier_hook(id);
}

} /* namespace */

/* PostgreSQL forgets a library that failed to start, so each statement gets the error anew. Outside a statement the
 * library is being preloaded, and an error would lock out vecext-adopt too. pg_upgrade loads it to check that it
 * can move pgvector's databases, which it cannot. */
void _PG_init(void)
{
	const bool is_in_statement = debug_query_string != nullptr;
	if (database_needs_pgvector() || (IsBinaryUpgrade && is_in_statement))
		advise_adoption(is_in_statement ? ERROR : WARNING);
	else
		load_file("$libdir/vecext", false);
	earlier_hook = std::exchange(needs_fmgr_hook, on_function_lookup);
}
