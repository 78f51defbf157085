/*
 * collection_textquery.cpp: the SQL function collection_textquery(), a query with the statistics of all shards.
 *
 * A statement may call it in several places and for each row. So the last few results are kept until the client sends
 * its next statement.
 */
#include "foreign/modify.h"

extern "C" {
#include "access/relation.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "foreign/foreign.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"
}

#include "foreign/remote_read.h"
#include "types/textquery.h"

namespace vecext::foreign {

namespace {

void require_payload_access(Oid relation)
{
	const AttrNumber payload = get_attnum(relation, "payload");
	if (pg_class_aclcheck(relation, GetUserId(), ACL_SELECT) != ACLCHECK_OK &&
		(payload == InvalidAttrNumber ||
		 pg_attribute_aclcheck(relation, payload, GetUserId(), ACL_SELECT) != ACLCHECK_OK))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_TABLE, get_rel_name(relation));
}

/* A view passes on its owner's access. On a single node it has no foreign table, and the collection has its name. */
RemoteTable collection_behind(Oid id)
{
	if (is_collection_table(id))
		return remote_table(id, InvalidOid);
	Relation view = relation_open(id, AccessShareLock);
	const char *name = get_rel_name(id);
	if (view->rd_rel->relkind != RELKIND_VIEW || view->rd_rel->relnamespace != get_namespace_oid(kViewSchema, true))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("\"%s\" is not a collection", name),
						errhint("Name a view in the schema %s, or a foreign table of vecext_fdw.", kViewSchema)));
	const Oid owner = view->rd_rel->relowner, table = get_relname_relid(name, get_namespace_oid(kRemoteSchema, true));
	relation_close(view, NoLock);
	return is_collection_table(table)
			   ? remote_table(table, owner)
			   : RemoteTable{endpoint_of(get_foreign_server_oid(kOwnServer, false), owner), name};
}

/* The number of texts, that of their tokens, and a frequency for each term. */
void add_counts(std::string_view text, std::span<uint64_t> sums)
{
	const ArrayType *counts = DatumGetArrayTypeP(OidInputFunctionCall(F_ARRAY_IN, from_utf8(text), INT8OID, -1));
	if (ARR_NDIM(counts) != 1 || ARR_HASNULL(counts) || !std::cmp_equal(ARR_DIMS(counts)[0], sums.size()))
		refuse_answer();
	std::ranges::transform(sums, std::span(reinterpret_cast<const int64 *>(ARR_DATA_PTR(counts)), sums.size()),
						   sums.begin(), std::plus());
}

/* The shards' indexes have the same tokens, so their queries have the same terms. */
bm25::TextQuery query_of_shards(const RemoteTable &table, std::string_view values)
{
	const ReadColumns none;
	RemoteRead read({.table = table,
					 .columns = &none,
					 .has_key = true,
					 .kind = rows::Read::kTextCounts,
					 .needs = {true, false, InvalidOid},
					 .additions = {2, 2, {}, values}});
	bm25::TextQuery query;
	std::span<uint64_t> sums;
	for (RemoteRow row{}; read.next(&row);) {
		if (sums.empty()) {
			query = types::textquery_from(bytea_of(row.field(0).value_or("")));
			sums = {static_cast<uint64_t *>(palloc0(sizeof(uint64_t) * (query.terms.size() + 2))),
					query.terms.size() + 2};
		}
		add_counts(row.field(1).value_or(""), sums);
	}
	if (!sums.empty())
		types::run_in_core([&] { bm25::apply_statistics({sums[0], sums[1]}, sums.data() + 2, &query); });
	return query;
}

class RecentCollectionQueries {
public:
	/* 0 if there is none. */
	Datum find(std::string_view call)
	{
		if (memory_ && statement_ != GetCurrentStatementStartTimestamp())
			clear();
		for (size_t i = 0; i < count_; i++)
			if (entries_[i].call == call)
				return entries_[i].query;
		return 0;
	}

	void keep(std::string_view call, Datum query)
	{
		if (!memory_)
			memory_ = AllocSetContextCreate(TopMemoryContext, "vecext_fdw text queries", ALLOCSET_SMALL_SIZES);
		if (count_ == std::size(entries_))
			clear();
		statement_ = GetCurrentStatementStartTimestamp();
		MemoryContext before = MemoryContextSwitchTo(memory_);
		const Entry entry = {bytes_of(bytea_of(call)), datumCopy(query, false, -1)};
		entries_[count_++] = entry;
		MemoryContextSwitchTo(before);
	}

private:
	struct Entry {
		std::string_view call;
		Datum query;
	};

	void clear()
	{
		count_ = 0;
		MemoryContextReset(memory_);
	}

	MemoryContext memory_;
	TimestampTz statement_;
	Entry entries_[8];
	size_t count_;
} recent_collection_queries;

} /* namespace */

/* collection_textquery(query, collection, field, k, b) */
VECEXT_FUNCTION(vecext_collection_textquery)
{
	const Oid relation = PG_GETARG_OID(1);
	const double k = PG_GETARG_FLOAT8(3), b = PG_GETARG_FLOAT8(4);
	pg::raise_if_error(bm25::check_coefficients(k, b));
	require_payload_access(relation);
	const Message values;
	for (const int argument : {2, 0})
		put_listed_value(values, TEXTOID, fcinfo->args[argument], ValueForm::kItself);
	const Message call;
	appendStringInfo(call.text, "%u %u %.17g %.17g ", relation, GetUserId(), k, b);
	call.append(values.bytes());
	if (const Datum known = recent_collection_queries.find(call.bytes()))
		return datumCopy(known, false, -1);
	bm25::TextQuery query = query_of_shards(collection_behind(relation), values.bytes());
	query.k = k;
	query.b = b;
	const Datum result = types::textquery_datum(query);
	recent_collection_queries.keep(call.bytes(), result);
	return result;
}

} /* namespace vecext::foreign */
