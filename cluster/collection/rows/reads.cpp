/*
 * reads.cpp: see reads.h.
 */
#include "collection/rows/reads.h"

#include <fmt/core.h>

#include <bit>
#include <list>

#include "collection/query/shard_calls.h"
#include "shard/routing/replica_set.h"
#include "shard/sql/row_columns.h"
#include "vecext/sip_hash.h"

namespace vecext::collection {

using model::PointId;
using model::RowQuery;
using model::RowTree;
using shard::ReadPart;

namespace {

uint64_t row_stamp(const State &state, model::ShardId shard)
{
	const auto set = state.shards.find(shard);
	const uint64_t stamp = state.stored.number << 32 ^ (set ? set->replicas().routing() : 0);
	return stamp & ((uint64_t{1} << rows::kStampBits) - 1);
}

/* ---- which shards ---- */

/* The values of `column = x` or `column = ANY (x)`, without NULL. Unset for any other condition. */
std::optional<std::vector<rows::Field>> fields_equal_to(const RowTree &condition, std::string_view column)
{
	const std::vector<RowTree> &sides = condition.arguments;
	if ((condition.kind != rows::Node::kOperator && condition.kind != rows::Node::kAny) || condition.name != "=")
		return std::nullopt;
	const size_t own = sides[0].is_column(column) ? 0 : 1;
	const model::RowValue *value = sides[1 - own].value;
	if (!sides[own].is_column(column) || !value || value->type != sides[own].type)
		return std::nullopt;
	std::vector<rows::Field> values = value->elements();
	std::erase(values, std::nullopt);
	return values;
}

void keep_keys(const std::vector<rows::Field> &values, std::vector<ReadPart> *parts)
{
	std::set<std::optional<model::ShardKey>> keys;
	for (const rows::Field &value : values)
		keys.insert(shard::key_of_jsonb(*value));
	if (!keys.contains(std::nullopt)) /* 1.0 is no key, but equals one */
		std::erase_if(*parts, [&](const ReadPart &part) { return !keys.contains(part.group->key); });
}

void keep_owners(const std::vector<rows::Field> &ids, std::vector<ReadPart> *parts)
{
	std::set<model::ShardId> owners;
	const shard::ShardGroup *group = nullptr;
	for (const ReadPart &part : *parts) {
		if (std::exchange(group, part.group) == part.group)
			continue;
		const size_t all = owners.size() + group->ring.shards().size();
		for (auto id = ids.begin(); id != ids.end() && owners.size() < all; id++)
			if (model::is_point_id(**id))
				owners.insert(group->ring.shard_of(postgres::read_point_id(**id)));
	}
	std::erase_if(*parts, [&](const ReadPart &part) { return !owners.contains(part.shard); });
}

/* By ascending key. */
std::vector<ReadPart> parts_for(const State &state, const RowQuery &query, const shard::Selector &selector = {})
{
	std::vector<ReadPart> parts = state.shards.layout().for_read(selector);
	const std::string key = has_shard_keys(state) ? shard::table_columns(state.schema, true).back().name : "";
	if (!key.empty() && !query.has_key && query.kind != rows::Read::kSnapshot) /* a snapshot has no points */
		throw model::wrong_input("The collection has shard keys, so its table needs the column " + key + " jsonb")
			.with_sqlstate(model::kColumnMismatch);
	for (const RowTree &condition : query.conditions) {
		if (const auto keys = key.empty() ? std::nullopt : fields_equal_to(condition, key))
			keep_keys(*keys, &parts);
		if (const auto ids = query.kind == rows::Read::kSnapshot ? std::nullopt : fields_equal_to(condition, "id"))
			keep_owners(*ids, &parts);
	}
	return parts;
}

/* ---- their rows ---- */

std::string key_text(const ReadPart &part)
{
	return part.group->key ? shard::key_json(*part.group->key) : "";
}

struct ShardRow {
	shard::Row row;
	uint64_t stamp, key_hash;
	std::optional<double> distance;
};

struct RowCursor {
	std::optional<model::ShardKey> key;
	std::optional<PointId> from;
};

class RowReader {
public:
	RowReader(const State &state, const model::SharedRowQuery &query, const shard::ReadOptions &options)
		: state_(state), query_(query), options_(options)
	{
	}

	const std::vector<ShardRow> &rows() const { return rows_; }

	/* Adds the shards' rows. Returns the first id at which the limit has ended one of them. */
	std::optional<PointId> ask(std::span<const ReadPart> parts, uint64_t limit, const std::optional<PointId> &from = {})
	{
		std::list<shard::ReadRequest> requests;
		ShardCalls<shard::ReadAnswer> calls;
		for (const ReadPart &part : parts) {
			const shard::ReplicaSet &set = replicas_of(part);
			requests.emplace_back(shard::RowRead{query_, part.own_points, key_text(part), from, limit});
			add_read(
				part.shard, [&] { return set.read(state_.schema, requests.back(), options_); }, &calls);
		}
		std::optional<PointId> end;
		auto part = parts.begin();
		for (shard::ReadAnswer &answer : calls.results()) {
			auto &found = std::get<shard::Rows>(answer);
			if (limit > 0 && found.rows.size() == limit && (!end || precedes(found.rows.back().id, *end)))
				end = found.rows.back().id;
			add(*part++, std::move(found));
		}
		return end;
	}

	void search(std::span<const ReadPart> parts)
	{
		ask(parts, query_->limit);
		std::ranges::stable_sort(rows_, [this](const ShardRow &a, const ShardRow &b) {
			return query_->direction.precedes(a.distance, b.distance);
		});
		rows_.resize(std::min<size_t>(rows_.size(), query_->limit));
	}

	/* The caller merges them, since it has the operators of their types. */
	void gather(std::span<const ReadPart> parts)
	{
		constexpr uint64_t kMostFirstRows = 65'536, kMostGroupBytes = 64 << 20;
		const bool has_groups = query_->kind == rows::Read::kGroups;
		const bool is_too_many = !has_groups && query_->limit * parts.size() > kMostFirstRows;
		if (!is_too_many && !parts.empty())
			ask(parts, has_groups ? std::bit_floor(kMostGroupBytes / parts.size()) : query_->limit);
		if (is_too_many || count_ > 0) {
			rows_.clear();
			next_.emplace();
		}
	}

	/* The ring spreads ids evenly, so each shard gives its share of the page and few rows are read twice. */
	void scan(std::span<const ReadPart> parts)
	{
		constexpr uint64_t kLeastShare = 16, kMostBytes = 8 << 20;
		uint64_t bytes = 0;
		const RowCursor start = read_cursor();
		for (auto first = parts.begin(), last = first; first != parts.end() && !next_; first = last) {
			const shard::ShardGroup *group = first->group;
			last = std::find_if(first, parts.end(), [group](const ReadPart &part) { return part.group != group; });
			if (group->key < start.key)
				continue;
			if (rows_.size() > query_->limit / 2) {
				next_ = {group->key, std::nullopt};
				break;
			}
			const auto earlier = static_cast<ptrdiff_t>(rows_.size());
			const uint64_t share = std::bit_ceil(std::max(query_->limit / (last - first), kLeastShare));
			auto end = ask({first, last}, share + 1, group->key == start.key ? start.from : std::nullopt);
			const auto id_of = [](const ShardRow &found) { return found.row.id; };
			const auto in_order = [this](const PointId &a, const PointId &b) { return precedes(a, b); };
			std::ranges::sort(rows_.begin() + earlier, rows_.end(), in_order, id_of);
			const auto excess = std::find_if(rows_.begin() + earlier, rows_.end(), [&bytes](const ShardRow &found) {
				return std::exchange(bytes, bytes + found.row.fields.size()) > kMostBytes;
			});
			if (excess != rows_.end() && (!end || precedes(excess->row.id, *end)))
				end = excess->row.id;
			if (!end)
				continue;
			rows_.erase(std::ranges::lower_bound(rows_.begin() + earlier, rows_.end(), *end, in_order, id_of),
						rows_.end());
			next_ = {group->key, end};
		}
	}

	std::string answer() const
	{
		constexpr size_t kHeadBytes = 40;
		size_t bytes = 0;
		for (const ShardRow &found : rows_)
			bytes += kHeadBytes + found.row.fields.size();
		std::string out;
		out.reserve(bytes);
		rows::put_number(out, count_of_answer());
		rows::put_field(out, next_ ? rows::Field(write_cursor(*next_)) : std::nullopt);
		for (const ShardRow &found : rows_) {
			rows::put_field(out, postgres::binary_point_id(found.row.id));
			rows::put_number(out, found.stamp);
			rows::put_number(out, found.key_hash);
			out += found.row.fields;
		}
		return out;
	}

private:
	uint64_t count_of_answer() const
	{
		if (query_->kind != rows::Read::kSnapshot)
			return query_->kind == rows::Read::kCount ? count_ : rows_.size();
		const auto &shards = state_.shards.all();
		return shards.empty() ? 0 : uint64_t{shards.rbegin()->first} + 1;
	}

	bool precedes(const PointId &a, const PointId &b) const
	{
		return query_->kind == rows::Read::kScanDown ? b < a : a < b;
	}

	const shard::ReplicaSet &replicas_of(const ReadPart &part) const
	{
		if (part.is_paused && options_.consistency.kind == model::ReadConsistency::kAll)
			throw shard::Rerouted("the collection is switching its shards");
		if (const auto set = state_.shards.find(part.shard))
			return *set;
		throw model::Error(model::ErrorKind::kUnavailable,
						   fmt::format("Shard {} of collection `{}` has no replica, because its peer was removed",
									   part.shard, state_.stored.name));
	}

	void add(const ReadPart &part, shard::Rows found)
	{
		const std::string key = key_text(part);
		const uint64_t hash =
			key.empty() ? 0 : sip_hash(reinterpret_cast<const unsigned char *>(key.data()), key.size());
		const uint64_t stamp = query_->kind == rows::Read::kWriters ? part.shard : row_stamp(state_, part.shard);
		count_ += found.count;
		for (shard::Row &row : found.rows) {
			const rows::Field bytes = rows::Reader(row.fields).field();
			const auto distance = bytes ? std::optional(postgres::read_float8(*bytes)) : std::nullopt;
			rows_.push_back({std::move(row), stamp, hash, distance});
		}
	}

	std::string write_cursor(const RowCursor &cursor) const
	{
		std::string out;
		rows::put_number(out, state_.stored.number);
		rows::put_field(out, cursor.key ? postgres::binary_jsonb(shard::key_json(*cursor.key)) : "");
		rows::put_field(out, cursor.from ? postgres::binary_point_id(*cursor.from) : "");
		return out;
	}

	RowCursor read_cursor() const
	{
		if (!query_->cursor)
			return {};
		rows::Reader in(*query_->cursor);
		if (in.number() != state_.stored.number)
			throw model::bad_request("The name has passed to another collection during the scan")
				.with_sqlstate(model::kConcurrentChange);
		const std::string_view key = in.field().value_or(""), id = in.field().value_or("");
		return {shard::key_of_jsonb(key),
				model::is_point_id(id) ? std::optional(postgres::read_point_id(id)) : std::nullopt};
	}

	const State &state_;
	const model::SharedRowQuery &query_;
	const shard::ReadOptions options_;
	std::vector<ShardRow> rows_;
	uint64_t count_ = 0;
	std::optional<RowCursor> next_;
};

} /* namespace */

bool has_shard_keys(const State &state)
{
	return state.stored.config.sharding_method == model::ShardingMethod::kCustom;
}

std::string read_rows(const State &state, const model::SharedRowQuery &query, const shard::ReadOptions &options)
{
	const std::vector<ReadPart> parts = parts_for(state, *query);
	RowReader reader(state, query, options);
	if (rows::is_scan(query->kind))
		reader.scan(parts);
	else if (query->kind == rows::Read::kFirst || query->kind == rows::Read::kGroups)
		reader.gather(parts);
	else if (query->kind == rows::Read::kNearest)
		reader.search(parts);
	else
		reader.ask(parts, query->kind == rows::Read::kWriters ? query->limit : 0);
	return reader.answer();
}

std::optional<PointId> first_changed(const State &state, const shard::Selector &key, const model::RowGuard &guard,
									 model::Deadline deadline)
{
	std::string ids;
	for (const auto &point : guard.read)
		rows::put_field(ids, postgres::binary_point_id(point.first));
	const model::SharedRowQuery query = model::versions_query(ids);
	RowReader reader(state, query, {deadline});
	reader.ask(parts_for(state, *query, key), std::bit_ceil(guard.read.size()));
	std::map<PointId, model::RowGuard::Seen> now;
	for (const ShardRow &found : reader.rows()) {
		rows::Reader fields(found.row.fields);
		fields.field(); /* the distance */
		now[found.row.id] = {static_cast<uint64_t>(postgres::read_int64(fields.field().value_or(""))), found.stamp};
	}
	if (guard.are_new)
		return now.empty() ? std::nullopt : std::optional(now.begin()->first);
	const auto changed = std::ranges::mismatch(guard.read, now).in1;
	return changed == guard.read.end() ? std::nullopt : std::optional(changed->first);
}

std::optional<PointId> first_rerouted(const State &state, const shard::UpdatePart &part)
{
	const model::RowGuard *guard = model::guard_of(part.operation);
	if (!guard || guard->are_new)
		return std::nullopt;
	const uint64_t stamp = row_stamp(state, part.shard);
	for (const PointId &id : model::named_ids(part.operation))
		if (guard->read.at(id).stamp != stamp)
			return id;
	return std::nullopt;
}

} /* namespace vecext::collection */
