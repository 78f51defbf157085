/*
 * batches.cpp: see batches.h.
 */
#include <utility>

#include "foreign/batches.h"

#include "foreign/aliases.h"
#include "foreign/client.h"
#include "foreign/reservations.h"

namespace vecext::foreign {

namespace {

bool has_sent; /* in this COMMIT */

/* Calls send(target, message). */
template <class Send> void for_each_batch(const CommitRows &sent, const Send &send)
{
	const Message batch;
	const WriteTarget *target = nullptr;
	int rows = 0;
	sent.for_each([&](const PendingRow &row) {
		if (target != row.target || rows == kBatchRows || batch.bytes().size() + row.bytes.size() > kBatchBytes) {
			if (target)
				send(*target, batch.bytes());
			target = row.target;
			rows = 0;
			resetStringInfo(batch.text);
			batch.append(target->head);
		}
		batch.append(row.bytes);
		rows++;
	});
	if (target)
		send(*target, batch.bytes());
}

/* `send` returns the reply of a request that takes effect, or nothing if it has sent none. */
template <class Send> bool send_for_good(const Send &send)
{
	const bool had_sent = std::exchange(has_sent, true);
	const std::optional<Reply> reply = send();
	if (reply && reply->sqlstate != 0) {
		has_sent = had_sent || reply->is_in_doubt;
		raise_failure({has_sent ? ERRCODE_T_R_STATEMENT_COMPLETION_UNKNOWN : reply->sqlstate, reply->body, false});
	}
	return reply.has_value();
}

enum class SendPass : uint8_t { kOnly, kDryRun, kChecked };

void send_batch(const WriteTarget &target, std::string_view batch, SendPass pass, const char *parameters = "")
{
	const bool is_dry_run = pass == SendPass::kDryRun;
	MemoryContext memory = AllocSetContextCreate(CurrentMemoryContext, "vecext_fdw batch", ALLOCSET_SMALL_SIZES);
	MemoryContext before = MemoryContextSwitchTo(memory);
	/* Once a part is written, the rest is sent even without its reservation. */
	if (const Reply lost = keep_reservations(); lost.sqlstate != 0 && !has_sent)
		raise_failure(lost);
	const char *path = psprintf("%s%s%s%s%s", rows_path(target.remote), commit_parameter(target.remote), parameters,
								target.form.replaces ? "&replace=true" : "",
								is_dry_run                   ? "&dry_run=true"
								: pass == SendPass::kChecked ? "&checked=true"
															 : "");
	const auto send = [&] {
		return try_request(target.remote.endpoint,
						   {.method = "PUT", .path = path, .body = batch, .changes = !is_dry_run});
	};
	if (!is_dry_run && hold_on(target.remote) != Hold::kTransaction)
		send_for_good(send);
	else if (const Reply reply = send(); reply.sqlstate != 0)
		raise_failure({reply.sqlstate, reply.body, false});
	MemoryContextSwitchTo(before);
	MemoryContextDelete(memory);
}

} /* namespace */

void begin_batches()
{
	has_sent = false;
}

bool has_sent_points()
{
	return has_sent;
}

int count_batches(const CommitRows &rows)
{
	int batches = 0;
	for_each_batch(rows, [&](const WriteTarget &, std::string_view) { batches++; });
	return batches;
}

void check_other_keys()
{
	const auto key_of = [](const WriteTarget *target) {
		const Endpoint &endpoint = target->remote.endpoint;
		return std::pair(endpoint.server, std::string_view(endpoint.key_header ? endpoint.key_header : ""));
	};
	const auto targets = all_write_targets();
	const auto has_other_key = [&](const WriteTarget *target) {
		return key_of(target) != key_of(targets[target->collection_number]);
	};
	if (std::ranges::none_of(targets, has_other_key))
		return;
	const WriteTarget *checked = nullptr;
	CommitRows::as_written().for_each([&](const PendingRow &row) {
		if (std::exchange(checked, row.target) != row.target)
			send_batch(*row.target, row.target->head, SendPass::kDryRun);
	});
}

/* The first batch that adds rows names the room. */
void get_rows_accepted(const CommitRows &rows, const Endpoint *judge)
{
	constexpr int64 kRowHead = 64;
	const auto adds_rows = [](const WriteTarget &target) { return target.form.kind != rows::Write::kDelete; };
	int64 bytes = 0;
	rows.for_each([&](const PendingRow &row) { bytes += adds_rows(*row.target) ? kRowHead + row.values.size() : 0; });
	for_each_batch(rows, [&](const WriteTarget &target, std::string_view batch) {
		hold_to_collection(target.remote);
		WriteTarget asked = target;
		asked.remote = judge ? RemoteTable{*judge, collection_name_of(target.remote)} : target.remote;
		send_batch(asked, batch, SendPass::kDryRun,
				   adds_rows(target) ? psprintf("&bytes=" INT64_FORMAT, std::exchange(bytes, 0)) : "");
	});
}

void stage_rows(const CommitRows &rows, int batches)
{
	if (batches == 1 && !holds_reservations())
		return;
	for_each_batch(rows, [&](const WriteTarget &target, std::string_view batch) {
		hold_to_collection(target.remote);
		if (hold_on(target.remote) == Hold::kTransaction)
			send_batch(target, batch, SendPass::kOnly);
		else if (batches > 1)
			send_batch(target, batch, SendPass::kDryRun);
	});
}

void write_staged_rows(const CommitRows &rows, int batches)
{
	for_each_batch(rows, [&](const WriteTarget &target, std::string_view batch) {
		if (hold_on(target.remote) != Hold::kTransaction)
			send_batch(target, batch, batches > 1 ? SendPass::kChecked : SendPass::kOnly);
	});
	while (send_for_good(commit_next_transaction))
		continue;
}

} /* namespace vecext::foreign */
