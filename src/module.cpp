/*
 * module.cpp: what happens when PostgreSQL loads the library.
 *
 * Each part defines its own settings. All hooks are set here, and each shows the order of its calls.
 */
#include <utility>

#include "pg/compat.h"

extern "C" {
#include "catalog/objectaccess.h"
#include "optimizer/plancat.h"
#include "optimizer/planner.h"
#include "storage/ipc.h"
#include "utils/guc.h"
#include "utils/selfuncs.h"
}

#include "guards/disk_room.h"
#include "guards/name_clashes.h"
#include "foreign/exchanged_tables.h"
#include "foreign/local_reads.h"
#include "foreign/modify.h"
#include "foreign/options.h"
#include "foreign/own_tables.h"
#include "foreign/transaction.h"
#include "foreign/paths.h"
#include "foreign/view_locks.h"
#include "hnsw/access_method.h"
#include "hnsw/admin/recall_job.h"
#include "hnsw/column_guard.h"
#include "hnsw/copy/use.h"
#include "hnsw/gpu_helper.h"
#include "hnsw/pages/options.h"
#include "hnsw/pages/pgvector_settings.h"
#include "hnsw/recall/schedule.h"
#include "inverted/access_method.h"
#include "inverted/pages/language.h"
#include "inverted/pages/options.h"
#include "pages/index_references.h"
#include "pages/merge_job.h"
#include "pages/merge_room.h"
#include "pages/placement.h"
#include "payload/payload_outdated.h"
#include "payload/read/listing.h"
#include "payload/same_entries.h"
#include "pg/application_path.h"
#include "pg/pauses.h"
#include "pg/settings.h"
#include "pg/statement_memory.h"
#include "pg/storage/hot_updates.h"
#include "pg/storage/huge_buffers.h"
#include "search/plan/cutoff.h"
#include "search/plan/late_rows.h"
#include "search/plan/list_lookups.h"
#include "search/plan/named_queries.h"
#include "search/plan/no_sort.h"
#include "search/plan/one_row_joins.h"
#include "search/plan/range_estimate.h"
#include "search/plan/range_switch_path.h"
#include "search/plan/search_functions.h"
#include "search/plan/unfit_indexes.h"
#include "search/plan/unread_distance.h"
#include "search/plan/vector_path.h"
#include "search/run/lazy_merge.h"
#include "search/run/vector_scan.h"
#include "versions/text_indexes.h"
#include "workers/launcher.h"
#include "workers/shared_state.h"

namespace vecext {

namespace {

/* The hooks of libraries that were loaded earlier. Each may be null. */
struct {
	needs_fmgr_hook_type needs_calls;
	fmgr_hook_type call;
	planner_hook_type planner;
	get_relation_info_hook_type relation_info;
	get_relation_stats_hook_type relation_stats;
	set_rel_pathlist_hook_type rel_pathlist;
	set_join_pathlist_hook_type join_pathlist;
	create_upper_paths_hook_type upper_paths;
	ExplainOneQuery_hook_type explain;
	ExecutorCheckPerms_hook_type permissions;
	ExecutorStart_hook_type executor_start;
	ExecutorRun_hook_type executor_run;
	ExecutorEnd_hook_type executor_end;
	object_access_hook_type object_access;
	emit_log_hook_type log;
	shmem_request_hook_type shmem_request;
	shmem_startup_hook_type shmem_startup;
} earlier_hooks;

bool on_needs_calls(Oid function)
{
	return (earlier_hooks.needs_calls && earlier_hooks.needs_calls(function)) || pg::needs_application_path(function);
}

/* If the earlier hook fails at the start, no end follows. If it fails at the end, that must be noted already. */
void on_call(FmgrHookEventType event, FmgrInfo *function, Datum *state)
{
	if (event != FHET_START)
		pg::switch_path_for_call(event, function->fn_oid);
	if (earlier_hooks.call)
		earlier_hooks.call(event, function, state);
	if (event == FHET_START)
		pg::switch_path_for_call(event, function->fn_oid);
}

PlannedStmt *plan_searches(Query *query, const char *text, int options, ParamListInfo parameters)
{
	const planner_hook_type plan = earlier_hooks.planner ? earlier_hooks.planner : standard_planner;
	search::expose_named_queries(query);
	const PlannerGlobal *inlined = search::inline_search_functions(query, parameters, &options);
	search::allow_list_lookups(query);
	const Cost outer_risk = search::exchange_risk_of_bounds(0);
	PlannedStmt *statement = plan(query, text, options, parameters);
	if (inlined != nullptr) {
		statement->invalItems = list_concat(statement->invalItems, inlined->invalItems);
		statement->dependsOnRole |= inlined->dependsOnRole;
	}
	statement->planTree->total_cost += search::exchange_risk_of_bounds(outer_risk);
	search::drop_unread_distances(statement);
	return statement;
}

PlannedStmt *on_planner(Query *query, const char *text, int options, ParamListInfo parameters)
{
	const pg::PathScope path = pg::enter_path_for_plan();
	PlannedStmt *statement = foreign::plan_with_local_reads(plan_searches, query, text, options, parameters);
	pg::leave_application_path(path);
	return statement;
}

void on_relation_info(PlannerInfo *root, Oid table, bool is_parent, RelOptInfo *rel)
{
	foreign::mark_rows_of_shards(root, rel);
	versions::warn_of_changed_libraries(rel);
	payload::hide_outdated_indexes(rel);
	pages::note_planned_indexes(rel);
	search::reserve_lookups(root, rel);
	if (earlier_hooks.relation_info)
		earlier_hooks.relation_info(root, table, is_parent, rel);
	search::prepare_partition(root, rel);
}

bool on_relation_stats(PlannerInfo *root, RangeTblEntry *entry, AttrNumber column, VariableStatData *statistics)
{
	foreign::mark_unique_id(entry, column, statistics);
	return earlier_hooks.relation_stats && earlier_hooks.relation_stats(root, entry, column, statistics);
}

void on_rel_pathlist(PlannerInfo *root, RelOptInfo *rel, Index number, RangeTblEntry *entry)
{
	if (earlier_hooks.rel_pathlist)
		earlier_hooks.rel_pathlist(root, rel, number, entry);
	search::add_search_paths(root, rel, entry);
}

void on_join_pathlist(PlannerInfo *root, RelOptInfo *join, RelOptInfo *outer, RelOptInfo *inner, JoinType type,
					  JoinPathExtraData *extra)
{
	if (earlier_hooks.join_pathlist)
		earlier_hooks.join_pathlist(root, join, outer, inner, type, extra);
	if (type == JOIN_INNER)
		search::add_one_row_join(root, join, outer, inner, extra);
	search::keep_order_of_search(root, join);
}

void on_upper_paths(PlannerInfo *root, UpperRelationKind stage, RelOptInfo *input, RelOptInfo *output, void *extra)
{
	if (earlier_hooks.upper_paths)
		earlier_hooks.upper_paths(root, stage, input, output, extra);
	search::use_cutoff(root, stage, input, output);
	if (stage == UPPERREL_ORDERED)
		search::add_range_switch(root, input, output);
	search::add_late_row_sorts(root, stage, output);
}

void on_explain(Query *query, int options, IntoClause *into, ExplainState *es, const char *text,
				ParamListInfo parameters, QueryEnvironment *environment)
{
	const ExplainOneQuery_hook_type next = earlier_hooks.explain ? earlier_hooks.explain : pg::explain_query;
	auto explain = [&] { next(query, options, into, es, text, parameters, environment); };
	search::explain_with_unfit_indexes(
		es, [](void *call) { (*static_cast<decltype(explain) *>(call))(); }, &explain);
}

/* COPY calls it too. The arguments differ between versions of PostgreSQL. */
template <class... Arguments> bool on_permissions(Arguments... arguments)
{
	pg::for_each_written_table(guards::require_room_for_rows, arguments...);
	return !earlier_hooks.permissions || earlier_hooks.permissions(arguments...);
}

void on_executor_start(QueryDesc *query, int flags)
{
	foreign::refuse_exchanged_tables(query);
	if (!(flags & EXEC_FLAG_EXPLAIN_ONLY))
		foreign::refuse_tables_behind_pending_rows(query);
	foreign::keep_pending_rows_visible(query);
	const pg::PathScope path = pg::enter_path_for_plan();
	(earlier_hooks.executor_start ? earlier_hooks.executor_start : standard_ExecutorStart)(query, flags);
	pg::leave_application_path(path);
	foreign::check_view_inserts(query);
	pg::mark_statement_memory(query);
	pg::allow_hot_updates(query);
	search::make_merges_lazy(query);
}

/* The arguments differ between versions of PostgreSQL. */
template <class... Arguments> void on_executor_run(QueryDesc *query, Arguments... arguments)
{
	if (query->already_executed)
		search::note_resumed_statement();
	const pg::PathScope path = pg::enter_path_for_plan();
	(earlier_hooks.executor_run ? earlier_hooks.executor_run : standard_ExecutorRun)(query, arguments...);
	pg::leave_application_path(path);
}

void on_executor_end(QueryDesc *query)
{
	foreign::check_view_inserts(query);
	(earlier_hooks.executor_end ? earlier_hooks.executor_end : standard_ExecutorEnd)(query);
}

void on_object_access(ObjectAccessType access, Oid catalog, Oid id, int column, void *argument)
{
	if (earlier_hooks.object_access)
		earlier_hooks.object_access(access, catalog, id, column, argument);
	guards::require_room_for_access(access, catalog, id, argument);
	if (catalog != RelationRelationId || column != 0)
		return;
	if (access == OAT_POST_CREATE) {
		hnsw::check_new_relation(id);
		inverted::check_new_relation(id);
		pages::note_replacement(id);
	}
	if (access == OAT_POST_ALTER && !static_cast<const ObjectAccessPostAlter *>(argument)->is_internal)
		hnsw::invalidate_plans_of_index(id);
	if (access == OAT_POST_ALTER)
		inverted::refuse_later_language(id);
	if (access == OAT_POST_ALTER || access == OAT_DROP)
		pages::note_changed_relation(id);
}

void on_shmem_request()
{
	if (earlier_hooks.shmem_request)
		earlier_hooks.shmem_request();
	workers::request_shared_state();
}

void on_shmem_startup()
{
	if (earlier_hooks.shmem_startup)
		earlier_hooks.shmem_startup();
	workers::create_shared_state();
	pg::prepare_huge_buffers();
}

workers::Milliseconds keep_huge_buffers()
{
	constexpr workers::Milliseconds kPause = 10; /* sessions wait while their buffers are copied */
	return pg::convert_used_buffers() ? kPause : workers::kNoMoreWork;
}

void on_log(ErrorData *message)
{
	if (pg::pause_at_report(message))
		message->output_to_server = false;
	else if (earlier_hooks.log)
		earlier_hooks.log(message);
}

void set_hooks()
{
	earlier_hooks.needs_calls = std::exchange(needs_fmgr_hook, on_needs_calls);
	earlier_hooks.call = std::exchange(fmgr_hook, on_call);
	earlier_hooks.planner = std::exchange(planner_hook, on_planner);
	earlier_hooks.relation_info = std::exchange(get_relation_info_hook, on_relation_info);
	earlier_hooks.relation_stats = std::exchange(get_relation_stats_hook, on_relation_stats);
	earlier_hooks.rel_pathlist = std::exchange(set_rel_pathlist_hook, on_rel_pathlist);
	earlier_hooks.join_pathlist = std::exchange(set_join_pathlist_hook, on_join_pathlist);
	earlier_hooks.upper_paths = std::exchange(create_upper_paths_hook, on_upper_paths);
	earlier_hooks.explain = std::exchange(ExplainOneQuery_hook, on_explain);
	earlier_hooks.executor_start = std::exchange(ExecutorStart_hook, on_executor_start);
	earlier_hooks.executor_run = std::exchange(ExecutorRun_hook, ExecutorRun_hook_type{on_executor_run});
	earlier_hooks.executor_end = std::exchange(ExecutorEnd_hook, on_executor_end);
	earlier_hooks.object_access = std::exchange(object_access_hook, on_object_access);
	if (process_shared_preload_libraries_in_progress) {
		earlier_hooks.permissions =
			std::exchange(ExecutorCheckPerms_hook, ExecutorCheckPerms_hook_type{on_permissions});
		earlier_hooks.log = std::exchange(emit_log_hook, on_log);
		earlier_hooks.shmem_request = std::exchange(shmem_request_hook, on_shmem_request);
		earlier_hooks.shmem_startup = std::exchange(shmem_startup_hook, on_shmem_startup);
	}
}

} /* namespace */

} /* namespace vecext */

extern "C" {
PG_MODULE_MAGIC;

PGDLLEXPORT void _PG_init(void);
}

void _PG_init(void)
{
	vecext::hnsw::load_pgvector_first(); /* it can fail, so nothing is defined before */
	vecext::pg::define_settings();
	vecext::pg::define_application_path();
	vecext::search::define_filtered_scan();
	vecext::search::define_cutoff();
	vecext::hnsw::define_copies();
	vecext::hnsw::define_measuring();
	vecext::hnsw::define_gpu_setting();
	vecext::pages::define_pinned_memory();
	vecext::pages::define_merge_room();
	vecext::pg::obey_session_pauses();
	vecext::pg::define_hot_updates(vecext::payload::keeps_index_entries);
	vecext::foreign::define_read_consistency();
	vecext::guards::define_name_clashes();
	MarkGUCPrefixReserved("vecext");
	vecext::hnsw::define_hnsw_options();
	vecext::inverted::define_inverted_options();
	vecext::workers::define_launcher();
	vecext::workers::define_duty(vecext::keep_huge_buffers);
	vecext::hnsw::define_recall_job();
	vecext::pages::define_merge_job(vecext::hnsw::kMethod, vecext::inverted::kMethod);
	vecext::pages::define_placement(vecext::hnsw::kMethod, vecext::inverted::kMethod);
	vecext::pages::define_index_references();
	vecext::pg::list_rows = vecext::payload::list_matching_rows;
	vecext::set_hooks();
}
