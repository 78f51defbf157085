/*
 * own_rows.cpp: see own_rows.h.
 */
#include "foreign/own_rows.h"

namespace vecext::foreign {

namespace {

ReadColumns copy_of_columns(const ReadColumns &columns)
{
	ReadColumns copy;
	for (rows::Reader in(columns.bytes()); !in.rest().empty();) {
		const std::string_view name = in.field().value_or("");
		copy.add(name, in.field().value_or(""));
	}
	return copy;
}

std::span<IdBytes> room_for_ids(size_t count)
{
	return {static_cast<IdBytes *>(MemoryContextAllocHuge(CurrentMemoryContext, sizeof(IdBytes) * count)), count};
}

/* A server stores a missing payload as an empty object. */
rows::Field written_field(std::string_view column, const PointState &state, const IdBytes &id, rows::Field stored)
{
	const Assignment *assigned = state.find(column);
	const rows::Field value = assigned ? assigned->value : stored;
	if (column == "id")
		return view_of_id(id);
	return column == "payload" && !value ? rows::Field("\1{}") : value;
}

} /* namespace */

OwnRowTest::OwnRowTest(PlanState *node, TupleDesc table, const ReadColumns &read, List *sent_conditions, Expr *distance)
	: columns(copy_of_columns(read)), row(node, table, list_make2(sent_conditions, distance), &columns),
	  conditions(row.compile_conditions(sent_conditions)), order(row.compile(distance))
{
	if (const AttrNumber key = SpecialColumns(table).key)
		key_place = columns.add(TupleDescAttr(table, key - 1));
}

OwnRows::OwnRows(const WrittenPoints &written, OwnRowTest &test, ReadRequest *request)
	: test_(test), kind_(request->kind), direction_(request->direction), fields_(request->columns->count()),
	  sorted_(kind_, direction_)
{
	const std::span<const PointName> names = written.names(request->ids);
	ids_ = room_for_ids(names.size());
	std::ranges::transform(names, ids_.begin(), &PointName::id);
	ids_ = sorted_once(ids_);
	collect(written, names, *request);
	narrow(request);
}

/* Rows of written ids can be skipped here, but they cannot be taken out of a group or a limit. */
void OwnRows::narrow(ReadRequest *request) const
{
	constexpr size_t kMostRepeatedIds = 1000, kMostSentIds = 40'000;
	const bool can_skip = rows::is_scan(kind_) || kind_ == rows::Read::kNearest;
	if (request->ids) {
		const std::span<IdBytes> rest = room_for_ids(request->ids->size());
		request->ids = {rest.begin(), std::ranges::set_difference(*request->ids, ids_, rest.begin()).out};
	} else if (ids_.size() <= (can_skip ? kMostRepeatedIds : kMostSentIds)) {
		request->excluded = ids_;
	} else if (!can_skip) {
		request->kind = rows::Read::kScan;
	}
}

/* With shard keys, a written id may also belong to points that are not written. */
void OwnRows::collect(const WrittenPoints &written, std::span<const PointName> names, const ReadRequest &request)
{
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw row", ALLOCSET_DEFAULT_SIZES);
	const std::span<IdBytes> wanted = room_for_ids(names.size());
	size_t count = 0;
	MemoryContext before = MemoryContextSwitchTo(memory);
	for (const PointName &name : names) {
		const std::optional<PointState> state = written.state_of(name);
		if (state && state->kind == rows::Write::kInsert)
			add(name.id, &*state, nullptr);
		if (request.has_key || (state && state->kind == rows::Write::kUpdate))
			wanted[count++] = name.id;
		MemoryContextReset(memory);
	}
	MemoryContextSwitchTo(before);
	RemoteRead lookup({.table = request.table,
					   .columns = &test_.columns,
					   .has_key = request.has_key,
					   .ids = sorted_once(wanted.first(count)),
					   .counters = request.counters,
					   .serial = request.serial});
	MemoryContextSwitchTo(memory);
	for (RemoteRow stored{}; lookup.next(&stored); MemoryContextReset(memory)) {
		const std::optional<PointState> state =
			written.state_of({stored.name.id, request.has_key ? stored.field(test_.key_place) : std::nullopt});
		if (!state || state->kind == rows::Write::kUpdate)
			add(stored.name.id, state ? &*state : nullptr, &stored);
	}
	MemoryContextSwitchTo(before);
}

/* One of the last two arguments may be null. */
void OwnRows::add(const IdBytes &id, const PointState *state, const RemoteRow *stored)
{
	const Message fields, whole;
	rows::Reader columns(test_.columns.bytes()), values(stored ? stored->values : "");
	size_t read_bytes = 0;
	for (int place = 0; place < test_.columns.count(); place++, columns.field()) {
		const std::string_view column = columns.field().value_or("");
		const rows::Field value = stored ? values.field() : place == test_.key_place ? state->key : std::nullopt;
		fields.field(state ? written_field(column, *state, id, value) : value);
		read_bytes = place < fields_ ? fields.bytes().size() : read_bytes;
	}
	test_.row.load(fields.bytes());
	if (!test_.row.passes(test_.conditions))
		return;
	RemoteRow row{};
	if (const NullableDatum distance = test_.order ? test_.row.value_of(test_.order) : NullableDatum{0, true};
		!distance.isnull)
		row.distance = DatumGetFloat8(distance.value);
	put_row_head(whole, id, stored ? stored->stamp : 0, row.distance);
	whole.append(fields.bytes().substr(0, read_bytes));
	row.whole = whole.bytes();
	sorted_.add(row);
}

bool OwnRows::comes_first(const RemoteRow &own, const RemoteRow &other) const
{
	if (kind_ == rows::Read::kNearest)
		return direction_.precedes(own.distance, other.distance);
	return !rows::is_scan(kind_) || (own.name.id < other.name.id) == (kind_ == rows::Read::kScan);
}

bool OwnRows::next(RemoteRead &read, RemoteRow *row)
{
	if (!has_read_own_)
		has_own_ = sorted_.next(fields_, &own_);
	while (!has_read_other_) {
		has_other_ = read.next(&other_);
		has_read_other_ =
			!has_other_ || other_.kind != RemoteRow::kPoint || !std::ranges::binary_search(ids_, other_.name.id);
	}
	const bool takes_own = has_own_ && (!has_other_ || comes_first(own_, other_));
	*row = takes_own ? own_ : other_;
	has_read_own_ = !takes_own;
	has_read_other_ = takes_own || !has_other_;
	return takes_own || has_other_;
}

void OwnRows::end()
{
	sorted_.end();
}

} /* namespace vecext::foreign */
