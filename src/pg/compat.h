/*
 * compat.h: PostgreSQL's headers for C++, and every difference between the
 * versions that we compile for (15 to 18).
 *
 * All files outside src/core include this one first and no other place looks at
 * PG_VERSION_NUM. C++ standard headers come before PostgreSQL's, whose macros
 * (Min, gettext, ...) would otherwise leak into them.
 */
#pragma once

#include <cstddef>
#include <cstdint>

/* Without NLS, PostgreSQL makes gettext a macro. That would break this header, which libstdc++ includes later. */
#ifdef __GLIBC__
#include <libintl.h>
#endif
/* It also makes vsnprintf a macro, and libc++ calls std::vsnprintf in this header. */
#ifdef _LIBCPP_VERSION
#include <locale>
#endif

extern "C" {
#include "postgres.h"

#include "fmgr.h"
#include "miscadmin.h"
#if PG_VERSION_NUM >= 160000
#include "varatt.h"
#endif
}

#if PG_VERSION_NUM < 150000
#error "vecext needs PostgreSQL 15 or newer"
#endif

/* Before 16, PostgreSQL leaves ELF symbol visibility alone. We build with
 * -fvisibility=hidden and export what PostgreSQL looks up by name. */
#if PG_VERSION_NUM < 160000
#undef PGDLLEXPORT
#define PGDLLEXPORT __attribute__((visibility("default")))
#endif

/* An SQL-callable function: declared, exported and defined with C linkage. */
#define VECEXT_FUNCTION(name)  \
	extern "C" {               \
	PG_FUNCTION_INFO_V1(name); \
	}                          \
	extern "C" PGDLLEXPORT Datum name(PG_FUNCTION_ARGS)

extern "C" {
#include "access/genam.h"
#include "access/htup_details.h"
#include "access/relscan.h"
#include "access/stratnum.h"
#include "access/sysattr.h"
#include "access/xloginsert.h"
#include "access/xlogreader.h"
#include "catalog/pg_class.h"
#include "commands/explain.h"
#if PG_VERSION_NUM >= 180000
#include "commands/explain_format.h"
#include "commands/explain_state.h"
#endif
#include "commands/vacuum.h"
#include "executor/executor.h"
#include "nodes/nodeFuncs.h"
#include "nodes/pathnodes.h"
#include "nodes/tidbitmap.h"
#include "optimizer/paths.h"
#include "parser/parse_relation.h"
#include "storage/bufmgr.h"
#include "storage/lmgr.h"
#if PG_VERSION_NUM >= 170000
#include "storage/read_stream.h"
#endif
#include "tcop/tcopprot.h"
#include "utils/snapmgr.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/guc.h"
#include "utils/rel.h"
}

namespace vecext::pg {

/* Extends a relation by one page and returns its buffer, exclusively locked. */
inline Buffer extend_index(Relation index, ForkNumber fork = MAIN_FORKNUM)
{
#if PG_VERSION_NUM >= 160000
	return ExtendBufferedRel(BMR_REL(index), fork, NULL, EB_LOCK_FIRST);
#else
	const bool need_lock = !RELATION_IS_LOCAL(index);
	if (need_lock)
		LockRelationForExtension(index, ExclusiveLock);
	/* Locked before anyone can see it, and take it for a page left over. */
	Buffer buffer = ReadBufferExtended(index, fork, P_NEW, RBM_ZERO_AND_LOCK, NULL);
	if (need_lock)
		UnlockRelationForExtension(index, ExclusiveLock);
	return buffer;
#endif
}

/* The file of a relation: changes when it is rewritten. */
#if PG_VERSION_NUM >= 160000
inline RelFileNumber relation_file_number(Relation relation)
{
	return relation->rd_locator.relNumber;
}
#else
using RelFileNumber = Oid;
inline RelFileNumber relation_file_number(Relation relation)
{
	return relation->rd_node.relNode;
}
#endif

/* The same across the whole server. */
struct RelationFile {
	Oid tablespace, database, number;
};

inline RelationFile relation_file(Relation relation)
{
#if PG_VERSION_NUM >= 160000
	return {relation->rd_locator.spcOid, relation->rd_locator.dbOid, relation->rd_locator.relNumber};
#else
	return {relation->rd_node.spcNode, relation->rd_node.dbNode, relation->rd_node.relNode};
#endif
}

/* Writes the path of a permanent relation's first file, relative to the data directory. */
inline void path_of_file(const RelationFile &file, char (&path)[MAXPGPATH])
{
	constexpr int kNoBackend = -1;
#if PG_VERSION_NUM >= 180000
	const RelPathStr made = GetRelationPath(file.database, file.tablespace, file.number, kNoBackend, MAIN_FORKNUM);
	strlcpy(path, made.str, sizeof path);
#else
	char *made = GetRelationPath(file.database, file.tablespace, file.number, kNoBackend, MAIN_FORKNUM);
	strlcpy(path, made, sizeof path);
	pfree(made);
#endif
}

/* VACUUM's cost-based delay, which also looks for interrupts. */
inline void vacuum_delay()
{
#if PG_VERSION_NUM >= 180000
	vacuum_delay_point(false);
#else
	vacuum_delay_point();
#endif
}

/* expression_tree_walker() and _mutator(), whose callbacks had no parameters before
 * 16. */
using NodeTest = bool (*)(Node *, void *);
using NodeChange = Node *(*)(Node *, void *);
inline bool walk_expression(Node *node, NodeTest test, void *context)
{
#if PG_VERSION_NUM >= 160000
	return expression_tree_walker(node, test, context);
#else
	return expression_tree_walker(node, reinterpret_cast<bool (*)()>(reinterpret_cast<void (*)()>(test)), context);
#endif
}
inline bool walk_plan_state(PlanState *node, bool (*test)(PlanState *, void *), void *context)
{
#if PG_VERSION_NUM >= 160000
	return planstate_tree_walker(node, test, context);
#else
	return planstate_tree_walker(node, reinterpret_cast<bool (*)()>(reinterpret_cast<void (*)()>(test)), context);
#endif
}
inline bool walk_query(Query *query, NodeTest test, void *context, int flags)
{
#if PG_VERSION_NUM >= 160000
	return query_tree_walker(query, test, context, flags);
#else
	return query_tree_walker(query, reinterpret_cast<bool (*)()>(reinterpret_cast<void (*)()>(test)), context, flags);
#endif
}
inline Node *change_expression(Node *node, NodeChange change, void *context)
{
#if PG_VERSION_NUM >= 160000
	return expression_tree_mutator(node, change, context);
#else
	return expression_tree_mutator(node, reinterpret_cast<Node *(*)()>(reinterpret_cast<void (*)()>(change)), context);
#endif
}

/* Whether a column has no NULL. From 18 on a constraint may wait to be validated. */
inline bool is_column_not_null(TupleDesc row, AttrNumber column)
{
#if PG_VERSION_NUM >= 180000
	return TupleDescCompactAttr(row, column - 1)->attnullability == ATTNULLABLE_VALID;
#else
	return TupleDescAttr(row, column - 1)->attnotnull;
#endif
}

/* heap_getattr() for a column of a table's row. Compiled with the headers of the newest minor
 * releases (15.20 and others of that day) that one calls a function which earlier ones lack,
 * so that they could not load the library. */
inline Datum column_of_row(HeapTuple row, AttrNumber column, TupleDesc columns, bool *is_null)
{
	return column > static_cast<int>(HeapTupleHeaderGetNatts(row->t_data)) ? getmissingattr(columns, column, is_null)
																		   : fastgetattr(row, column, columns, is_null);
}

/* Not by rd_tableam, which is a copy of heap's methods during some updates. */
inline bool is_heap(Relation table)
{
	return table->rd_amhandler == F_HEAP_TABLEAM_HANDLER;
}

/* The columns whose change rules out a heap-only update, less FirstLowInvalidHeapAttributeNumber. */
inline Bitmapset *hot_blocking_columns(Relation table)
{
#if PG_VERSION_NUM >= 160000
	return RelationGetIndexAttrBitmap(table, INDEX_ATTR_BITMAP_HOT_BLOCKING);
#else
	return RelationGetIndexAttrBitmap(table, INDEX_ATTR_BITMAP_ALL);
#endif
}

/* Where the session caches them. Null while it does not. */
inline Bitmapset *&cached_hot_blocking_columns(Relation table)
{
#if PG_VERSION_NUM >= 160000
	return table->rd_hotblockingattr;
#else
	return table->rd_indexattr;
#endif
}

/* The next use computes them again. It cannot fail. */
inline void forget_hot_blocking_columns(Relation table)
{
#if PG_VERSION_NUM >= 160000
	table->rd_attrsvalid = false;
#else
	bms_free(table->rd_indexattr);
	table->rd_indexattr = nullptr;
#endif
}

/* Whether the current user owns a relation. */
inline bool object_ownercheck_relation(Oid relid)
{
#if PG_VERSION_NUM >= 160000
	return object_ownercheck(RelationRelationId, relid, GetUserId());
#else
	return pg_class_ownercheck(relid, GetUserId());
#endif
}

/* The user whose privileges a write needs, such as a view's owner. InvalidOid stands for the current one. */
inline Oid writing_user(ResultRelInfo *result, EState *state)
{
#if PG_VERSION_NUM >= 160000
	return ExecGetResultRelCheckAsUser(result, state);
#else
	const ResultRelInfo *named = result->ri_RangeTableIndex ? result : result->ri_RootResultRelInfo;
	return exec_rt_fetch(named->ri_RangeTableIndex, state)->checkAsUser;
#endif
}

/* Whether this session holds a lock on the relation in that mode or a stronger one. */
inline bool holds_lock(Oid relation, LOCKMODE least)
{
	LOCKTAG tag;
	SET_LOCKTAG_RELATION(tag, MyDatabaseId, relation);
#if PG_VERSION_NUM >= 170000
	return LockHeldByMe(&tag, least, true);
#else
	return least <= MaxLockMode && (LockHeldByMe(&tag, least) || holds_lock(relation, least + 1));
#endif
}

/* For a list in shared memory, whose type differs between versions. */
inline bool is_empty_list(const auto *head)
{
#if PG_VERSION_NUM >= 160000
	return dlist_is_empty(head);
#else
	return SHMQueueEmpty(head);
#endif
}

/* Makes the executor check one more privilege on a table of the query. */
inline void require_privilege([[maybe_unused]] Query *query, RangeTblEntry *table, AclMode privilege)
{
#if PG_VERSION_NUM >= 160000
	getRTEPermissionInfo(query->rteperminfos, table)->requiredPerms |= privilege;
#else
	table->requiredPerms |= privilege;
#endif
}

/* Takes the arguments of ExecutorCheckPerms_hook. It calls visit(Oid) for each table that gets new rows or versions. */
template <class Visit>
void for_each_written_table(Visit visit, [[maybe_unused]] List *tables,
#if PG_VERSION_NUM >= 160000
							List *permissions,
#endif
							bool /*raises*/)
{
	ListCell *cell = nullptr;
#if PG_VERSION_NUM >= 160000
	using Entry = RTEPermissionInfo;
#else
	using Entry = RangeTblEntry;
	List *permissions = tables;
#endif
	foreach (cell, permissions)
		if (const auto *entry = static_cast<const Entry *>(lfirst(cell));
			(entry->requiredPerms & ACL_INSERT) ||
			((entry->requiredPerms & ACL_UPDATE) && entry->updatedCols != nullptr))
			visit(entry->relid);
}

/* For a query whose tables are copied from the range table of `from`: they need the same privileges. */
inline void share_privileges([[maybe_unused]] const Query *from, [[maybe_unused]] Query *to)
{
#if PG_VERSION_NUM >= 160000
	to->rteperminfos = list_copy(from->rteperminfos);
#endif
}

/* Logs images of consecutive new pages of a relation in one record, at most 32. */
inline void log_new_pages(Relation relation, int count, BlockNumber *blocks, char **pages)
{
#if PG_VERSION_NUM >= 160000
	log_newpages(&relation->rd_locator, MAIN_FORKNUM, count, blocks, pages, true);
#else
	log_newpages(&relation->rd_node, MAIN_FORKNUM, count, blocks, pages, true);
#endif
}

/* Pins `buffer` if `block` is still in it. */
inline bool read_recent_buffer(Relation relation, BlockNumber block, Buffer buffer)
{
#if PG_VERSION_NUM >= 160000
	return ReadRecentBuffer(relation->rd_locator, MAIN_FORKNUM, block, buffer);
#else
	return ReadRecentBuffer(relation->rd_node, MAIN_FORKNUM, block, buffer);
#endif
}

/* A ring for reading. Before 16 it always has 32 buffers, so a page may be read again from the kernel's cache. */
inline BufferAccessStrategy make_read_ring([[maybe_unused]] int buffers)
{
#if PG_VERSION_NUM >= 160000
	return GetAccessStrategyWithSize(BAS_BULKREAD, buffers * (BLCKSZ / 1024));
#else
	return GetAccessStrategy(BAS_BULKREAD);
#endif
}

/* Reads blocks into buffers by a read stream. False, and nothing is read, if there are no streams or if they
 * would read one block at a time, as they do by default in 17. */
inline bool read_by_stream([[maybe_unused]] Relation relation, [[maybe_unused]] const BlockNumber *blocks,
						   [[maybe_unused]] size_t count, [[maybe_unused]] BufferAccessStrategy ring)
{
#if PG_VERSION_NUM >= 170000
	if (effective_io_concurrency < 2)
		return false;
	struct Unread {
		const BlockNumber *next, *end;
	} unread = {blocks, blocks + count};
	const auto next_block = [](ReadStream *, void *state, void *) {
		auto *rest = static_cast<Unread *>(state);
		return rest->next == rest->end ? InvalidBlockNumber : *rest->next++;
	};
	ReadStream *stream =
		read_stream_begin_relation(READ_STREAM_FULL, ring, relation, MAIN_FORKNUM, next_block, &unread, 0);
	for (Buffer buffer; BufferIsValid(buffer = read_stream_next_buffer(stream, nullptr));)
		ReleaseBuffer(buffer);
	read_stream_end(stream);
	return true;
#else
	return false;
#endif
}

/* Tells the planner to take a path only if there is no other. Before 18 only its
 * cost can say so. */
inline void disable_index_path([[maybe_unused]] IndexPath *path)
{
#if PG_VERSION_NUM >= 180000
	path->path.disabled_nodes = 2;
#endif
}

/* Whether the functions of an index find only the names of pg_catalog while it is built. */
inline constexpr bool kBuildsRestrictPath = PG_VERSION_NUM >= 170000;

/* Whether `member` has the privileges of `role`, or can get them. Before 16, CREATEROLE can join any ordinary role. */
inline bool can_act_as(Oid member, Oid role)
{
#if PG_VERSION_NUM >= 160000
	return has_privs_of_role(member, role) || member_can_set_role(member, role) || is_admin_of_role(member, role);
#else
	return is_member_of_role(member, role) || (has_createrole_privilege(member) && !superuser_arg(role));
#endif
}

inline IndexScanDesc begin_index_scan(Relation heap, Relation index, Snapshot snapshot, int nkeys, int norderbys)
{
#if PG_VERSION_NUM >= 180000
	return index_beginscan(heap, index, snapshot, nullptr, nkeys, norderbys);
#else
	return index_beginscan(heap, index, snapshot, nkeys, norderbys);
#endif
}

/* Counts a search for EXPLAIN. */
inline void count_index_search([[maybe_unused]] IndexScanDesc scan)
{
#if PG_VERSION_NUM >= 180000
	if (scan->instrument)
		scan->instrument->nsearches++;
#endif
}

/* Calls f(block, offsets, count, recheck) for each page of a bitmap, in the order of
 * blocks; count is -1 when the bitmap does not know which rows of the page, recheck
 * says that the index is not sure of those it names. */
template <class F> void for_each_bitmap_page(TIDBitmap *bitmap, F f)
{
#if PG_VERSION_NUM >= 180000
	TBMPrivateIterator *iterator = tbm_begin_private_iterate(bitmap);
	TBMIterateResult page;
	OffsetNumber offsets[TBM_MAX_TUPLES_PER_PAGE];
	while (tbm_private_iterate(iterator, &page))
		f(page.blockno, offsets, page.lossy ? -1 : tbm_extract_page_tuple(&page, offsets, TBM_MAX_TUPLES_PER_PAGE),
		  page.recheck);
	tbm_end_private_iterate(iterator);
#else
	TBMIterator *iterator = tbm_begin_iterate(bitmap);
	while (const TBMIterateResult *page = tbm_iterate(iterator))
		f(page->blockno, page->offsets, page->ntuples, page->recheck);
	tbm_end_iterate(iterator);
#endif
}

/* Calls f(expression) for the members of an equivalence class that belong to
 * `rel` alone, until it returns true. */
template <class F> bool find_class_member(const EquivalenceClass *members, const RelOptInfo *rel, F f)
{
#if PG_VERSION_NUM >= 180000
	EquivalenceMemberIterator iterator;
	setup_eclass_member_iterator(&iterator, const_cast<EquivalenceClass *>(members), rel->relids);
	while (const EquivalenceMember *member = eclass_member_iterator_next(&iterator))
		if (bms_equal(member->em_relids, rel->relids) && f(member->em_expr))
			return true;
#else
	ListCell *cell;
	foreach (cell, members->ec_members) {
		const auto *member = static_cast<const EquivalenceMember *>(lfirst(cell));
		if (bms_equal(member->em_relids, rel->relids) && f(member->em_expr))
			return true;
	}
#endif
	return false;
}

/* Whether VACUUM may take rows away, and call pages all-visible, that a snapshot in use
 * sees otherwise. */
inline bool snapshots_expire()
{
#if PG_VERSION_NUM >= 170000
	return false;
#else
	return OldSnapshotThresholdActive();
#endif
}

/* Raises "snapshot too old" if the snapshot has expired and a locked page has changed since. */
inline void check_page_age(Relation relation, Page page, Snapshot snapshot)
{
#if PG_VERSION_NUM < 170000
	TestForOldSnapshot(snapshot, relation, page);
#endif
}

/* Whether a pathkey sorts upwards. */
inline bool sorts_ascending(const PathKey *key)
{
#if PG_VERSION_NUM >= 180000
	return key->pk_cmptype == COMPARE_LT;
#else
	return key->pk_strategy == BTLessStrategyNumber;
#endif
}

inline void set_sort_operator(SortGroupClause *order, Oid sort_operator, [[maybe_unused]] bool descends)
{
	order->sortop = sort_operator;
#if PG_VERSION_NUM >= 180000
	order->reverse_sort = descends;
#endif
}

/* GROUP BY, without the keys that the planner has found redundant. */
inline List *group_clauses(const PlannerInfo *root)
{
#if PG_VERSION_NUM >= 160000
	return root->processed_groupClause;
#else
	return root->parse->groupClause;
#endif
}

/* Whether DISTINCT can use an incremental sort. */
inline constexpr bool kSortsDistinctInSteps = PG_VERSION_NUM >= 160000;

/* A value that ends the window when `function` passes it, or null. Before 17 it may be that of another function. */
inline Node *bound_of_window([[maybe_unused]] const WindowClause *window, [[maybe_unused]] const WindowFunc *function)
{
#if PG_VERSION_NUM >= 170000
	const List *tests = function->runCondition;
	return tests != NIL ? reinterpret_cast<Node *>(linitial_node(WindowFuncRunCondition, tests)->arg) : nullptr;
#else
	if (window->runCondition == NIL || !IsA(linitial(window->runCondition), OpExpr))
		return nullptr;
	const List *sides = linitial_node(OpExpr, window->runCondition)->args;
	return static_cast<Node *>(IsA(linitial(sides), WindowFunc) ? lsecond(sides) : linitial(sides));
#endif
}

/* What EXPLAIN does with a query if no hook is set. */
inline void explain_query(Query *query, int options, IntoClause *into, ExplainState *es, const char *text,
						  ParamListInfo parameters, QueryEnvironment *environment)
{
#if PG_VERSION_NUM >= 170000
	standard_ExplainOneQuery(query, options, into, es, text, parameters, environment);
#else
	const BufferUsage before = pgBufferUsage;
	instr_time start, duration;
	INSTR_TIME_SET_CURRENT(start);
	PlannedStmt *plan = pg_plan_query(query, text, options, parameters);
	INSTR_TIME_SET_CURRENT(duration);
	INSTR_TIME_SUBTRACT(duration, start);
	BufferUsage used = {};
	BufferUsageAccumDiff(&used, &pgBufferUsage, &before);
	ExplainOnePlan(plan, into, es, text, parameters, environment, &duration, es->buffers ? &used : nullptr);
#endif
}

/* The file of a block that a WAL record names. */
inline RelationFile file_of_block(const DecodedBkpBlock &block)
{
#if PG_VERSION_NUM >= 160000
	return {block.rlocator.spcOid, block.rlocator.dbOid, block.rlocator.relNumber};
#else
	return {block.rnode.spcNode, block.rnode.dbNode, block.rnode.relNode};
#endif
}

} /* namespace vecext::pg */
