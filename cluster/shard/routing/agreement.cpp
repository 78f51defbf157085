/*
 * agreement.cpp: see agreement.h.
 */
#include "shard/routing/agreement.h"

#include <algorithm>

namespace vecext::shard {

namespace {

/* Removes what may differ between equal replicas. */
struct Comparable {
	void operator()(ShardStatus &status) const
	{
		const uint64_t points = status.points;
		status = {};
		status.points = points;
	}

	/* Scores depend on the replica's index and processor. The version shows a changed vector. */
	void operator()(std::vector<model::ScoredPoint> &points) const
	{
		for (model::ScoredPoint &point : points)
			point.score = 0;
		std::ranges::sort(points, {}, &model::ScoredPoint::id);
	}

	template <class Answer> void operator()(Answer &answer) const
	{
		if constexpr (requires { answer.front().id; })
			std::stable_sort(answer.begin(), answer.end(), [](const auto &a, const auto &b) { return a.id < b.id; });
	}
};

std::string comparable_bytes(ReadAnswer answer)
{
	std::visit(Comparable(), answer);
	return encode_read_reply(answer, 0);
}

template <class Found> std::vector<model::PointId> ids_found(const ReadAnswer &answer)
{
	std::vector<model::PointId> ids;
	for (const Found &point : std::get<std::vector<Found>>(answer))
		ids.push_back(point.id);
	return ids;
}

/* Equal replicas have different graphs, draw different samples, and may round close scores differently. */
bool is_repeatable(const ReadRequest &request)
{
	return !std::holds_alternative<VectorSearch>(request) && !std::holds_alternative<TextSearch>(request) &&
		   !std::holds_alternative<Sample>(request);
}

template <class Search> Search among_found(Search search, const ReadAnswer &found)
{
	std::vector<model::PointId> ids = ids_found<model::ScoredPoint>(found);
	search.limit = ids.size();
	search.offset = 0;
	search.sieve = {};
	const auto filter = std::make_shared<model::Filter>();
	filter->must.emplace_back(model::HasIdCondition{std::move(ids)});
	search.filter = filter;
	return search;
}

/* A cheap read of exactly the points that a search or a sample has found. */
ReadRequest check_of(const ReadRequest &request, const ReadAnswer &found)
{
	if (const auto *sample = std::get_if<Sample>(&request))
		return Retrieval{ids_found<model::Record>(found), sample->selection};
	if (const auto *text = std::get_if<TextSearch>(&request))
		return among_found(*text, found);
	VectorSearch search = among_found(std::get<VectorSearch>(request), found);
	search.exact = true;
	return search;
}

std::optional<ReadAnswer> first_with_votes(ReadRace &race, size_t needed)
{
	std::map<std::string, size_t> votes;
	for (size_t heard = 0;; heard++) {
		std::optional<ReadRace::Answer> answer = heard < needed ? race.next() : race.try_next();
		if (!answer)
			return std::nullopt;
		if (++votes[comparable_bytes(answer->content)] == needed)
			return std::move(answer->content);
	}
}

} /* namespace */

ReadRace::Field field_for(const model::ReadConsistency &consistency, std::vector<model::PeerId> in_sync,
						  size_t replicas)
{
	using enum model::ReadConsistency::Kind;
	const size_t count = in_sync.size();
	const size_t needed = consistency.kind == kFactor ? std::min<size_t>(consistency.factor, replicas) : count / 2 + 1;
	return {std::move(in_sync), needed, consistency.kind == kMajority ? count : needed};
}

std::optional<ReadAnswer> agreed_answer(const Replicas &replicas, const ShardSchema &schema, const ReadRequest &request,
										const ReadOptions &options, ReadRace::Field field)
{
	if (is_repeatable(request)) {
		ReadRace race(replicas, schema, request, options, field);
		return first_with_votes(race, field.needed);
	}
	ReadRace::Answer found = ReadRace(replicas, schema, request, options, {field.peers}).next();
	std::erase(field.peers, found.peer);
	field.needed--;
	field.at_once--;
	const ReadRequest check = check_of(request, found.content);
	ReadRace race(replicas, schema, check, options, field);
	std::optional<ReadAnswer> theirs = first_with_votes(race, field.needed);
	if (!theirs || comparable_bytes(*std::move(theirs)) != comparable_bytes(found.content))
		return std::nullopt;
	return std::move(found.content);
}

} /* namespace vecext::shard */
