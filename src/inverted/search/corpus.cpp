/*
 * corpus.cpp: see corpus.h.
 */
#include <algorithm>
#include <utility>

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
#include "inverted/pages/pending.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/search/cost.h"
#include "inverted/search/retry.h"
#include "inverted/search/synonyms.h"
#include "inverted/search/visible_words.h"
#include "pg/direct_read.h"
#include "pg/remote_rows.h"

namespace vecext::inverted {

namespace {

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

void close_corpus_part(const CorpusPart &part)
{
	index_close(part.index, NoLock);
	table_close(part.heap, NoLock);
}

bool has_same_tokens(Relation parent, Relation child)
{
	return fits_query(child, {.terms = {}, .parameters = text_parameters(parent), .weights = field_weights(parent)});
}

/* PostgreSQL adopts a partition's index whatever the options of its operator class are. */
void check_same_tokens(Relation parent, Relation child)
{
	if (!has_same_tokens(parent, child))
		ereport(ERROR, (errcode(ERRCODE_INVALID_OBJECT_DEFINITION),
						errmsg("index \"%s\" has other parameters than its parent \"%s\"",
							   RelationGetRelationName(child), RelationGetRelationName(parent)),
						errhint("Drop the parent index and create it again.")));
}

/* By the rules for attaching a partition's index. */
bool has_same_definition(const CorpusPart &parent, const CorpusPart &child)
{
	AttrMap *columns = make_attrmap(RelationGetNumberOfAttributes(parent.heap));
	for (int i = 0; i < columns->maplen; i++)
		columns->attnums[i] =
			get_attnum(RelationGetRelid(child.heap), NameStr(TupleDescAttr(RelationGetDescr(parent.heap), i)->attname));
	return CompareIndexInfo(BuildIndexInfo(child.index), BuildIndexInfo(parent.index), child.index->rd_indcollation,
							parent.index->rd_indcollation, child.index->rd_opfamily, parent.index->rd_opfamily,
							columns);
}

void notice_left_out(Relation index, Oid child)
{
	static Oid noticed = InvalidOid;
	if (std::exchange(noticed, RelationGetRelid(index)) == RelationGetRelid(index))
		return;
	const bool is_foreign = get_rel_relkind(child) == RELKIND_FOREIGN_TABLE;
	ereport(NOTICE,
			(errmsg("the statistics of index \"%s\" leave out the child table \"%s\"", RelationGetRelationName(index),
					get_rel_name(child)),
			 is_foreign ? errhint("The aggregates textquery_corpus and sparsevec_corpus_idf count foreign rows too.")
						: errhint("Create an index with the same definition on each child table.")));
}

/* No catalog links the indexes of an inheritance tree. Null if the child has none like its parent's. */
Relation open_child_index(const CorpusPart &parent, Relation child, CorpusKind kind)
{
	ListCell *cell;
	foreach (cell, RelationGetIndexList(child)) {
		Relation index = index_open(lfirst_oid(cell), AccessShareLock);
		if (index->rd_index->indisvalid && has_same_definition(parent, {child, index}) &&
			(kind != CorpusKind::kTexts || has_same_tokens(parent.index, index))) {
			check_countable(index, kind);
			return index;
		}
		index_close(index, NoLock);
	}
	notice_left_out(parent.index, RelationGetRelid(child));
	return nullptr;
}

/* Like a query, it skips the temporary tables of other sessions. */
void list_with_children(const CorpusPart &parent, CorpusKind kind, ArenaVector<CorpusPart> &leaves)
{
	leaves.push_back(parent);
	if (!parent.heap->rd_rel->relhassubclass)
		return;
	ListCell *cell;
	foreach (cell, list_delete_first(find_all_inheritors(RelationGetRelid(parent.heap), AccessShareLock, nullptr))) {
		CHECK_FOR_INTERRUPTS();
		Relation child = table_open(lfirst_oid(cell), NoLock);
		if (Relation index = RELATION_IS_OTHER_TEMP(child) ? nullptr : open_child_index(parent, child, kind))
			leaves.push_back({child, index});
		else
			table_close(child, NoLock);
	}
}

/* Appends all parts that store rows, from this one down. Only these stay open. */
void list_leaves(const CorpusPart &part, CorpusKind kind, ArenaVector<CorpusPart> &leaves)
{
	check_stack_depth();
	if (part.index->rd_rel->relkind != RELKIND_PARTITIONED_INDEX)
		return list_with_children(part, kind, leaves);
	/* Locks the partitions, so that the indexes listed next stay. */
	ListCell *cell;
	foreach (cell, find_inheritance_children(RelationGetRelid(part.heap), AccessShareLock))
		if (get_rel_relkind(lfirst_oid(cell)) == RELKIND_FOREIGN_TABLE)
			notice_left_out(part.index, lfirst_oid(cell));
	foreach (cell, find_inheritance_children(RelationGetRelid(part.index), NoLock)) {
		const CorpusPart child = open_corpus_part(lfirst_oid(cell), kind);
		if (kind == CorpusKind::kTexts)
			check_same_tokens(part.index, child.index);
		list_leaves(child, kind, leaves);
	}
	close_corpus_part(part);
}

/* Calls use(leaves), and closes the part. */
template <class Use> void with_leaves(const CorpusPart &part, CorpusKind kind, Use use)
{
	ArenaVector<CorpusPart> leaves;
	leaves.init(pg::context_arena(CurrentMemoryContext), 1);
	list_leaves(part, kind, leaves);
	use(std::span<const CorpusPart>(leaves.begin(), leaves.size()));
	std::ranges::for_each(leaves, close_corpus_part);
}

/* PostgreSQL cannot alter the options of a partitioned index, so its partitions decide. */
Sharing sharing_of(Relation index, CorpusKind kind)
{
	Sharing least = option_sharing(index);
	if (index->rd_rel->relkind == RELKIND_PARTITIONED_INDEX)
		with_leaves(open_corpus_part(RelationGetRelid(index), kind), kind, [&](std::span<const CorpusPart> leaves) {
			least = leaves.empty() ? least : Sharing::kPublic;
			for (const CorpusPart &leaf : leaves)
				least = std::min(least, option_sharing(leaf.index));
		});
	return least;
}

/* For the same reason, the first partition that names a table wins over its parent. Null if there is none. */
const char *synonyms_of(Relation index)
{
	const char *name = nullptr;
	if (index->rd_rel->relkind == RELKIND_PARTITIONED_INDEX)
		with_leaves(open_corpus_part(RelationGetRelid(index), CorpusKind::kTexts), CorpusKind::kTexts,
					[&](std::span<const CorpusPart> leaves) {
						for (const CorpusPart &leaf : leaves)
							name = name != nullptr ? name : option_synonyms(leaf.index);
					});
	return name != nullptr ? name : option_synonyms(index);
}

bool hides_rows(const CorpusPart &part)
{
	return check_enable_rls(RelationGetRelid(part.heap), InvalidOid, true) == RLS_ENABLED;
}

/* Privileges on a table cover its partitions and children. */
CorpusPart open_permitted(Oid index, CorpusKind kind)
{
	const CorpusPart part = open_corpus_part(index, kind);
	if (!may_select_indexed(part) && sharing_of(part.index, kind) != Sharing::kPublic)
		aclcheck_error(ACLCHECK_NO_PRIV, OBJECT_TABLE, RelationGetRelationName(part.heap));
	if (hides_rows(part) && sharing_of(part.index, kind) == Sharing::kOff)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("index \"%s\" counts rows that row-level security may hide",
							   RelationGetRelationName(part.index)),
						errhint("Use the aggregate %s, or have the owner set the index's option share_statistics.",
								kind == CorpusKind::kTexts ? "textquery_corpus" : "sparsevec_corpus_idf")));
	return part;
}

void refuse_shards(const CorpusPart &part, const char *hint)
{
	if (pg::is_sharded_by_citus(RelationGetRelid(part.heap)))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("index \"%s\" does not have the rows of table \"%s\"",
							   RelationGetRelationName(part.index), RelationGetRelationName(part.heap)),
						errdetail("Citus keeps them in shards."), errhint("%s", hint)));
}

/* A restart counts some words twice, which only favours them a little. */
Status find_index_words(Relation index, const MetaPage &meta, const postings::WordFilter &filter,
						postings::WordSet *found)
{
	PendingReader pending(index, meta);
	for (PendingRow row = {}; pending.next(&row);)
		while (!row.words.empty() && !row.entry.is_removed())
			filter.collect(postings::take_spelling(&row.words), found);
	Status status = pending.status();
	SegmentReader reader(index, meta);
	for (const Segment &segment : meta.segments.all())
		if (status.is_ok())
			status = postings::find_words(pg::context_arena(CurrentMemoryContext), reader, segment, filter, found);
	return status;
}

void find_all_words(const CorpusPart &part, const postings::WordFilter &filter, postings::WordSet *found)
{
	static Oid noticed = InvalidOid;
	const Oid index = RelationGetRelid(part.index);
	with_leaves(part, CorpusKind::kTexts, [&](std::span<const CorpusPart> leaves) {
		for (const CorpusPart &leaf : leaves) {
			MetaPage meta = read_meta(leaf.index);
			if (!meta.has_vocabulary() && std::exchange(noticed, index) != index)
				ereport(NOTICE,
						(errmsg("index \"%s\" is too old to know its words", RelationGetRelationName(leaf.index)),
						 errdetail("It corrects no typos, and it reads all rows for a prefix."),
						 errhint("REINDEX it.")));
			const auto read = [&] { return find_index_words(leaf.index, meta, filter, found); };
			retry_after_merges(leaf.index, meta, read(), read);
		}
	});
}

} /* namespace */

void add_corpus_frequencies(Oid index, CorpusKind kind, Snapshot snapshot, TermCensus *counts)
{
	const CorpusPart part = open_permitted(index, kind);
	refuse_shards(part, kind == CorpusKind::kTexts ? "Use the aggregate textquery_corpus."
												   : "Use the aggregate sparsevec_corpus_idf.");
	if (may_select_indexed(part))
		pg::report_direct_read(part.heap, columns_read_by(part.index));
	with_leaves(part, kind, [&](std::span<const CorpusPart> leaves) {
		for (const CorpusPart &leaf : leaves)
			PredicateLockRelation(leaf.index, snapshot);
		add_frequencies(leaves, snapshot, counts);
	});
}

CorpusDescription describe_corpus(Oid index)
{
	const CorpusPart part = open_permitted(index, CorpusKind::kTexts);
	const CorpusDescription description = {text_parameters(part.index), field_weights(part.index),
										   synonyms_of(part.index) != nullptr, hides_rows(part),
										   pg::is_sharded_by_citus(RelationGetRelid(part.heap))};
	close_corpus_part(part);
	return description;
}

void add_corpus_synonyms(Oid index, bm25::WebQuery &query)
{
	const CorpusPart part = open_permitted(index, CorpusKind::kTexts);
	if (const char *name = synonyms_of(part.index))
		read_synonyms(part.index, name, query);
	close_corpus_part(part);
}

void find_corpus_words(Oid index, const postings::WordFilter &filter, postings::WordSet *found)
{
	const CorpusPart part = open_permitted(index, CorpusKind::kTexts);
	refuse_shards(part, "Search without typos and prefixes, and rank with the aggregate textquery_corpus.");
	if (!hides_rows(part))
		return find_all_words(part, filter, found);
	if (may_select_indexed(part)) {
		postings::WordSet all(pg::context_arena(CurrentMemoryContext));
		postings::WordFilter with_inflections = filter;
		with_inflections.keeps_inflections = filter.accept_inflected != nullptr;
		find_all_words(open_corpus_part(index, CorpusKind::kTexts), with_inflections, &all);
		add_visible_words(part, filter, all, found);
	}
	close_corpus_part(part);
}

} /* namespace vecext::inverted */
