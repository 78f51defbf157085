/*
 * relay.cpp: see relay.h.
 */
#include "resharding/relay.h"

#include <algorithm>

#include "collection/usage_meter.h"
#include "model/error.h"
#include "shard/routing/layout.h"

namespace vecext::resharding {

using model::PointId;
using model::Record;
using Ids = std::vector<PointId>;

namespace {

constexpr size_t kMostInPiece = 2048, kIdsAtOnce = 5000;
constexpr uint64_t kPieceBytes = 4 << 20;

const shard::Selection kWholePoints{{model::PayloadSelection::kAll, {}}, {model::VectorSelection::kAll, {}}};
const shard::Selection kOnlyIds{{model::PayloadSelection::kNone, {}}, {model::VectorSelection::kNone, {}}};

std::vector<Record> page_of(LedShard &shard, const shard::ScrollPage &page)
{
	return std::get<std::vector<Record>>(shard.read(page));
}

std::vector<Record> among(LedShard &shard, std::span<const PointId> ids, const shard::SharedFilter &filter,
						  const shard::Selection &selection)
{
	if (ids.empty())
		return {};
	const auto named = std::make_shared<model::Filter>();
	named->must.emplace_back(model::HasIdCondition{{ids.begin(), ids.end()}});
	return page_of(shard, {std::nullopt, ids.size(), shard::both(named, filter), selection});
}

Ids ids_of(const std::vector<Record> &records)
{
	Ids ids;
	ids.reserve(records.size());
	for (const Record &record : records)
		ids.push_back(record.id);
	return ids;
}

void delete_points(LedShard &shard, Ids ids)
{
	if (!ids.empty())
		shard.update(model::DeletePoints{{std::move(ids), std::nullopt, true}, std::nullopt});
}

/* Of these ascending ids, the target loses those that the source lacks. Returns the others. */
Ids drop_missing(const RelayEnds &ends, std::span<const PointId> ids)
{
	Ids present = ids_of(among(ends.source, ids, ends.at_source, kOnlyIds)), missing;
	std::ranges::set_difference(ids, present, std::back_inserter(missing));
	if (!ends.keeps_target)
		delete_points(ends.target, ids_of(among(ends.target, missing, ends.at_target, kOnlyIds)));
	return present;
}

std::span<const PointId> take_front(std::span<const PointId> *ids, size_t most)
{
	const std::span<const PointId> front = ids->first(std::min(ids->size(), most));
	*ids = ids->subspan(front.size());
	return front;
}

/* Of a page that was read with one more than its size. */
std::optional<PointId> take_next(std::vector<Record> *page, size_t size)
{
	if (page->size() <= size)
		return std::nullopt;
	const PointId next = page->back().id;
	page->pop_back();
	return next;
}

} /* namespace */

bool Relay::step(const RelayEnds &ends)
try {
	model::RelayCursor cursor = cursor_.value_or(model::RelayCursor{UINT64_MAX});
	const bool has_all_changes = bring_changes(ends, &cursor);
	cursor_ = cursor;
	if (prune_from_)
		prune_piece(ends, *prune_from_);
	if (!prune_from_ && cursor.copy_from)
		copy_piece(ends, &cursor);
	cursor_ = cursor;
	return has_all_changes && !cursor.copy_from;
} catch (const std::exception &) {
	piece_ = 1; /* the next points may be too large for the source's memory */
	throw;
}

/* The rows are read after the journal, so they are at least as new as the cursor says. */
bool Relay::bring_changes(const RelayEnds &ends, model::RelayCursor *cursor)
{
	const auto changes = std::get<shard::ChangedIds>(ends.source.read(shard::ChangesRead{cursor->operation}));
	if (changes.last_column > ends.last_column)
		throw model::Error(model::ErrorKind::kUnavailable, "this peer has not yet added the source's newest vector");
	if (changes.is_lost) {
		*cursor = {changes.operation, PointId()};
		if (!ends.keeps_target)
			prune_from_ = PointId();
	}
	for (std::span<const PointId> rest = changes.ids; !rest.empty();)
		bring(ends, take_front(&rest, kIdsAtOnce));
	cursor->operation = changes.operation;
	return !changes.has_more;
}

/* Most ids belong elsewhere, so they are sorted out before any row is read or written. A point that
 * the source loses in between is among the next changes. */
void Relay::bring(const RelayEnds &ends, std::span<const PointId> ids)
{
	const Ids present = drop_missing(ends, ids);
	for (std::span<const PointId> rest = present; !rest.empty();)
		store(ends, among(ends.source, take_front(&rest, piece_), ends.at_source, kWholePoints));
}

void Relay::prune_piece(const RelayEnds &ends, PointId from)
{
	std::vector<Record> page = page_of(ends.target, {from, kIdsAtOnce + 1, ends.at_target, kOnlyIds});
	const std::optional<PointId> next = take_next(&page, kIdsAtOnce);
	drop_missing(ends, ids_of(page));
	prune_from_ = next;
}

void Relay::copy_piece(const RelayEnds &ends, model::RelayCursor *cursor)
{
	std::vector<Record> page = page_of(ends.source, {cursor->copy_from, piece_ + 1, ends.at_source, kWholePoints});
	const std::optional<PointId> next = take_next(&page, piece_);
	const size_t count = page.size();
	store(ends, std::move(page));
	cursor->copy_from = next;
	cursor->copied += count;
}

/* The vectors are as they are stored, so they skip the normalization that clients' vectors get. */
void Relay::store(const RelayEnds &ends, std::vector<Record> records)
{
	if (records.empty())
		return;
	model::UpdateOperation operation = model::UpsertPoints();
	std::vector<model::Point> &points = std::get<model::UpsertPoints>(operation).points;
	for (Record &record : records)
		points.push_back(
			{record.id, std::move(record.vectors).value_or(model::NamedVectors()), std::move(record.payload)});
	const collection::Traffic traffic = collection::traffic_of(operation);
	const uint64_t point_bytes = (traffic.payload_bytes + traffic.vector_bytes) / points.size() + 1;
	piece_ = std::clamp<size_t>(kPieceBytes / point_bytes, 1, std::min(4 * piece_, kMostInPiece));
	ends.target.update(operation);
}

std::optional<PointId> clean_piece(LedShard &shard, const shard::SharedFilter &rows, PointId from)
{
	std::vector<Record> page = page_of(shard, {from, kIdsAtOnce + 1, rows, kOnlyIds});
	const std::optional<PointId> next = take_next(&page, kIdsAtOnce);
	delete_points(shard, ids_of(page));
	return next;
}

} /* namespace vecext::resharding */
