/*
 * shard_reads.cpp: see shard_reads.h.
 */
#include "collection/query/shard_reads.h"

#include <algorithm>
#include <list>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

#include "collection/query/filters.h"
#include "collection/query/page.h"
#include "collection/query/shard_calls.h"
#include "model/error.h"
#include "shard/routing/replica_set.h"
#include "shard/sql/vector_sql.h"

namespace vecext::collection {

using model::PointId;
using model::Record;
using model::ScoredPoint;

namespace {

/* Of points with the same id and order value, the first stays. */
template <class Found> void drop_repeats(std::vector<Found> *points)
{
	std::set<std::pair<PointId, std::optional<model::OrderValue>>> seen;
	std::erase_if(*points, [&](const Found &point) {
		if constexpr (requires { point.order_value; })
			return !seen.emplace(point.id, point.order_value).second;
		else
			return !seen.emplace(point.id, std::nullopt).second;
	});
}

template <class Answer> Answer with_key(const shard::ReadPart &part, shard::ReadAnswer answer)
{
	Answer typed = std::get<Answer>(std::move(answer));
	if constexpr (requires { typed.front().shard_key; })
		if (part.group && part.group->key)
			for (auto &point : typed)
				point.shard_key = part.group->key;
	return typed;
}

/* An id has one owner under each key, or only under the key that is known for it. */
std::map<const shard::ReadPart *, std::vector<PointId>> owners_of(const std::vector<shard::ReadPart> &parts,
																  const std::vector<PointId> &ids,
																  const PointKeys &keys)
{
	std::map<const shard::ReadPart *, std::vector<PointId>> owners;
	for (auto first = parts.begin(), end = first; first != parts.end(); first = end) {
		const shard::ShardGroup *group = first->group;
		end = std::find_if(first, parts.end(), [group](const shard::ReadPart &part) { return part.group != group; });
		for (const PointId &id : ids) {
			if (const auto key = keys.find(id); group && key != keys.end() && key->second != group->key)
				continue;
			const model::ShardId shard = group ? group->ring.shard_of(id) : first->shard;
			const auto owner = std::ranges::lower_bound(first, end, shard, {}, &shard::ReadPart::shard);
			if (owner != end && owner->shard == shard)
				owners[&*owner].push_back(id);
		}
	}
	return owners;
}

template <class Read> void restrict_to(std::vector<PointId> ids, Read *read)
{
	read->ids = std::move(ids);
}

void restrict_to(std::vector<PointId> ids, shard::ScrollPage *page)
{
	page->limit = ids.size();
	page->filter = std::make_shared<const model::Filter>(queries::only_ids({page->filter}, std::move(ids)));
}

model::PayloadFieldType order_type(const shard::ShardSchema &schema, const std::string &path)
{
	const model::PayloadFieldSchema *index = schema.payload_index(path);
	const bool serves =
		index && (index->type == model::PayloadFieldType::kFloat || index->type == model::PayloadFieldType::kDatetime ||
				  (index->type == model::PayloadFieldType::kInteger && index->range.value_or(true)));
	if (!serves)
		throw model::wrong_input(
			"No range index for `order_by` key: `" + path +
			"`. Please create one to use `order_by`. Check "
			"https://qdrant.tech/documentation/concepts/indexing/#payload-index to see which payload "
			"schemas support Range conditions");
	return index->type;
}

model::PayloadFieldType facet_type(const shard::ShardSchema &schema, const std::string &path)
{
	using enum model::PayloadFieldType;
	const model::PayloadFieldSchema *index = schema.payload_index(path);
	if (index && (index->type == kKeyword || index->type == kUuid || index->type == kBool ||
				  (index->type == kInteger && index->lookup.value_or(true))))
		return index->type;
	throw model::wrong_input("No appropriate index for faceting: `" + path +
							 "`. Please create one to facet on this field. Check "
							 "https://qdrant.tech/documentation/concepts/indexing/#payload-index to see which payload "
							 "schemas support Match conditions");
}

/* Rows of multivectors are not counted. Models for late interaction give at least about this many. */
constexpr uint64_t kAssumedRows = 32;

uint64_t vector_kilobytes(const shard::VectorColumn &vector, uint64_t points)
{
	return points * (vector.params.multivector ? kAssumedRows : 1) * shard::bytes_of(vector.params) / 1024;
}

/* For a peer that does not measure them. */
shard::LiveBytes estimated_bytes(const shard::ShardStatus &status, const shard::ShardSchema &schema)
{
	uint64_t vectors = status.sampled_bytes;
	for (const shard::VectorColumn &vector : schema.vectors)
		if (!vector.varies_in_size())
			vectors += status.points * shard::bytes_of(vector.params);
	return {vectors, status.table_bytes - std::min(vectors, status.table_bytes)};
}

} /* namespace */

shard::SharedFilter borrowed(const std::optional<model::Filter> &filter)
{
	return {shard::SharedFilter(), filter ? &*filter : nullptr};
}

void note_keys(const std::vector<ScoredPoint> &points, PointKeys *keys)
{
	for (const ScoredPoint &point : points)
		if (point.shard_key)
			keys->try_emplace(point.id, *point.shard_key);
}

/* A leader that has not heard of the switch could confirm a read of the old shard, but it has heard of the pause. */
ShardReads::ShardReads(const shard::ShardHolder &shards, const shard::ShardSchema &schema,
					   const shard::ReadOptions &options, std::vector<shard::ReadPart> parts)
	: shards_(shards), schema_(schema), options_(options), parts_(std::move(parts))
{
	std::erase_if(parts_, [&](const shard::ReadPart &part) { return !shards.all().contains(part.shard); });
	const auto is_paused = [](const shard::ReadPart &part) { return part.is_paused; };
	if (options.consistency.kind == model::ReadConsistency::kAll && std::ranges::any_of(parts_, is_paused))
		throw shard::Rerouted("the collection is switching its shards");
}

ShardReads ShardReads::among(const std::vector<std::vector<ScoredPoint>> &lists) const
{
	std::map<std::optional<model::ShardKey>, std::set<PointId>> ids;
	for (const std::vector<ScoredPoint> &list : lists)
		for (const ScoredPoint &point : list)
			ids[point.shard_key].insert(point.id);
	std::vector<shard::ReadPart> parts;
	for (const shard::ReadPart &part : parts_) {
		const auto own = ids.find(part.group ? part.group->key : std::nullopt);
		if (own == ids.end())
			continue;
		auto filter = std::make_shared<model::Filter>();
		filter->must.emplace_back(model::HasIdCondition{{own->second.begin(), own->second.end()}});
		parts.emplace_back(part).own_points = shard::both(part.own_points, filter);
	}
	return {shards_, schema_, options_, std::move(parts)};
}

bool ShardReads::sees_all_rows() const
{
	return std::ranges::none_of(parts_, [](const shard::ReadPart &part) { return part.own_points != nullptr; });
}

/* Lists that are each in order become one list of at most `limit`. */
template <class T, class Before>
std::vector<T> ShardReads::merged(std::vector<std::vector<T>> lists, uint64_t limit, Before before) const
{
	std::vector<T> all = lists.empty() ? std::vector<T>() : std::move(lists.front());
	for (size_t i = 1; i < lists.size(); i++)
		std::move(lists[i].begin(), lists[i].end(), std::back_inserter(all));
	if (lists.size() > 1)
		std::stable_sort(all.begin(), all.end(), before);
	if (has_several_keys())
		drop_repeats(&all);
	if (all.size() > limit)
		all.resize(limit);
	return all;
}

template <class Read> std::vector<typename Read::Answer> ShardReads::ask_all(Read read, size_t width) const
{
	const shard::ReadRequest request(std::move(read));
	std::list<shard::ReadRequest> narrowed;
	ShardCalls<shard::ReadAnswer> calls;
	for (const shard::ReadPart &part : parts_) {
		const shard::ReadRequest *own = &request;
		if constexpr (requires(Read some) { some.filter; })
			if (part.own_points) {
				own = &narrowed.emplace_back(request);
				shard::SharedFilter &filter = std::get<Read>(narrowed.back()).filter;
				filter = shard::both(filter, part.own_points);
			}
		const auto begin = [&] { return shards_.all().at(part.shard)->read(schema_, *own, options_); };
		add_read(part.shard, begin, &calls);
	}
	std::vector<typename Read::Answer> answers;
	for (shard::ReadAnswer &answer : calls.results(width))
		answers.push_back(with_key<typename Read::Answer>(parts_[answers.size()], std::move(answer)));
	return answers;
}

template <class Read>
typename Read::Answer ShardReads::ask_owners(const std::vector<PointId> &ids, const PointKeys &keys,
											 const Read &read) const
{
	std::list<shard::ReadRequest> requests;
	std::vector<const shard::ReadPart *> asked;
	ShardCalls<shard::ReadAnswer> calls;
	for (auto &owner : owners_of(parts_, ids, keys)) {
		restrict_to(std::move(owner.second), &std::get<Read>(requests.emplace_back(read)));
		asked.push_back(owner.first);
		const auto begin = [&] {
			return shards_.all().at(asked.back()->shard)->read(schema_, requests.back(), options_);
		};
		add_read(asked.back()->shard, begin, &calls);
	}
	typename Read::Answer all;
	size_t next = 0;
	for (shard::ReadAnswer &answer : calls.results()) {
		auto list = with_key<typename Read::Answer>(*asked[next++], std::move(answer));
		all.insert(all.end(), std::make_move_iterator(list.begin()), std::make_move_iterator(list.end()));
	}
	if (has_several_keys())
		drop_repeats(&all);
	return all;
}

std::vector<Record> ShardReads::retrieve(const std::vector<PointId> &ids, const shard::Selection &selection,
										 const PointKeys &keys, const shard::SharedFilter &filter) const
{
	std::vector<Record> found = filter ? ask_owners(ids, keys, shard::ScrollPage{std::nullopt, 0, filter, selection})
									   : ask_owners(ids, keys, shard::Retrieval{{}, selection});
	std::map<PointId, Record *> by_id;
	for (Record &record : found)
		by_id[record.id] = &record;
	std::vector<Record> ordered;
	for (const PointId &id : ids)
		if (const auto record = by_id.find(id); record != by_id.end()) {
			ordered.push_back(std::move(*record->second));
			by_id.erase(record);
		}
	return ordered;
}

std::vector<shard::PointFacts> ShardReads::facts(const shard::FactsRead &read, const PointKeys &keys) const
{
	return ask_owners(read.ids, keys, shard::FactsRead{{}, read.payload_paths, read.conditions});
}

std::vector<Record> ShardReads::scroll(const shard::ScrollPage &page) const
{
	return merged(ask_all(page), page.limit, [](const Record &a, const Record &b) { return a.id < b.id; });
}

std::vector<Record> ShardReads::ordered(shard::OrderedPage page) const
{
	page.type = order_type(schema_, page.order_by.key);
	return merged(ask_all(page), page.limit, value_order(page.order_by.direction));
}

/* Of each shard as many as are wanted of all, dealt out in turn. */
std::vector<Record> ShardReads::sample(const shard::Sample &sample) const
{
	auto lists = ask_all(sample);
	std::vector<Record> taken;
	for (size_t turn = 0, empty = 0; taken.size() < sample.limit && empty < lists.size(); turn++) {
		std::vector<Record> &list = lists[turn % lists.size()];
		empty = list.empty() ? empty + 1 : 0;
		if (list.empty())
			continue;
		taken.push_back(std::move(list.back()));
		list.pop_back();
	}
	if (has_several_keys())
		drop_repeats(&taken);
	return taken;
}

template <class Search> std::vector<ScoredPoint> ShardReads::best_of_all(Search search, bool descending) const
{
	const uint64_t skipped_here = are_of_one_shard() ? 0 : std::exchange(search.offset, 0);
	search.limit = saturating_sum(search.limit, skipped_here);
	const uint64_t limit = search.limit;
	const bool fills_groups = std::holds_alternative<shard::GroupFill>(search.sieve);
	const auto before = score_order(descending);
	std::vector<ScoredPoint> points = merged(ask_all(std::move(search)), limit, before);
	if (fills_groups)
		std::stable_sort(points.begin(), points.end(), before); /* some come late */
	drop_first(&points, skipped_here);
	return points;
}

std::vector<ScoredPoint> ShardReads::search(shard::VectorSearch search) const
{
	const bool descending = shard::is_descending(schema_.vector(search.vector).params, search.scorer);
	return best_of_all(std::move(search), descending);
}

std::vector<ScoredPoint> ShardReads::search(shard::TextSearch search) const
{
	return best_of_all(std::move(search), true);
}

uint64_t ShardReads::count(const shard::SharedFilter &filter, bool exact) const
{
	if (!filter && sees_all_rows() && !(exact && schema_.shape.takes_sql_writes))
		return status({}).points;
	const std::vector<uint64_t> counts = ask_all(shard::PointCount{filter, exact || !options_.trusts_one_replica()});
	return std::accumulate(counts.begin(), counts.end(), uint64_t(0));
}

std::vector<model::FacetHit> ShardReads::facet(const model::FacetRequest &request) const
{
	const uint64_t approximate = std::max<uint64_t>(saturating_product(request.limit, 4), 128);
	const uint64_t limit = are_of_one_shard() ? request.limit : request.exact ? UINT64_MAX : approximate;
	const shard::FacetCount facet{request.key, facet_type(schema_, request.key), limit, borrowed(request.filter),
								  request.exact || !options_.trusts_one_replica()};
	std::map<decltype(model::FacetHit::value), uint64_t> counts;
	for (const auto &list : ask_all(facet))
		for (const model::FacetHit &hit : list)
			counts[hit.value] += hit.count;
	std::vector<model::FacetHit> hits;
	for (const auto &[value, count] : counts)
		hits.push_back({value, count});
	std::stable_sort(hits.begin(), hits.end(), [](const auto &a, const auto &b) { return a.count > b.count; });
	if (hits.size() > request.limit)
		hits.resize(request.limit);
	return hits;
}

/* Local shards mostly answer from memory, which is not worth a thread. */
shard::ShardStatus ShardReads::status(const shard::StatusRead &read) const
{
	shard::ShardStatus sum;
	shard::LiveBytes &bytes = sum.live.emplace();
	sum.field_points.resize(read.fields.size());
	for (const shard::ShardStatus &status : ask_all(read, options_.trusts_one_replica() ? 1 : SIZE_MAX)) {
		sum.points += status.points;
		sum.table_bytes += status.table_bytes;
		const shard::LiveBytes live = status.live.value_or(estimated_bytes(status, schema_));
		bytes.vectors += live.vectors;
		bytes.payloads += live.payloads;
		for (size_t i = 0; i < read.fields.size(); i++)
			sum.field_points[i] += status.field_points.at(i);
		sum.is_building |= status.is_building;
		if (!sum.build_error)
			sum.build_error = status.build_error;
	}
	return sum;
}

bool ShardReads::searches_exactly(const shard::VectorColumn &vector) const
{
	if (parts_.empty())
		return true;
	const bool depends_on_size = vector.has_graph() && !vector.sparse; /* finding it out can take a call */
	return collection::searches_exactly(schema_, vector, depends_on_size ? recent_points() / parts_.size() : 0);
}

/* Every answer of a peer carries its count, so only a search after a pause has to ask. */
uint64_t ShardReads::recent_points() const
{
	uint64_t sum = 0;
	for (const shard::ReadPart &part : parts_) {
		const std::optional<uint64_t> points = shards_.all().at(part.shard)->recent_points();
		if (!points)
			return ShardReads(shards_, schema_, {options_.deadline}, parts_).status({}).points;
		sum += *points;
	}
	return sum;
}

bool counts_as_indexed(const shard::ShardSchema &schema, const shard::VectorColumn &vector, uint64_t points_per_shard)
{
	if (vector.sparse)
		return true;
	if (schema.shape.attached)
		return vector.has_graph();
	const uint64_t threshold = schema.indexing_threshold_kb;
	return vector.has_graph() && threshold > 0 && vector_kilobytes(vector, points_per_shard) >= threshold;
}

bool searches_exactly(const shard::ShardSchema &schema, const shard::VectorColumn &vector, uint64_t points_per_shard)
{
	if (!vector.has_graph())
		return true;
	if (vector.sparse) /* its index is exact, so it serves at any size */
		return false;
	if (schema.shape.attached) /* the planner decides */
		return false;
	return !counts_as_indexed(schema, vector, points_per_shard) ||
		   vector_kilobytes(vector, points_per_shard) < vector.hnsw.full_scan_threshold;
}

} /* namespace vecext::collection */
