/*
 * missed_rows.cpp: see missed_rows.h.
 *
 * The effect of a miss is followed from the relation to the statement, one level at a time.
 * Only constructs that are known to be harmless pass it on; any other makes it harmful. The
 * outer levels are in the middle of their planning, so only their parse trees are read.
 */
#include <algorithm>

#include "search/plan/missed_rows.h"

extern "C" {
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
}

#include "search/plan/query_level.h"

namespace vecext::search {

namespace {

/* What a missed row does to a result, from harmless to harmful. */
enum class Effect { kNone, kFewerRows, kOtherValues, kHarmful };

struct AffectedWith {
	const char *name;
	Effect effect;
};

/* Where a miss enters a level: by one of `relation`, `subquery` and `with`. */
struct Miss {
	Effect effect;
	const Query *level;
	Index relation;        /* of `level`, or 0 */
	const Query *subquery; /* of an expression, or null */
	List *with;            /* of AffectedWith. A name counts in all scopes. */
	Bitmapset *steady;     /* columns of `relation` whose values do not change */
};

Effect effect_on_query(Query *query, Miss *miss);

Effect harmful_if_any(Effect effect)
{
	return effect == Effect::kNone ? effect : Effect::kHarmful;
}

/* For rows that a condition compares. */
Effect harmful_if_other(Effect effect)
{
	return effect == Effect::kOtherValues ? Effect::kHarmful : effect;
}

/* For a value that is computed from rows. */
Effect as_value(Effect effect)
{
	return effect == Effect::kFewerRows ? Effect::kOtherValues : effect;
}

/* Only a WITH query can be read at a deeper level. */
Effect effect_on_subquery(Query *query, Miss *miss)
{
	return query != nullptr && miss->with != NIL ? effect_on_query(query, miss) : Effect::kNone;
}

/* ---- WITH ---- */

Effect effect_on_with(const char *name, const Miss *miss)
{
	Effect effect = Effect::kNone;
	ListCell *cell;
	foreach (cell, miss->with) {
		const auto *with = static_cast<const AffectedWith *>(lfirst(cell));
		if (strcmp(with->name, name) == 0)
			effect = std::max(effect, with->effect);
	}
	return effect;
}

void note_with(const char *name, Effect effect, Miss *miss)
{
	if (effect <= effect_on_with(name, miss))
		return;
	auto *with = static_cast<AffectedWith *>(palloc(sizeof(AffectedWith)));
	*with = {name, effect};
	miss->with = lappend(miss->with, with);
}

/* Notes the WITH queries that read affected ones. False if the miss harms one of them:
 * one that writes runs even if nothing reads it. */
bool spread_over_with(const Query *query, Miss *miss)
{
	int known;
	do {
		known = list_length(miss->with);
		ListCell *cell;
		foreach (cell, query->cteList) {
			const auto *with = lfirst_node(CommonTableExpr, cell);
			const Effect effect = effect_on_subquery(castNode(Query, with->ctequery), miss);
			if (effect == Effect::kHarmful)
				return false;
			note_with(with->ctename, effect, miss);
		}
	} while (query->hasRecursive && list_length(miss->with) > known);
	return true;
}

/* ---- expressions ---- */

/* PostgreSQL plans a copy, which keeps the names of its first relation. */
bool may_be_copy(const Query *planned, const Query *original)
{
	return original->rtable == NIL ||
		   (planned->rtable != NIL && equal(rt_fetch(1, planned->rtable)->eref, rt_fetch(1, original->rtable)->eref));
}

Effect effect_on_sublink(const SubLink *link, Miss *miss)
{
	Query *query = castNode(Query, link->subselect);
	if (miss->subquery != nullptr && may_be_copy(miss->subquery, query))
		return miss->effect;
	return effect_on_subquery(query, miss);
}

struct ValueWalk {
	Miss *miss;
	Effect effect;
};

bool add_sublinks(Node *node, void *context)
{
	auto *walk = static_cast<ValueWalk *>(context);
	if (node == nullptr)
		return false;
	if (IsA(node, SubLink)) {
		const SubLink *link = castNode(SubLink, node);
		const Effect effect = effect_on_sublink(link, walk->miss);
		walk->effect =
			std::max(walk->effect, link->subLinkType == ALL_SUBLINK ? harmful_if_any(effect) : as_value(effect));
	}
	ValueWalk inner = {walk->miss, Effect::kNone};
	pg::walk_expression(node, add_sublinks, &inner);
	walk->effect = std::max(walk->effect, is_notclause(node) ? harmful_if_any(inner.effect) : inner.effect);
	return false;
}

Effect effect_on_value(Node *expression, Miss *miss)
{
	ValueWalk walk = {miss, Effect::kNone};
	add_sublinks(expression, &walk);
	return walk.effect;
}

/* On the rows that pass. IN and EXISTS, under AND and OR alone, pass fewer. */
Effect effect_on_condition(Node *condition, Miss *miss)
{
	check_stack_depth();
	if (is_andclause(condition) || is_orclause(condition)) {
		Effect effect = Effect::kNone;
		ListCell *cell;
		foreach (cell, castNode(BoolExpr, condition)->args)
			effect = std::max(effect, effect_on_condition(static_cast<Node *>(lfirst(cell)), miss));
		return effect;
	}
	if (condition != nullptr && IsA(condition, SubLink)) {
		const SubLink *link = castNode(SubLink, condition);
		if (link->subLinkType == ANY_SUBLINK || link->subLinkType == EXISTS_SUBLINK)
			return std::max(harmful_if_other(effect_on_sublink(link, miss)),
							harmful_if_any(effect_on_value(link->testexpr, miss)));
	}
	return harmful_if_any(effect_on_value(condition, miss));
}

/* Subqueries in HAVING, LIMIT, VALUES, policies and wherever else no rule is known. */
Effect effect_on_other_clauses(const Query *query, Miss *miss)
{
	Query rest = *query;
	rest.jointree = nullptr;
	rest.targetList = NIL;
	ValueWalk walk = {miss, Effect::kNone};
	pg::walk_query(&rest, add_sublinks, &walk, QTW_IGNORE_RC_SUBQUERIES | QTW_IGNORE_JOINALIASES);
	return harmful_if_any(walk.effect);
}

/* ---- FROM ---- */

/* Placeholders and the columns of joins may stand for any relation. */
bool may_name(const Query *query, const List *variables, Index relation, const Bitmapset *steady)
{
	ListCell *cell;
	foreach (cell, variables) {
		if (!IsA(lfirst(cell), Var))
			return true;
		const auto named = static_cast<Index>(lfirst_node(Var, cell)->varno);
		const int column = std::max<int>(lfirst_node(Var, cell)->varattno, 0);
		if ((named == relation && !bms_is_member(column, steady)) ||
			rt_fetch(named, query->rtable)->rtekind == RTE_JOIN)
			return true;
	}
	return false;
}

/* Whether the values of a relation, but for its steady columns, can decide which rows a query has. */
bool is_tested(const Query *query, Index relation, const Bitmapset *steady)
{
	List *variables = pull_vars_of_level(reinterpret_cast<Node *>(query->jointree), 0);
	ListCell *cell;
	foreach (cell, query->rtable) {
		const auto *entry = lfirst_node(RangeTblEntry, cell);
		if (entry->lateral && entry->rtekind != RTE_SUBQUERY)
			return true;
		if (entry->lateral)
			variables = list_concat(variables, pull_vars_of_level(reinterpret_cast<Node *>(entry->subquery), 1));
	}
	return may_name(query, variables, relation, steady);
}

Effect effect_on_relation(const Query *query, Index relation, Miss *miss)
{
	const RangeTblEntry *entry = rt_fetch(relation, query->rtable);
	Effect effect = miss->effect;
	if (query != miss->level || relation != miss->relation)
		effect = entry->rtekind == RTE_CTE ? effect_on_with(entry->ctename, miss)
										   : effect_on_subquery(entry->subquery, miss);
	const Bitmapset *steady = entry->inh ? nullptr : miss->steady;
	return effect == Effect::kOtherValues && is_tested(query, relation, steady) ? Effect::kHarmful : effect;
}

Effect effect_on_rows(const Query *query, Node *node, Miss *miss);

Effect effect_on_join(const Query *query, const JoinExpr *join, Miss *miss)
{
	const JoinType type = join->jointype;
	const bool inner = type == JOIN_INNER || type == JOIN_SEMI;
	const Effect left = effect_on_rows(query, join->larg, miss), right = effect_on_rows(query, join->rarg, miss);
	const Effect condition = effect_on_condition(join->quals, miss);
	return std::max({inner || type == JOIN_LEFT || type == JOIN_ANTI ? left : harmful_if_any(left),
					 inner || type == JOIN_RIGHT ? right : harmful_if_any(right),
					 inner ? condition : harmful_if_any(condition)});
}

Effect effect_on_set_operation(const Query *query, const SetOperationStmt *operation, Miss *miss)
{
	const Effect left = effect_on_rows(query, operation->larg, miss);
	const Effect right = effect_on_rows(query, operation->rarg, miss);
	if (operation->op == SETOP_UNION)
		return std::max(left, right);
	return harmful_if_other(std::max(left, operation->op == SETOP_EXCEPT ? harmful_if_any(right) : right));
}

/* Of a node of the join tree or of the tree of set operations. */
Effect effect_on_rows(const Query *query, Node *node, Miss *miss)
{
	check_stack_depth();
	if (node == nullptr)
		return Effect::kNone;
	if (IsA(node, RangeTblRef))
		return effect_on_relation(query, castNode(RangeTblRef, node)->rtindex, miss);
	if (IsA(node, JoinExpr))
		return effect_on_join(query, castNode(JoinExpr, node), miss);
	if (IsA(node, SetOperationStmt))
		return effect_on_set_operation(query, castNode(SetOperationStmt, node), miss);
	const FromExpr *from = castNode(FromExpr, node);
	Effect effect = effect_on_condition(from->quals, miss);
	ListCell *cell;
	foreach (cell, from->fromlist)
		effect = std::max(effect, effect_on_rows(query, static_cast<Node *>(lfirst(cell)), miss));
	return effect;
}

/* ---- levels ---- */

/* Whether LIMIT or OFFSET picks rows by an order, which may be that of a subquery. */
bool picks_by_order(const Query *query)
{
	bool ordered = query->sortClause != NIL;
	ListCell *cell;
	foreach (cell, query->rtable) {
		const auto *entry = lfirst_node(RangeTblEntry, cell);
		ordered |= entry->subquery != nullptr || entry->rtekind == RTE_CTE;
	}
	return ordered && (has_limit(query) || query->limitOffset != nullptr);
}

/* Whether a row of the result depends on which other rows there are. */
bool relates_rows(const Query *query)
{
	return query->hasAggs || query->hasWindowFuncs || query->hasDistinctOn || picks_by_order(query);
}

/* The columns that only lose values when the query's input loses rows, such as the keys of groups. */
Bitmapset *steady_columns(const Query *query)
{
	if (picks_by_order(query))
		return nullptr;
	Bitmapset *columns = nullptr;
	ListCell *cell;
	foreach (cell, query->targetList) {
		const auto *entry = lfirst_node(TargetEntry, cell);
		const bool picked = query->hasDistinctOn &&
							get_sortgroupref_clause_noerr(entry->ressortgroupref, query->distinctClause) == nullptr;
		auto *value = reinterpret_cast<Node *>(entry->expr);
		if (!picked && !contain_agg_clause(value) && !contain_window_function(value))
			columns = bms_add_member(columns, entry->resno);
	}
	return columns;
}

Effect effect_on_query(Query *query, Miss *miss)
{
	CHECK_FOR_INTERRUPTS();
	if (!spread_over_with(query, miss))
		return Effect::kHarmful;
	Effect effect = std::max({effect_on_rows(query, reinterpret_cast<Node *>(query->jointree), miss),
							  effect_on_rows(query, query->setOperations, miss),
							  effect_on_value(reinterpret_cast<Node *>(query->targetList), miss),
							  effect_on_other_clauses(query, miss)});
	if (relates_rows(query))
		effect = as_value(effect);
	if (query->commandType == CMD_MERGE)
		return harmful_if_any(effect);
	return query->havingQual != nullptr || query->commandType != CMD_SELECT ? harmful_if_other(effect) : effect;
}

/* How `effect`, which `inner` has on the result of `root`, enters the level around it. */
Miss miss_around(const PlannerInfo *root, const Miss &inner, Effect effect)
{
	const QueryPlace place = place_of(root);
	const Query *subquery = place.kind == QueryPlace::Kind::kSubLink ? root->parse : nullptr;
	Miss miss = {effect, root->parent_root->parse, place.relation, subquery, NIL, nullptr};
	if (place.relation != 0 && inner.relation != 0 && inner.effect == Effect::kFewerRows)
		miss.steady = steady_columns(root->parse);
	if (place.kind == QueryPlace::Kind::kWith)
		note_with(place.name, effect, &miss);
	return miss;
}

} /* namespace */

bool is_missed_by_joins(const PlannerInfo *root, const RelOptInfo *rel)
{
	const Relids relids = named_relation(rel);
	ListCell *cell;
	foreach (cell, root->join_info_list) {
		const auto *join = static_cast<const SpecialJoinInfo *>(lfirst(cell));
		if (join->jointype != JOIN_SEMI && bms_overlap(relids, join->syn_righthand))
			return true;
		if (join->jointype == JOIN_FULL && bms_overlap(relids, join->syn_lefthand))
			return true;
	}
	return false;
}

bool may_miss_rows(const PlannerInfo *root, const RelOptInfo *rel)
{
	const auto relation = static_cast<Index>(bms_singleton_member(named_relation(rel)));
	Miss miss = {Effect::kFewerRows, root->parse, relation, nullptr, NIL, nullptr};
	for (;; root = root->parent_root) {
		/* No effect means that the place of the miss was not found. */
		const Effect effect = effect_on_query(root->parse, &miss);
		if (effect == Effect::kNone || effect == Effect::kHarmful)
			return false;
		if (root->parent_root == nullptr)
			return true;
		miss = miss_around(root, miss, effect);
	}
}

} /* namespace vecext::search */
