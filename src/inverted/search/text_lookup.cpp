/*
 * text_lookup.cpp: see text_lookup.h.
 */
#include "inverted/search/text_lookup.h"

extern "C" {
#include "access/genam.h"
#include "catalog/pg_type.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
}

#include "inverted/pages/options.h"

namespace vecext::inverted {

const char *quoted_name(Oid relation)
{
	return quote_qualified_identifier(get_namespace_name(get_rel_namespace(relation)), get_rel_name(relation));
}

TextLookup::TextLookup(Relation index) : family_(index->rd_opfamily[0])
{
	const Oid schema = get_func_namespace(index_getprocid(index, 1, kTraitsProc));
	type_ = GetSysCacheOid2(TYPENAMENSP, Anum_pg_type_oid, CStringGetDatum("textquery"), ObjectIdGetDatum(schema));
	schema_ = quote_identifier(get_namespace_name(schema));
}

/* The operand has the exact type of one of our operators, so that no overload fits better. */
const char *TextLookup::matches(const char *texts, Oid type) const
{
	const Oid base = getBaseType(type);
	const bool has_operator = OidIsValid(get_opfamily_member(family_, base, type_, kOverlapStrategy));
	const Oid nearest = type_is_array(base) ? TEXTARRAYOID : TEXTOID;
	return psprintf("(%s)::%s OPERATOR(%s.@@) $1", texts, format_type_be_qualified(has_operator ? base : nearest),
					schema_);
}

const SPITupleTable *TextLookup::begin(const char *statement, const bm25::TextQuery &query) const
{
	check_stack_depth(); /* a policy may search too */
	SPI_connect();
	Oid type = type_;
	Datum value = types::textquery_datum(query);
	if (const int result = SPI_execute_with_args(statement, 1, &type, &value, nullptr, true, 0);
		result != SPI_OK_SELECT)
		elog(ERROR, "%s failed: %s", statement, SPI_result_code_string(result));
	return SPI_tuptable;
}

} /* namespace vecext::inverted */
