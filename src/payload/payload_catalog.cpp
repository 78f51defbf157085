/*
 * payload_catalog.cpp: see payload_catalog.h.
 */
#include "payload/payload_catalog.h"

extern "C" {
#include "access/htup_details.h"
#include "catalog/pg_language.h"
#include "catalog/pg_operator.h"
#include "catalog/pg_opfamily.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

namespace vecext::payload {

Oid operator_named(const char *name, Oid function)
{
	return GetSysCacheOid4(OPERNAMENSP, Anum_pg_operator_oid, CStringGetDatum(name), ObjectIdGetDatum(JSONBOID),
						   ObjectIdGetDatum(JSONBOID), ObjectIdGetDatum(get_func_namespace(function)));
}

Oid function_named(const char *name, const Oid *arguments, int n_arguments, Oid function)
{
	oidvector *types = buildoidvector(arguments, n_arguments);
	HeapTuple tuple = SearchSysCache3(PROCNAMEARGSNSP, CStringGetDatum(name), PointerGetDatum(types),
									  ObjectIdGetDatum(get_func_namespace(function)));
	if (!HeapTupleIsValid(tuple))
		return InvalidOid;
	/* Until a database is updated, a user's function may have the name of a new one of ours. */
	const auto *found = reinterpret_cast<Form_pg_proc>(GETSTRUCT(tuple));
	const Oid ours = found->prolang == ClanguageId ? found->oid : InvalidOid;
	ReleaseSysCache(tuple);
	return ours;
}

const char *opfamily_name(Oid opfamily)
{
	HeapTuple tuple = SearchSysCache1(OPFAMILYOID, ObjectIdGetDatum(opfamily));
	if (!HeapTupleIsValid(tuple))
		return "";
	char *name = pstrdup(NameStr(reinterpret_cast<Form_pg_opfamily>(GETSTRUCT(tuple))->opfname));
	ReleaseSysCache(tuple);
	return name;
}

} /* namespace vecext::payload */
