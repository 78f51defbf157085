/*
 * filters.cpp: see filters.h.
 */
#include "collection/query/filters.h"

namespace vecext::collection::queries {

using model::Condition;
using model::Filter;

namespace {

void append(std::vector<Condition> *to, const std::vector<Condition> &from)
{
	to->insert(to->end(), from.begin(), from.end());
}

/* Joining two lists of alternatives would let a match in one stand for the other. */
void require_alternatives(Filter *all, const Filter &filter)
{
	if (filter.should.empty() && !filter.min_should)
		return;
	Filter alternatives;
	alternatives.should = filter.should;
	alternatives.min_should = filter.min_should;
	all->must.emplace_back(std::make_shared<const Filter>(std::move(alternatives)));
}

} /* namespace */

SharedFilters with_filter(SharedFilters above, std::optional<Filter> own)
{
	if (own)
		above.push_back(std::make_shared<const Filter>(*std::move(own)));
	return above;
}

std::shared_ptr<const Filter> merged(const SharedFilters &filters)
{
	if (filters.size() <= 1)
		return filters.empty() ? nullptr : filters.front();
	auto all = std::make_shared<Filter>(*filters.front());
	for (size_t i = 1; i < filters.size(); i++) {
		append(&all->must, filters[i]->must);
		append(&all->must_not, filters[i]->must_not);
		require_alternatives(all.get(), *filters[i]);
	}
	return all;
}

std::optional<Filter> without_ids(std::optional<Filter> filter, std::vector<model::PointId> ids)
{
	if (ids.empty())
		return filter;
	Filter narrowed = filter ? std::move(*filter) : Filter();
	narrowed.must_not.push_back(model::HasIdCondition{std::move(ids)});
	return narrowed;
}

Filter only_ids(const SharedFilters &filters, std::vector<model::PointId> ids)
{
	const std::shared_ptr<const Filter> filter = merged(filters);
	Filter narrowed = filter ? *filter : Filter();
	narrowed.must.push_back(model::HasIdCondition{std::move(ids)});
	return narrowed;
}

} /* namespace vecext::collection::queries */
