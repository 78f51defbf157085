/*
 * shard_reads.cpp: see shard_reads.h.
 */
#include "collection/shard_reads.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <tuple>

#include "collection/page.h"
#include "collection/shard_calls.h"
#include "model/error.h"
#include "shard/routing/replica_set.h"
#include "shard/vector_sql.h"

namespace vecext::collection {

using model::PointId;
using model::Record;
using model::ScoredPoint;

namespace {

/* Lists that are each in order become one list of at most `limit`. */
template <class T, class Before>
std::vector<T> merged_lists(std::vector<std::vector<T>> lists, uint64_t limit, Before before)
{
	if (lists.size() == 1) {
		if (lists[0].size() > limit)
			lists[0].resize(limit);
		return std::move(lists[0]);
	}
	std::vector<T> all;
	for (std::vector<T> &list : lists)
		std::move(list.begin(), list.end(), std::back_inserter(all));
	std::stable_sort(all.begin(), all.end(), before);
	if (all.size() > limit)
		all.resize(limit);
	return all;
}

auto merge_order(bool descending)
{
	return [descending](const ScoredPoint &a, const ScoredPoint &b) {
		if (a.score != b.score)
			return descending ? a.score > b.score : a.score < b.score;
		return descending ? b.id < a.id : a.id < b.id;
	};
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

void add_read(shard::PendingRead read, ShardCalls<shard::ReadAnswer> *calls)
{
	if (read.is_under_way)
		calls->add_under_way(std::move(read.finish));
	else
		calls->add_work(std::move(read.finish));
}

} /* namespace */

shard::SharedFilter borrowed(const std::optional<model::Filter> &filter)
{
	return {shard::SharedFilter(), filter ? &*filter : nullptr};
}

template <class Read> std::vector<typename Read::Answer> ShardReads::ask_all(Read read, size_t width) const
{
	const shard::ReadRequest request(std::move(read));
	ShardCalls<shard::ReadAnswer> calls;
	for (const auto &[id, shard] : shards_.all())
		add_read(shard->read(schema_, request, options_), &calls);
	std::vector<typename Read::Answer> answers;
	for (shard::ReadAnswer &answer : calls.results(width))
		answers.push_back(std::get<typename Read::Answer>(std::move(answer)));
	return answers;
}

template <class Read>
typename Read::Answer ShardReads::ask_owners(const std::vector<PointId> &ids, const Read &read) const
{
	std::map<model::ShardId, shard::ReadRequest> requests;
	ShardCalls<shard::ReadAnswer> calls;
	for (auto &[id, part] : shards_.split(ids))
		if (const auto owner = shards_.find(id)) {
			shard::ReadRequest &request = requests.emplace(id, read).first->second;
			std::get<Read>(request).ids = std::move(part);
			add_read(owner->read(schema_, request, options_), &calls);
		}
	typename Read::Answer all;
	for (shard::ReadAnswer &answer : calls.results()) {
		auto &list = std::get<typename Read::Answer>(answer);
		all.insert(all.end(), std::make_move_iterator(list.begin()), std::make_move_iterator(list.end()));
	}
	return all;
}

std::vector<Record> ShardReads::retrieve(const std::vector<PointId> &ids, const shard::Selection &selection) const
{
	std::vector<Record> found = ask_owners(ids, shard::Retrieval{{}, selection});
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

std::vector<shard::PointFacts> ShardReads::facts(const shard::FactsRead &read) const
{
	return ask_owners(read.ids, shard::FactsRead{{}, read.payload_paths, read.conditions});
}

std::vector<Record> ShardReads::scroll(const shard::ScrollPage &page) const
{
	return merged_lists(ask_all(page), page.limit, [](const Record &a, const Record &b) { return a.id < b.id; });
}

std::vector<Record> ShardReads::ordered(shard::OrderedPage page) const
{
	page.type = order_type(schema_, page.order_by.key);
	const bool ascending = page.order_by.direction == model::OrderDirection::kAscending;
	return merged_lists(ask_all(page), page.limit, [ascending](const Record &a, const Record &b) {
		const auto left = std::tie(a.order_value, a.id), right = std::tie(b.order_value, b.id);
		return ascending ? left < right : right < left;
	});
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
	return taken;
}

std::vector<ScoredPoint> ShardReads::search(shard::VectorSearch search) const
{
	const uint64_t skipped_here = are_of_one_shard() ? 0 : std::exchange(search.offset, 0);
	search.limit = saturating_sum(search.limit, skipped_here);
	const uint64_t limit = search.limit;
	const bool fills_groups = std::holds_alternative<shard::GroupFill>(search.sieve);
	const auto before = merge_order(shard::is_descending(schema_.vector(search.vector).params, search.scorer));
	std::vector<ScoredPoint> points = merged_lists(ask_all(std::move(search)), limit, before);
	if (fills_groups)
		std::stable_sort(points.begin(), points.end(), before); /* some come late */
	drop_first(&points, skipped_here);
	return points;
}

uint64_t ShardReads::count(const shard::SharedFilter &filter) const
{
	if (!filter)
		return status({}).points;
	const std::vector<uint64_t> counts = ask_all(shard::PointCount{filter});
	return std::accumulate(counts.begin(), counts.end(), uint64_t(0));
}

std::vector<model::FacetHit> ShardReads::facet(const model::FacetRequest &request) const
{
	const uint64_t approximate = std::max<uint64_t>(saturating_product(request.limit, 4), 128);
	const uint64_t limit = are_of_one_shard() ? request.limit : request.exact ? UINT64_MAX : approximate;
	const shard::FacetCount facet{request.key, facet_type(schema_, request.key), limit, borrowed(request.filter)};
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
	sum.field_points.resize(read.fields.size());
	for (const shard::ShardStatus &status : ask_all(read, options_.trusts_one_replica() ? 1 : SIZE_MAX)) {
		sum.points += status.points;
		sum.table_bytes += status.table_bytes;
		sum.sampled_bytes += status.sampled_bytes;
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
	if (!vector.has_index || shards_.all().empty())
		return true;
	if (vector.sparse) /* its index is exact, so it serves at any size */
		return false;
	const uint64_t points = recent_points() / shards_.all().size();
	return !counts_as_indexed(schema_, vector, points) ||
		   vector_kilobytes(vector, points) < vector.hnsw.full_scan_threshold;
}

/* Every answer of a peer carries its count, so only a search after a pause has to ask. */
uint64_t ShardReads::recent_points() const
{
	uint64_t sum = 0;
	for (const auto &[id, shard] : shards_.all()) {
		const std::optional<uint64_t> points = shard->recent_points();
		if (!points)
			return ShardReads(shards_, schema_, {options_.deadline}).status({}).points;
		sum += *points;
	}
	return sum;
}

bool counts_as_indexed(const shard::ShardSchema &schema, const shard::VectorColumn &vector, uint64_t points_per_shard)
{
	if (vector.sparse)
		return true;
	const uint64_t threshold = schema.indexing_threshold_kb;
	return vector.has_index && threshold > 0 && vector_kilobytes(vector, points_per_shard) >= threshold;
}

} /* namespace vecext::collection */
