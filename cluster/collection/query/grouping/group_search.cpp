/*
 * group_search.cpp: see group_search.h.
 */
#include "collection/query/grouping/group_search.h"

#include <algorithm>
#include <bit>
#include <iterator>

#include "collection/query/grouping/group_prefetches.h"
#include "collection/query/page.h"
#include "model/payload_path.h"

namespace vecext::collection {

using model::Condition;
using model::Filter;
using model::GroupId;

namespace {

template <class Values> Values values_of(const std::vector<GroupId> &groups)
{
	Values values;
	for (const GroupId &group : groups)
		if (const auto *text = std::get_if<std::string>(&group))
			values.strings.push_back(*text);
		else
			values.integers.push_back(std::get<int64_t>(group));
	return values;
}

Condition match_condition(const std::string &key, model::Match match)
{
	model::FieldCondition condition;
	condition.key = key;
	condition.match = std::move(match);
	return condition;
}

/* Strings and integers cannot stand in one list: a condition for each that is there. */
template <class Values> std::vector<Condition> match_groups(const std::string &key, const std::vector<GroupId> &groups)
{
	std::vector<Condition> conditions;
	Values values = values_of<Values>(groups);
	if (!values.strings.empty())
		conditions.push_back(match_condition(key, Values{std::move(values.strings), {}}));
	if (!values.integers.empty())
		conditions.push_back(match_condition(key, Values{{}, std::move(values.integers)}));
	return conditions;
}

/* How many points a query asks for to find so many of groups: more, since the nearest
 * points are not spread evenly over groups, and a larger limit costs less than a
 * further query; but not many more than `enough`. */
uint64_t helping(uint64_t points, uint64_t factor)
{
	constexpr uint64_t enough = 1000;
	return std::max(points, std::min(saturating_product(points, factor), enough));
}

/* Of the first query, which mostly finds enough groups; of those that follow it while
 * it has not; of those that look at more of the nearest points; of those that ask for
 * groups by name; and of the only one, by ranks. */
constexpr uint64_t kFirstFactor = 2, kNextFactor = 4, kLookFactors[] = {16, 40}, kFillFactor = 3, kRankedFactor = 40;

template <class Kind> const Kind *query_as(const model::QueryRequest &request)
{
	return request.query ? std::get_if<Kind>(&*request.query) : nullptr;
}

bool is_diverse(const model::QueryRequest &request)
{
	const auto *nearest = query_as<model::NearestQuery>(request);
	return nearest && nearest->mmr;
}

/* Whether each hit depends on the others, so that a second query cannot continue the first. */
bool has_ranks(const model::QueryRequest &request)
{
	return is_diverse(request) || query_as<model::SampleQuery>(request);
}

/* The query that the plain queries are variants of. */
model::QueryRequest plain_query(const model::QueryGroupsRequest &request)
{
	model::QueryRequest plain = request.query;
	plain.limit = saturating_product(request.query.limit, request.group_size);
	plain.offset = 0;
	plain.with_payload = {model::PayloadSelection::kInclude, {model::included_path(request.group_by)}};
	plain.with_vectors = {};
	widen_prefetches(&plain.prefetch, request.group_size);
	return plain;
}

class GroupSearch {
public:
	GroupSearch(const model::QueryGroupsRequest &request, const HitOrder &before, const PlainQuery &query, Walks walks)
		: key_(request.group_by), plain_(plain_query(request)),
		  fill_{request.group_by, request.query.limit, request.group_size, plain_.limit}, query_(query), walks_(walks),
		  collector_(request.group_by, request.query.limit, request.group_size, before)
	{
	}

	std::vector<model::PointGroup> run()
	{
		bool more = has_ranks(plain_) ? find_ranked() : find_groups();
		for (int i = 1; more && i <= kMostGroupQueries; i++) {
			const std::vector<GroupId> unfilled = collector_.unfilled_best_groups();
			if (unfilled.empty())
				break;
			if (walks_ == Walks::kShards && i <= static_cast<int>(std::size(kLookFactors)))
				look_farther(unfilled, kLookFactors[i - 1]);
			else
				more = fill(unfilled);
		}
		return collector_.best_groups();
	}

private:
	/* Until there are enough groups; whether there may be more points than came. */
	bool find_groups()
	{
		bool more = find_first_groups();
		for (int i = 1; more && i < kMostGroupQueries && !collector_.has_enough_groups(); i++) {
			model::QueryRequest query = plain_;
			Filter &filter = filter_of(query);
			for (Condition &condition : match_groups<model::MatchExcept>(key_, collector_.full_groups()))
				filter.must.push_back(std::move(condition));
			/* A walk passes by points without a group. */
			if (walks_ == Walks::kOneShard || has_prefetches() || collector_.has_hits_without_group())
				filter.must_not.emplace_back(model::IsEmptyCondition{key_});
			leave_out(collector_.ids_beside_full_groups(), &filter);
			more = add_hits(std::move(query), kNextFactor, plain_.limit);
		}
		/* Other candidates may pass a threshold that these have missed. */
		return more || has_prefetches();
	}

	/* Without a filter, this is a plain search, the fastest there is. But a point without
	 * a group must not take one of a prefetch's few places. */
	bool find_first_groups()
	{
		if (walks_ == Walks::kOneShard)
			return walk();
		model::QueryRequest query = plain_;
		if (has_prefetches())
			filter_of(query).must_not.emplace_back(model::IsEmptyCondition{key_});
		return add_hits(std::move(query), kFirstFactor, plain_.limit);
	}

	bool has_prefetches() const { return !plain_.prefetch.empty(); }

	/* By the one query that there is for ranks. A point without a group would take the
	 * place of one that has it. A larger sample costs little, but what diverse points are
	 * chosen from grows with their number. There is nothing more to find. */
	bool find_ranked()
	{
		model::QueryRequest query = plain_;
		filter_of(query).must_not.emplace_back(model::IsEmptyCondition{key_});
		add_hits(std::move(query), is_diverse(plain_) ? 1 : kRankedFactor, plain_.limit);
		return false;
	}

	/* Adds the nearest points that fill groups, of as many as it is worth to look at. */
	bool walk()
	{
		model::QueryRequest query = plain_;
		query.limit = helping(plain_.limit, *std::rbegin(kLookFactors));
		collector_.add(query_(query, fill_));
		return true;
	}

	/* Adds those of these groups that are among more of the nearest points. */
	void look_farther(const std::vector<GroupId> &groups, uint64_t factor)
	{
		model::QueryRequest query = plain_;
		query.limit = helping(plain_.limit, factor);
		collector_.add(query_(query, of_groups(groups)));
	}

	Filter of_groups(const std::vector<GroupId> &groups) const
	{
		Filter filter;
		filter.should = match_groups<model::MatchAny>(key_, groups);
		return filter;
	}

	/* Adds hits of these groups; whether there may be more than came. Limits are a part
	 * of statements: a few of them keep those prepared. */
	bool fill(const std::vector<GroupId> &groups)
	{
		model::QueryRequest query = plain_;
		Filter &filter = filter_of(query);
		filter.must.emplace_back(std::make_shared<const Filter>(of_groups(groups)));
		leave_out(collector_.ids_in(groups), &filter);
		return add_hits(std::move(query), kFillFactor, std::bit_ceil(collector_.missing_in(groups)));
	}

	static Filter &filter_of(model::QueryRequest &query)
	{
		return query.filter ? *query.filter : query.filter.emplace();
	}

	static void leave_out(std::vector<model::PointId> ids, Filter *filter)
	{
		if (!ids.empty())
			filter->must_not.emplace_back(model::HasIdCondition{std::move(ids)});
	}

	/* `points`: how many would do if all were of groups that are wanted. */
	bool add_hits(model::QueryRequest query, uint64_t factor, uint64_t points)
	{
		if (has_prefetches() && !is_diverse(query))
			return add_candidates(std::move(query));
		query.limit = helping(points, factor);
		std::vector<model::ScoredPoint> hits = query_(query, {});
		const bool more = hits.size() >= query.limit;
		collector_.add(std::move(hits));
		return more;
	}

	/* The prefetches bound the answer, so only an empty one shows that nothing is left. */
	bool add_candidates(model::QueryRequest query)
	{
		query.limit = limit_for_all_candidates(query);
		std::vector<model::ScoredPoint> hits = query_(query, {});
		if (has_relative_scores(query))
			ranking_.append(&hits, query.score_threshold);
		const bool more = !hits.empty();
		collector_.add(std::move(hits));
		return more;
	}

	const std::string &key_;
	const model::QueryRequest plain_;
	const shard::GroupFill fill_;
	const PlainQuery &query_;
	const Walks walks_;
	GroupCollector collector_;
	JoinedRanking ranking_;
};

} /* namespace */

std::vector<model::PointGroup> search_groups(const model::QueryGroupsRequest &request, const HitOrder &before,
											 const PlainQuery &query, Walks walks)
{
	return GroupSearch(request, before, query, walks).run();
}

} /* namespace vecext::collection */
