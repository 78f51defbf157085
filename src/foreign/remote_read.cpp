/*
 * remote_read.cpp: see remote_read.h.
 */
#include <bit>
#include <utility>

#include "foreign/remote_read.h"

extern "C" {
#include "catalog/pg_collation.h"
#include "port/pg_bswap.h"
}

#include "foreign/aliases.h"
#include "foreign/client.h"
#include "foreign/collations.h"
#include "foreign/serial_reads.h"
#include "foreign/shard_keys.h"
#include "hnsw/pages/options.h"
#include "inverted/pages/options.h"
#include "pages/recall.h"
#include "pg/arena.h"

namespace vecext::foreign {

namespace {

constexpr uint64 kGrowth = 4;
constexpr uint64 kMostSearched = 10'000, kLargestPage = 4096;
constexpr size_t kPageBytes = 2 << 20, kSearchBytes = 64 << 20;

/* Most such parts fit one page. */
constexpr size_t kIdsInPart = 3072;

void put_id_list(const Message &out, std::span<const IdBytes> ids, bool is_array)
{
	out.field(is_array ? "point_id[]" : "point_id");
	if (is_array)
		out.number(ids.size() * (rows::kIdBytes + 1) + 1);
	for (const IdBytes &id : ids)
		out.field(view_of_id(id));
}

void put_id_condition(const Message &out, rows::Node kind)
{
	out.number(kind);
	out.field(kind == rows::Node::kAll ? "<>" : "=");
	out.number(2);
	out.number(rows::Node::kColumn);
	out.field("id");
	out.field("point_id");
	out.number(rows::Node::kValue);
}

void put_search_settings(const Message &out)
{
	out.number(hnsw::hnsw_ef_search);
	out.number(inverted::inverted_candidates);
	const auto rescore = static_cast<hnsw::Rescore>(hnsw::hnsw_rescore);
	out.number(rescore == hnsw::Rescore::kAuto ? 0 : rescore == hnsw::Rescore::kOn ? 1 : 2);
	out.number(std::bit_cast<uint64_t>(hnsw::hnsw_oversampling));
	out.number(pages::exact_search);
}

void put_additions(const Message &out, const TreeNeeds &needs, rows::Read kind, std::string_view lists)
{
	for (const char *setting : {"DateStyle", "TimeZone"})
		out.field(needs.has_times ? rows::Field(GetConfigOption(setting, false, false)) : std::nullopt);
	out.number(kind == rows::Read::kFirst && orders_by_code_point(DEFAULT_COLLATION_OID));
	out.field(OidIsValid(needs.id_type) ? rows::Field(listed_type(needs.id_type)) : std::nullopt);
	out.append(lists.empty() ? std::string_view("\0\0\0", 3) : lists);
}

bool is_about_snapshots(rows::Read kind)
{
	return kind == rows::Read::kSnapshot || kind == rows::Read::kWriters;
}

char *path_of_read(const ReadRequest &read)
{
	return psprintf("%s&consistency=%s&target_recall=%.17g&raise_ef_search=%s", rows_path_to_read(read.table),
					is_about_snapshots(read.kind) ? "all" : read_consistency, hnsw::hnsw_target_recall,
					hnsw::raises_ef_search() ? "true" : "false");
}

} /* namespace */

int ReadColumns::add(std::string_view name, std::string_view type)
{
	rows::Reader known(names_.bytes());
	for (int place = 0; place < count_; place++, known.field())
		if (known.field() == name)
			return place;
	names_.field(name);
	names_.field(type);
	return count_++;
}

RemoteRead::RemoteRead(const ReadRequest &request)
	: request_(request), memory_(CurrentMemoryContext),
	  answer_memory_(AllocSetContextCreate(memory_, "vecext_fdw answer", ALLOCSET_DEFAULT_SIZES)),
	  path_(path_of_read(request)), limit_(request.limit)
{
	if (request.ids)
		parts_ = request.kind == rows::Read::kNearest ? std::min<size_t>(request.ids->size(), 1)
													  : (request.ids->size() + kIdsInPart - 1) / kIdsInPart;
	if (request.ids && rows::is_scan(request.kind) && limit_ == ReadRequest::kUsualLimit)
		limit_ = std::clamp<uint64>(2 * request.ids->size(), limit_, kLargestPage);
	begin_part();
}

void RemoteRead::begin_part()
{
	kind_ = request_.kind;
	if (kind_ == rows::Read::kFirst)
		limit_ = request_.limit;
	cursor_.reset();
	is_last_ = false;
}

std::span<const IdBytes> RemoteRead::ids_of_part() const
{
	if (request_.kind == rows::Read::kNearest)
		return *request_.ids;
	const size_t first = (request_.kind == rows::Read::kScanDown ? parts_ - 1 - part_ : part_) * kIdsInPart;
	return request_.ids->subspan(first, std::min(kIdsInPart, request_.ids->size() - first));
}

/* The excluded ids come early, so that no later condition fails on an outdated row. */
void RemoteRead::write_message(rows::Read kind)
{
	const ReadRequest &read = request_;
	const Message &out = message_;
	const bool has_lists = kind == rows::Read::kFirst || kind == rows::Read::kGroups || kind == rows::Read::kTextCounts;
	const SentTrees additions = has_lists ? read.additions : SentTrees{};
	const std::span<const IdBytes> ids = read.ids ? ids_of_part() : std::span<const IdBytes>();
	const int id_lists = (ids.empty() ? 0 : 1) + (read.excluded.empty() ? 0 : 1);
	resetStringInfo(out.text);
	const uint64 version = is_about_snapshots(kind) ? rows::kSnapshotVersion
						   : read.needs.is_new      ? rows::kNewestVersion
													: rows::kFirstVersion;
	out.number(version);
	out.number(read.order.value_count + id_lists + read.conditions.value_count + read.join_keys.value_count +
			   additions.value_count);
	out.append(read.order.values);
	if (!ids.empty())
		put_id_list(out, ids, ids.size() > 1);
	if (!read.excluded.empty())
		put_id_list(out, read.excluded, true);
	for (const SentTrees *part : {&read.conditions, &read.join_keys, &additions})
		out.append(part->values);

	const bool has_columns = kind != rows::Read::kGroups && kind != rows::Read::kCount;
	out.number(has_columns ? read.columns->count() : 0);
	out.append(has_columns ? read.columns->bytes() : "");
	out.number(limit_);
	out.field(cursor_);
	put_search_settings(out);
	out.number(kind);
	out.number(read.has_key);

	out.number(read.order.count);
	out.append(read.order.trees);
	out.number(id_lists + read.conditions.count + read.join_keys.count);
	if (!ids.empty())
		put_id_condition(out, ids.size() > 1 ? rows::Node::kAny : rows::Node::kOperator);
	if (!read.excluded.empty())
		put_id_condition(out, rows::Node::kAll);
	out.append(read.conditions.trees);
	out.append(read.join_keys.trees);
	out.number(read.direction.descending);
	out.number(read.direction.nulls_first);
	if (version > rows::kFirstVersion)
		put_additions(out, read.needs, kind, additions.trees);
}

/* Replaces the last answer. */
void RemoteRead::fetch(rows::Read kind)
{
	write_message(kind);
	MemoryContextReset(answer_memory_);
	MemoryContext before = MemoryContextSwitchTo(answer_memory_);
	Reply reply = try_request(request_.table.endpoint, {"POST", path_, message_.bytes()});
	/* The rows of one read must come from one collection. */
	if (!std::exchange(has_asked_, true) && reply.sqlstate == ERRCODE_T_R_SERIALIZATION_FAILURE &&
		follow_moved_alias(request_.table)) {
		path_ = MemoryContextStrdup(memory_, path_of_read(request_));
		reply = try_request(request_.table.endpoint, {"POST", path_, message_.bytes()});
	}
	if (reply.sqlstate == 0 && request_.serial)
		note_answer(request_.serial, {"POST", path_, message_.bytes()},
					request_.ids ? ids_of_part() : std::span<const IdBytes>(),
					{kind == rows::Read::kGroups ? request_.additions.count : request_.columns->count(),
					 request_.key_place, kind == rows::Read::kNearest},
					reply.body);
	MemoryContextSwitchTo(before);
	if (reply.sqlstate != 0 && request_.failure) {
		*request_.failure = reply;
		unread_ = {};
		is_last_ = true;
		return;
	}
	if (reply.sqlstate != 0 && request_.needs.is_new && reply.body.ends_with(rows::kUnknownVersion)) {
		if (kind == rows::Read::kTextCounts)
			ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
							errmsg("the statistics of a collection need version 0.4.0 on all its peers")));
		forget_new_reads();
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("a peer of collection \"%s\" is too old for this statement's plan", request_.table.collection),
				 errhint("Repeat the statement.")));
	}
	if (reply.sqlstate != 0)
		raise_failure(reply);
	unread_ = rows::Reader(reply.body);
	count_ = unread_.number();
	cursor_ = unread_.field();
	batch_ = unread_.rest();
	if (unread_.has_failed() || (kind == rows::Read::kCount && !batch_.empty()))
		refuse_answer();
	is_last_ = kind == rows::Read::kNearest ? count_ < limit_ : !cursor_;
	if (request_.counters) {
		request_.counters->requests++;
		request_.counters->rows += kind == rows::Read::kCount ? 1 : static_cast<int64>(count_);
	}
}

bool RemoteRead::next(RemoteRow *row)
{
	MemoryContext before = MemoryContextSwitchTo(memory_);
	for (; part_ < parts_ && !next_in_part(row); part_++)
		begin_part();
	MemoryContextSwitchTo(before);
	return part_ < parts_;
}

void RemoteRead::end()
{
	if (sorted_)
		sorted_->end();
}

bool RemoteRead::next_in_part(RemoteRow *row)
{
	if (kind_ == rows::Read::kNearest)
		return next_nearest(row);
	if (rows::is_scan(kind_))
		return next_scanned(row);
	const bool is_first_call = !is_last_;
	if (is_first_call)
		fetch(kind_);
	if (kind_ == rows::Read::kCount) {
		*row = {.kind = RemoteRow::kCount, .count = count_};
		return is_first_call;
	}
	if (!is_last_) {
		kind_ = rows::Read::kScan;
		cursor_.reset();
		limit_ = ReadRequest::kUsualLimit;
		return next_scanned(row);
	}
	if (kind_ == rows::Read::kFirst || is_about_snapshots(kind_))
		return read_row(unread_, request_.columns->count() + (is_about_snapshots(kind_) ? 1 : 0), row);
	const bool is_found = read_row(unread_, request_.additions.count, row);
	row->kind = RemoteRow::kGroup;
	return is_found;
}

bool RemoteRead::next_scanned(RemoteRow *row)
{
	while (!read_row(unread_, request_.columns->count(), row)) {
		if (is_last_)
			return false;
		fetch(kind_ == rows::Read::kScanDown ? kind_ : rows::Read::kScan);
		const uint64 fitting = kPageBytes / (batch_.size() / std::max<uint64>(count_, 1) + 1);
		limit_ = std::clamp<uint64>(std::min(kGrowth * limit_, fitting), 1, kLargestPage);
	}
	return true;
}

/* ---- searches ---- */

bool RemoteRead::next_nearest(RemoteRow *row)
{
	while (next_candidate(row)) {
		if (returned_ && hash_search(returned_, &row->name, HASH_FIND, nullptr))
			continue;
		const bool is_late = has_farthest_ && request_.direction.precedes(row->distance, farthest_);
		farthest_ = is_late ? farthest_ : row->distance;
		has_farthest_ = true;
		if (!is_late || request_.sorted_above)
			return true;
	}
	return false;
}

bool RemoteRead::next_candidate(RemoteRow *row)
{
	while (!sorted_) {
		if (read_row(unread_, request_.columns->count(), row))
			return true;
		if (is_last_)
			return false;
		remember_batch();
		if (limit_ > kMostSearched || kGrowth * batch_.size() > kSearchBytes) {
			sort_all();
			break;
		}
		fetch(rows::Read::kNearest);
		limit_ *= kGrowth;
	}
	return sorted_->next(request_.columns->count(), row);
}

void RemoteRead::remember_batch()
{
	if (!returned_ && !batch_.empty()) {
		HASHCTL table{};
		table.keysize = table.entrysize = sizeof(PointName);
		table.hcxt = memory_;
		returned_ =
			hash_create("vecext_fdw rows", static_cast<long>(limit_), &table, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	}
	RemoteRow row{};
	for (rows::Reader in(batch_); read_row(in, request_.columns->count(), &row);)
		hash_search(returned_, &row.name, HASH_ENTER, nullptr);
}

void RemoteRead::sort_all()
{
	sorted_.emplace(rows::Read::kNearest, request_.direction);
	limit_ = ReadRequest::kUsualLimit;
	for (RemoteRow row{}; next_scanned(&row);)
		sorted_->add(row);
}

/* ---- versions ---- */

StoredVersions::StoredVersions(const RemoteTable &table, std::string_view key_column, const IdsUnderKeys &points,
							   SerialTable *serial)
{
	columns_.add("version", "bigint");
	if (!key_column.empty())
		columns_.add(key_column, "jsonb");
	ReadRequest request = read_of_points(table, key_column, points);
	request.columns = &columns_;
	request.serial = serial;
	read_.emplace(request);
}

bool StoredVersions::next(StoredVersion *found)
{
	RemoteRow row{};
	if (!read_->next(&row))
		return false;
	*found = {{row.name.id, columns_.count() > 1 ? row.field(1) : std::nullopt},
			  version_in(row.field(0).value_or("")),
			  row.stamp};
	return true;
}

std::span<const StoredVersion> StoredVersions::sorted()
{
	ArenaVector<StoredVersion> all;
	all.init(pg::context_arena(CurrentMemoryContext), 0);
	for (StoredVersion found{}; next(&found);)
		all.push_back(found);
	std::ranges::sort(all, {}, &StoredVersion::rank);
	return {all.begin(), all.end()};
}

uint64 version_in(std::string_view bytes)
{
	uint64 bits = 0;
	bytes.copy(reinterpret_cast<char *>(&bits), sizeof(bits));
	return pg_ntoh64(bits);
}

} /* namespace vecext::foreign */
