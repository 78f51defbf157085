/*
 * text_indexes.cpp: see text_indexes.h.
 */
#include "versions/text_indexes.h"

#include "inverted/access_method.h"
#include "inverted/pages/options.h"
#include "payload/library_keys.h"
#include "types/text_notices.h"

extern "C" {
#include "access/genam.h"
#include "access/relation.h"
#include "access/table.h"
#include "access/xlog.h"
#include "catalog/pg_am_d.h"
#include "commands/defrem.h"
#include "funcapi.h"
#include "utils/builtins.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
}

namespace vecext::versions {

namespace {

/* `current` is 0 for a library that the index does not use. */
struct IndexVersions {
	payload::LibraryVersions recorded = {}, current = {};

	void add_tokenizer(const filter::TextOptions &tokens)
	{
		for (size_t i = 0; i < current.size(); i++)
			if (filter::uses_library(tokens, filter::kTextLibraries[i]))
				current[i] = types::text_library_version(filter::kTextLibraries[i]);
	}
};

bool has_readable_pages(Relation index)
{
	return index->rd_rel->relkind == RELKIND_INDEX && index->rd_index->indisvalid && !RELATION_IS_OTHER_TEMP(index) &&
		   (RelationIsPermanent(index) || !RecoveryInProgress());
}

IndexVersions versions_of(Relation index)
{
	IndexVersions versions;
	if (!has_readable_pages(index))
		return versions;
	if (index->rd_indam->ambuild == inverted::inverted_build &&
		inverted::is_text(inverted::opclass_traits(index).kind)) {
		versions.add_tokenizer(types::described_token_options(inverted::text_parameters(index)));
		versions.recorded = inverted::read_text_libraries(index);
		return versions;
	}
	for (AttrNumber column = 1; column <= IndexRelationGetNumberOfKeyAttributes(index); column++)
		if (const filter::TextOptions *tokens = payload::text_options_of(index, column))
			versions.add_tokenizer(*tokens);
	if (versions.current != payload::LibraryVersions{})
		versions.recorded = payload::read_library_keys(index, versions.current);
	return versions;
}

void warn_if_changed(Relation index)
{
	const IndexVersions versions = versions_of(index);
	for (const filter::TextLibrary library : filter::kTextLibraries) {
		const uint32 recorded = versions.recorded[static_cast<size_t>(library)],
					 current = versions.current[static_cast<size_t>(library)];
		if (recorded == 0 || recorded == current)
			continue;
		const char *name = RelationGetRelationName(index);
		if (library == filter::TextLibrary::kSnowball && !filter::has_stemmers()) {
			ereport(WARNING, errmsg("index \"%s\" needs libstemmer, which this build of vecext lacks", name),
					errdetail("Statements that search or change the index fail."));
			continue;
		}
		ereport(WARNING,
				errmsg("index \"%s\" was built with %s %s, but this server has %s", name, filter::library_name(library),
					   filter::version_name(library, recorded).data(), filter::version_name(library, current).data()),
				errdetail("Searches can miss words whose tokens have changed."),
				errhint("Run REINDEX INDEX CONCURRENTLY %s.",
						quote_qualified_identifier(get_namespace_name(RelationGetNamespace(index)), name)));
	}
}

bool is_new_to_session(Oid index)
{
	static HTAB *seen = nullptr;
	if (seen == nullptr) {
		HASHCTL sizes = {};
		sizes.keysize = sizes.entrysize = sizeof index;
		seen = hash_create("checked text indexes", 16, &sizes, HASH_ELEM | HASH_BLOBS);
	}
	bool was_seen = false;
	hash_search(seen, &index, HASH_ENTER, &was_seen);
	return !was_seen;
}

List *gin_and_inverted_indexes()
{
	const Oid inverted = get_index_am_oid(inverted::kMethod.name, false);
	List *indexes = NIL;
	Relation classes = table_open(RelationRelationId, AccessShareLock);
	SysScanDesc scan = systable_beginscan(classes, InvalidOid, false, nullptr, 0, nullptr);
	while (HeapTuple row = systable_getnext(scan))
		if (const auto *form = reinterpret_cast<Form_pg_class>(GETSTRUCT(row));
			form->relam == GIN_AM_OID || form->relam == inverted)
			indexes = lappend_oid(indexes, form->oid);
	systable_endscan(scan);
	table_close(classes, AccessShareLock);
	return indexes;
}

void add_version_rows(Oid index, const IndexVersions &versions, const ReturnSetInfo &result)
{
	for (const filter::TextLibrary library : filter::kTextLibraries) {
		const uint32 recorded = versions.recorded[static_cast<size_t>(library)],
					 current = versions.current[static_cast<size_t>(library)];
		if (current == 0)
			continue;
		Datum values[] = {ObjectIdGetDatum(index), CStringGetTextDatum(filter::library_name(library)),
						  CStringGetTextDatum(filter::version_name(library, recorded).data()),
						  CStringGetTextDatum(filter::version_name(library, current).data())};
		bool nulls[] = {false, false, recorded == 0, false};
		tuplestore_putvalues(result.setResult, result.setDesc, values, nulls);
	}
}

} /* namespace */

void warn_of_changed_libraries(const RelOptInfo *rel)
{
	ListCell *cell = nullptr;
	foreach (cell, rel->indexlist) {
		const auto *info = lfirst_node(IndexOptInfo, cell);
		if (info->relam == BTREE_AM_OID || info->hypothetical || !is_new_to_session(info->indexoid))
			continue;
		Relation index = index_open(info->indexoid, NoLock);
		warn_if_changed(index);
		index_close(index, NoLock);
	}
}

/* It locks one index at a time, because all of them may not fit the lock table. */
VECEXT_FUNCTION(text_index_versions)
{
	InitMaterializedSRF(fcinfo, 0);
	ListCell *cell = nullptr;
	foreach (cell, gin_and_inverted_indexes()) {
		CHECK_FOR_INTERRUPTS();
		if (Relation index = try_relation_open(lfirst_oid(cell), AccessShareLock)) {
			add_version_rows(lfirst_oid(cell), versions_of(index),
							 *reinterpret_cast<ReturnSetInfo *>(fcinfo->resultinfo));
			relation_close(index, AccessShareLock);
		}
	}
	return 0;
}

} /* namespace vecext::versions */
