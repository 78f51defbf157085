/*
 * reservations.cpp: see reservations.h.
 */
#include <algorithm>
#include <new>
#include <utility>

#include "vecext/commit_format.h"

#include "foreign/reservations.h"

extern "C" {
#include "access/xact.h"
#include "storage/proc.h"
#include "utils/fmgrprotos.h"
#include "utils/guc.h"
#include "utils/timestamp.h"
}

#include "foreign/aliases.h"
#include "foreign/deployments.h"
#include "foreign/own_tables.h"
#include "foreign/shard_snapshots.h"

namespace vecext::foreign {

namespace {

constexpr int kStepBytes = 900'000; /* below the least service.max_request_size_mb */
constexpr std::string_view kEmptyReceipt("\0\0", 2);

struct WantedCollection {
	RemoteTable remote;
	uint64 identity;
	WantedCollection *next;
	List *parts;      /* of StringInfo: the points of each step; never empty */
	uint8 serial = 0; /* rows::SerialFlags */
	bool is_load = false, is_in_session = false;
	std::string_view receipt = kEmptyReceipt;
	std::optional<uint64> deployment{}; /* once it was asked for */

	uint64 transaction() const { return rows::Reader(receipt).number(); }
	bool is_held() const { return receipt != kEmptyReceipt; }
};

struct CommitReservations {
	WantedCollection *collections; /* in the order in which all commits take them */
	uint64 commit;
	TimestampTz renewed;
} reserved;

WantedCollection *find_wanted(const RemoteTable &table)
{
	WantedCollection *wanted = reserved.collections;
	while (wanted && !is_same_collection(wanted->remote, table))
		wanted = wanted->next;
	return wanted;
}

uint64 kept_deployment(WantedCollection &wanted)
{
	return wanted.deployment ? *wanted.deployment : wanted.deployment.emplace(deployment_of(wanted.remote));
}

/* Deployments come first, because a commit also waits for one of a node's few transactions. Each database has its own
 * names for the servers, so they are asked. Only their leaders tell a cluster's collection from its clone. */
bool comes_before(WantedCollection &a, WantedCollection &b)
{
	if (a.remote.endpoint.server == b.remote.endpoint.server)
		return a.identity < b.identity;
	const std::pair rank(kept_deployment(a), a.identity), other(kept_deployment(b), b.identity);
	if (rank != other || rank.first == 0)
		return rank < other;
	return std::ranges::lexicographical_compare(leaders_of(a.remote), leaders_of(b.remote));
}

WantedCollection &wanted_collection(const RemoteTable &table)
{
	if (WantedCollection *known = find_wanted(table)) {
		known->remote = table;
		return *known;
	}
	auto *added = new (palloc(sizeof(WantedCollection)))
		WantedCollection{table, hold_to_collection(table), nullptr, list_make1(makeStringInfo())};
	WantedCollection **place = &reserved.collections;
	while (*place && comes_before(**place, *added))
		place = &(*place)->next;
	added->next = std::exchange(*place, added);
	return *added;
}

enum class StepRoute : uint8_t { kOfWrites, kOfReads };

Reply send_step(const WantedCollection &wanted, rows::Step step, StepRoute route = StepRoute::kOfWrites,
				rows::Share share = rows::Share::kAll, std::string_view points = {})
{
	const Message out;
	out.number(rows::kStepVersion);
	out.number(step);
	out.number(Max(reserved.commit, uint64{1})); /* kAwaitTurn needs no commit */
	out.append(wanted.receipt);
	out.number(share);
	out.number(share != rows::Share::kFurther ? wanted.serial : 0);
	if (!points.empty())
		out.append(points);
	const bool only_reads = route == StepRoute::kOfReads;
	const char *path = psprintf("%s%s", rows_path(wanted.remote), only_reads ? "&step=true" : "");
	if (wanted.is_held()) /* the server then gives it memory ahead of the updates that wait for it */
		path = psprintf("%s&commit=" UINT64_FORMAT, path, reserved.commit);
	const Reply reply = try_request(wanted.remote.endpoint, {.method = only_reads ? "POST" : "PUT",
															 .path = path,
															 .body = out.bytes(),
															 .changes = step == rows::Step::kCommit});
	pfree(out.text->data);
	return reply;
}

void reserve_collection(WantedCollection *wanted)
{
	const int steps = list_length(wanted->parts);
	rows::Share share = steps > 1 || wanted->is_load ? rows::Share::kFirst : rows::Share::kAll;
	for (int i = 0; i < steps; i++, share = rows::Share::kFurther) {
		require_reservations();
		const Message points{static_cast<StringInfo>(list_nth(wanted->parts, i))};
		const Reply reply = send_step(*wanted, rows::Step::kReserve, StepRoute::kOfWrites, share, points.bytes());
		if (reply.sqlstate == 0)
			wanted->receipt = reply.body;
		else if (reply.sqlstate == ERRCODE_INSUFFICIENT_PRIVILEGE && (wanted->serial & rows::kHasRead))
			return await_turn(wanted->remote);
		else if (reply.sqlstate == ERRCODE_INSUFFICIENT_PRIVILEGE || reply.body.ends_with(rows::kUnknownStep))
			return;
		else
			raise_failure(reply);
	}
}

WantedCollection *first_with_transaction()
{
	WantedCollection *wanted = reserved.collections;
	while (wanted && wanted->transaction() == 0)
		wanted = wanted->next;
	return wanted;
}

/* Those that the key may only read, in the transaction that the others have begun. */
void declare_refused_reads()
{
	const WantedCollection *open = first_with_transaction();
	for (const WantedCollection *wanted = reserved.collections; open && wanted; wanted = wanted->next) {
		if (wanted->is_held() || wanted->is_in_session || !(wanted->serial & rows::kHasRead))
			continue;
		WantedCollection reader = *wanted;
		reader.serial = rows::kHasRead;
		reader.receipt = open->receipt;
		if (const Reply reply = send_step(reader, rows::Step::kReserve, StepRoute::kOfReads); reply.sqlstate != 0)
			raise_failure(reply);
	}
}

/* A server before 0.5.0 has no number, but holds nothing anyway. */
bool has_several_deployments()
{
	WantedCollection *first = nullptr;
	for (WantedCollection *wanted = reserved.collections; wanted; wanted = wanted->next) {
		if (wanted->is_in_session)
			continue;
		first = first ? first : wanted;
		if (wanted->remote.endpoint.server != first->remote.endpoint.server &&
			kept_deployment(*wanted) != kept_deployment(*first))
			return true;
	}
	return false;
}

void take_turn_in_session(const WantedCollection &wanted)
{
	limit_lock_waits(wanted.remote.endpoint.timeout);
	if (wanted.serial & rows::kTakesTurn)
		DirectFunctionCall2(pg_advisory_xact_lock_int4, Int32GetDatum(rows::kTurnLock),
							Int32GetDatum(rows::key_of_turn(wanted.identity)));
}

} /* namespace */

void want_point(const RemoteTable &table, const IdBytes &id, rows::Field key)
{
	List *&parts = wanted_collection(table).parts;
	if (static_cast<StringInfo>(llast(parts))->len >= kStepBytes)
		parts = lappend(parts, makeStringInfo());
	const Message points{static_cast<StringInfo>(llast(parts))};
	points.field(view_of_id(id));
	points.field(key);
}

void want_turn(const RemoteTable &table)
{
	wanted_collection(table).serial |= rows::kTakesTurn;
}

void want_as_read(const RemoteTable &table)
{
	wanted_collection(table).serial |= rows::kTakesTurn | rows::kHasRead;
}

void want_load(const RemoteTable &table)
{
	wanted_collection(table).is_load = true;
}

void take_reservations(OwnNode own_node)
{
	reserved.commit = unguessable_number();
	reserved.renewed = GetCurrentTimestamp();
	for (WantedCollection *wanted = reserved.collections; wanted; wanted = wanted->next)
		wanted->is_in_session = own_node == OwnNode::kInSession && is_on_own_node(wanted->remote);
	/* A second node must not refuse its commit after the first one has committed. */
	const bool is_checked = IsolationIsSerializable() && !has_several_deployments();
	for (WantedCollection *wanted = reserved.collections; wanted; wanted = wanted->next) {
		wanted->serial |= is_checked ? rows::kIsSerializable : 0;
		if (wanted->is_in_session)
			take_turn_in_session(*wanted);
		else
			reserve_collection(wanted);
	}
	if (is_checked)
		declare_refused_reads();
}

void limit_lock_waits(int seconds)
{
	if (const int64 most = std::min<int64>(int64{1000} * seconds, INT_MAX); LockTimeout == 0 || LockTimeout > most)
		set_config_option("lock_timeout", psprintf(INT64_FORMAT, most), PGC_USERSET, PGC_S_SESSION, GUC_ACTION_LOCAL,
						  true, 0, false);
}

bool holds_reservations()
{
	const WantedCollection *wanted = reserved.collections;
	while (wanted && !wanted->is_held())
		wanted = wanted->next;
	return wanted != nullptr;
}

void await_turn(const RemoteTable &table)
{
	const Reply reply = send_step({table, 0, nullptr, NIL}, rows::Step::kAwaitTurn, StepRoute::kOfReads);
	if (reply.sqlstate != 0 && !reply.body.ends_with(rows::kUnknownStep))
		raise_failure(reply);
}

Hold hold_on(const RemoteTable &table)
{
	const WantedCollection *wanted = find_wanted(table);
	if (!wanted || !wanted->is_held())
		return Hold::kNothing;
	return wanted->transaction() != 0 ? Hold::kTransaction : Hold::kPoints;
}

const char *commit_parameter(const RemoteTable &table)
{
	return hold_on(table) == Hold::kNothing ? "" : psprintf("&commit=" UINT64_FORMAT, reserved.commit);
}

Reply keep_reservations()
{
	Reply failure{};
	if (!reserved.collections ||
		!TimestampDifferenceExceeds(reserved.renewed, GetCurrentTimestamp(), rows::kRenewalMilliseconds))
		return failure;
	reserved.renewed = GetCurrentTimestamp();
	for (const WantedCollection *wanted = reserved.collections; wanted; wanted = wanted->next)
		if (const Reply reply = wanted->is_held() ? send_step(*wanted, rows::Step::kRenew) : Reply{};
			reply.sqlstate != 0)
			failure = reply;
	return failure;
}

void require_reservations()
{
	if (const Reply reply = keep_reservations(); reply.sqlstate != 0)
		raise_failure(reply);
}

std::optional<Reply> commit_next_transaction()
{
	WantedCollection *first = first_with_transaction();
	if (!first)
		return std::nullopt;
	const uint64 transaction = first->transaction();
	const Reply reply = send_step(*first, rows::Step::kCommit);
	for (WantedCollection *wanted = first; wanted && reply.sqlstate == 0; wanted = wanted->next)
		if (wanted->transaction() == transaction)
			wanted->receipt = kEmptyReceipt;
	return reply;
}

void release_reservations()
{
	HOLD_INTERRUPTS();
	for (WantedCollection *wanted = std::exchange(reserved.collections, nullptr); wanted; wanted = wanted->next) {
		wanted->remote.endpoint.timeout = 1;
		if (wanted->is_held())
			send_step(*wanted, rows::Step::kRelease);
	}
	RESUME_INTERRUPTS();
}

} /* namespace vecext::foreign */
