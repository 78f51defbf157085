/*
 * corpus.cpp: see corpus.h.
 */
#include "inverted/search/corpus.h"

extern "C" {
#include "access/amapi.h"
#include "access/sysattr.h"
#include "access/table.h"
#include "access/xlog.h"
#include "catalog/index.h"
#include "catalog/pg_inherits.h"
#include "optimizer/optimizer.h"
#include "storage/predicate.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"
}

#include "inverted/pages/options.h"
#include "inverted/search/cost.h"

namespace vecext::inverted {

namespace {

struct CorpusPart {
	Relation heap, index;
};

[[noreturn]] void raise_not_inverted(Oid relation)
{
	const char *name = get_rel_name(relation);
	if (name == nullptr)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_TABLE), errmsg("there is no relation with OID %u", relation),
						errhint("REINDEX CONCURRENTLY changes the OID of an index. Name the index again.")));
	ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE), errmsg("\"%s\" is not an inverted index", name)));
}

void check_countable(Relation index, CorpusKind kind)
{
	if (index->rd_indam->amcostestimate != inverted_cost_estimate)
		raise_not_inverted(RelationGetRelid(index));
	const ValueKind held = opclass_traits(index).kind;
	if (kind == CorpusKind::kTexts ? !is_text(held) : held != ValueKind::kSparse)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("\"%s\" is not an index of %s", RelationGetRelationName(index),
							   kind == CorpusKind::kTexts ? "texts" : "sparse vectors")));
	if (RELATION_IS_OTHER_TEMP(index))
		ereport(ERROR,
				(errcode(ERRCODE_FEATURE_NOT_SUPPORTED), errmsg("cannot access temporary indexes of other sessions")));
	if (!RelationIsPermanent(index) && RecoveryInProgress())
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot access unlogged index \"%s\" during recovery", RelationGetRelationName(index))));
	/* REINDEX CONCURRENTLY marks the old index invalid while statements still name it. It keeps
	 * that index up to date until they have released the table. */
	const bool is_partitioned = index->rd_rel->relkind == RELKIND_PARTITIONED_INDEX;
	if (!(is_partitioned ? index->rd_index->indisvalid : index->rd_index->indisready))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("index \"%s\" is not valid", RelationGetRelationName(index))));
}

/* The table is locked first, as everywhere. */
CorpusPart open_corpus_part(Oid index, CorpusKind kind)
{
	const Oid table = IndexGetRelation(index, true);
	if (!OidIsValid(table))
		raise_not_inverted(index);
	const CorpusPart part = {table_open(table, AccessShareLock), index_open(index, AccessShareLock)};
	check_countable(part.index, kind);
	return part;
}

/* Offset by FirstLowInvalidHeapAttributeNumber. */
Bitmapset *columns_read_by(Relation index)
{
	Bitmapset *columns = nullptr;
	if (const AttrNumber column = index->rd_index->indkey.values[0]; column != 0)
		columns = bms_make_singleton(column - FirstLowInvalidHeapAttributeNumber);
	pull_varattnos(reinterpret_cast<Node *>(RelationGetIndexExpressions(index)), 1, &columns);
	pull_varattnos(reinterpret_cast<Node *>(RelationGetIndexPredicate(index)), 1, &columns);
	return columns;
}

bool may_select_indexed(const CorpusPart &part)
{
	const Oid table = RelationGetRelid(part.heap);
	if (pg_class_aclcheck(table, GetUserId(), ACL_SELECT) == ACLCHECK_OK)
		return true;
	const Bitmapset *columns = columns_read_by(part.index);
	for (int i = bms_next_member(columns, -1); i >= 0; i = bms_next_member(columns, i)) {
		const auto column = static_cast<AttrNumber>(i + FirstLowInvalidHeapAttributeNumber);
		const AclResult result = column == InvalidAttrNumber
									 ? pg_attribute_aclcheck_all(table, GetUserId(), ACL_SELECT, ACLMASK_ALL)
									 : pg_attribute_aclcheck(table, column, GetUserId(), ACL_SELECT);
		if (result != ACLCHECK_OK)
			return false;
	}
	return columns != nullptr;
}

void check_may_count(const CorpusPart &part, CorpusKind kind)
{
	if (!may_select_indexed(part))
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_TABLE, RelationGetRelationName(part.heap));
	if (check_enable_rls(RelationGetRelid(part.heap), InvalidOid, true) == RLS_ENABLED)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("index \"%s\" counts rows that row-level security may hide",
							   RelationGetRelationName(part.index)),
						errhint("Use the aggregate %s instead.",
								kind == CorpusKind::kTexts ? "textquery_corpus" : "sparsevec_corpus_idf")));
}

void close_corpus_part(const CorpusPart &part)
{
	index_close(part.index, NoLock);
	table_close(part.heap, NoLock);
}

/* PostgreSQL adopts a partition's index whatever the options of its operator class are. */
void check_same_tokens(Relation parent, Relation child)
{
	if (types::token_options(text_parameters(parent)) != types::token_options(text_parameters(child)))
		ereport(ERROR, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
						errmsg("index \"%s\" has other parameters than its parent \"%s\"",
							   RelationGetRelationName(child), RelationGetRelationName(parent)),
						errhint("Drop the parent index and create it again.")));
}

/* Privileges on a partitioned table cover its partitions. */
void count_and_close(const CorpusPart &part, CorpusKind kind, Snapshot snapshot, TermCensus *counts)
{
	check_stack_depth();
	if (part.index->rd_rel->relkind == RELKIND_PARTITIONED_INDEX) {
		/* Locks the partitions, so that the indexes listed next stay. */
		find_inheritance_children(RelationGetRelid(part.heap), AccessShareLock);
		ListCell *cell;
		foreach (cell, find_inheritance_children(RelationGetRelid(part.index), NoLock)) {
			const CorpusPart child = open_corpus_part(lfirst_oid(cell), kind);
			if (kind == CorpusKind::kTexts)
				check_same_tokens(part.index, child.index);
			count_and_close(child, kind, snapshot, counts);
		}
	} else {
		PredicateLockRelation(part.index, snapshot);
		add_frequencies(part.heap, part.index, snapshot, counts);
	}
	close_corpus_part(part);
}

} /* namespace */

void add_corpus_frequencies(Oid index, CorpusKind kind, Snapshot snapshot, TermCensus *counts)
{
	const CorpusPart part = open_corpus_part(index, kind);
	check_may_count(part, kind);
	count_and_close(part, kind, snapshot, counts);
}

std::string_view corpus_parameters(Oid index)
{
	const CorpusPart part = open_corpus_part(index, CorpusKind::kTexts);
	check_may_count(part, CorpusKind::kTexts);
	const std::string_view parameters = text_parameters(part.index);
	close_corpus_part(part);
	return parameters;
}

} /* namespace vecext::inverted */
