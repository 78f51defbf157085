/*
 * journaled_shard.cpp: see journaled_shard.h.
 */
#include "shard/journal/journaled_shard.h"

#include <algorithm>
#include <atomic>

#include "postgres/disk_room.h"
#include "postgres/sql_error.h"
#include "postgres/stall_watch.h"
#include "postgres/wanted_while.h"
#include "shard/journal/journal.h"
#include "shard/journal/leader_statement.h"
#include "shard/journal/patch.h"
#include "shard/journal/replica_rows.h"
#include "shard/journal/write_memory.h"
#include "shard/sql/read_target.h"

namespace vecext::shard {

using postgres::SqlError;
using replica::Position;

namespace {

/* A larger effect fits no message. Its operation returns no change, so patches carry it. */
constexpr size_t kLargestChange = size_t{512} << 20;

bool is_storage_fault(const SqlError &error)
{
	const std::string &state = error.sqlstate();
	return state.starts_with("53") || state.starts_with("58") || state.starts_with("XX");
}

class JournaledShard final : public ReplicaStorage {
public:
	JournaledShard(const std::shared_ptr<postgres::Pool> &pool, const ReplicaTables &tables,
				   const std::shared_ptr<LocalShard> &shard, const model::WalConfig &wal,
				   std::unique_ptr<ReplicaHost> host)
		: pool_(pool), shard_(shard), tables_(tables), host_(std::move(host)), journal_(pool, shard, tables, wal)
	{
	}

	replica::Status status() override;
	void promise(replica::Epoch epoch) override;
	Executed execute(const UpdateRequest &request, const Leadership &leadership, model::Deadline begin_until) override;
	std::vector<Executed> execute_group(std::span<const UpdateRequest> requests, const Leadership &leadership,
										model::Deadline::Time begin_until) override;
	void append(std::span<const replica::Change> changes, uint64_t acknowledged) override;
	replica::Patch make_patch(const replica::Status &target, size_t budget) override;
	void apply_patch(const replica::Patch &patch) override;

	UpdateOutcome recall(const RequestId &request) override;
	void forget_status() override { journal_.doubt(); }
	bool is_indexed() override { return host_->is_indexed(); }
	void build_indexes() override { host_->build_indexes(); }

	/* The margin keeps a replica from filling its disk over and over. */
	bool has_room() override { return host_->has_room(was_full_ ? 5 : 1); }
	bool is_disk_short() override { return host_->is_disk_short(); }
	uint64_t points() override { return shard_->points(); }
	void drop_rows() override;
	std::string over_quota() override;
	bool adds_data(const model::UpdateOperation &operation) override { return host_->adds_data(operation); }

private:
	using Work = std::function<void(const AdoptedSchema &)>;

	Executed execute_once(const ShardSchema &schema, const UpdateRequest &request, const Leadership &leadership,
						  model::Deadline::Time begin_until);
	void lead(const Leadership &leadership, model::Deadline::Time begin_until, const ReplicaHost::Work &work);
	std::vector<Executed> commit_operations(const ShardSchema &schema, std::span<const UpdateRequest> requests,
											const Leadership &leadership, const RequestProgress &known,
											model::Deadline::Time begin_until);
	void commit_changes(const AdoptedSchema &adopted, std::span<const replica::Change> changes, uint64_t acknowledged);
	std::vector<journal::Change> new_changes(std::span<const replica::Change> changes);
	ReplicaTables sized_tables() const;
	Position whole_position();
	void follow(const Work &write);
	[[noreturn]] void give_up_rows(const SqlError &error);
	void with_columns(const Work &work);
	void classifying_errors(const std::function<void()> &work);

	const std::shared_ptr<postgres::Pool> pool_;
	const std::shared_ptr<LocalShard> shard_;
	const ReplicaTables tables_;
	const std::unique_ptr<ReplicaHost> host_;
	Journal journal_;
	std::optional<RequestId> unfinished_; /* the last request that had more operations to come */
	std::atomic<bool> was_full_ = false;  /* since the last operation that was committed here */
};

replica::Status JournaledShard::status()
{
	replica::Status status;
	classifying_errors([&] { status = journal_.status(); });
	if (!status.is_whole())
		status.patch_room = postgres::fitting_step_bytes(tables_.collection);
	return status;
}

void JournaledShard::promise(replica::Epoch epoch)
{
	classifying_errors([&] { journal_.promise(epoch); });
}

std::string JournaledShard::over_quota()
{
	try {
		host_->check_growth();
		return {};
	} catch (const model::Error &error) {
		return model::bare_text(error);
	}
}

Executed JournaledShard::execute(const UpdateRequest &request, const Leadership &leadership,
								 model::Deadline begin_until)
{
	Executed executed;
	lead(leadership, begin_until.time, [&](const ShardSchema &schema, uint32_t) {
		if (!begin_until.gone || !*begin_until.gone)
			executed = execute_once(schema, request, leadership, begin_until.time);
	});
	if (!executed.is_last)
		unfinished_ = request.id;
	return executed;
}

std::vector<Executed> JournaledShard::execute_group(std::span<const UpdateRequest> requests,
													const Leadership &leadership, model::Deadline::Time begin_until)
{
	std::vector<Executed> executed;
	lead(leadership, begin_until, [&](const ShardSchema &schema, uint32_t) {
		executed = commit_operations(schema, requests, leadership, {}, begin_until);
	});
	if (executed.empty())
		throw replica_busy("the collection is changing its columns");
	return executed;
}

/* A transaction that is left cannot commit after the journal's next one. */
void JournaledShard::lead(const Leadership &leadership, model::Deadline::Time begin_until,
						  const ReplicaHost::Work &work)
{
	const auto leads = [&] { return !leadership.lasts || leadership.lasts(); };
	postgres::StallWatch watch(*pool_, tables_.points, begin_until);
	const postgres::WantedWhile wanted([&] { return leads() && !watch.is_stalled(); });
	try {
		classifying_errors([&] { host_->with_columns(begin_until, work); });
	} catch (const postgres::Unwanted &) {
		if (leads())
			throw postgres::StallWatch::timeout();
		throw NotLeader("the leader was replaced while it waited for its PostgreSQL", true);
	}
}

UpdateOutcome JournaledShard::recall(const RequestId &request)
{
	RequestProgress known;
	classifying_errors([&] { known = journal_.progress_of(request); });
	return known.resume ? UpdateOutcome() : known.outcome;
}

/* A request is taken to be new until its transaction says otherwise. Any other refusal may hide a
 * repetition too: the quota or the columns can have changed since the request was applied. */
Executed JournaledShard::execute_once(const ShardSchema &schema, const UpdateRequest &request,
									  const Leadership &leadership, model::Deadline::Time begin_until)
{
	const Position before = whole_position();
	RequestProgress known = unfinished_ == request.id ? journal_.progress_of(request.id) : RequestProgress();
	for (bool is_first = true; !known.outcome.operation || known.resume; is_first = false) {
		try {
			return commit_operations(schema, {&request, 1}, leadership, known, begin_until).front();
		} catch (const postgres::Unwanted &) {
			throw;
		} catch (const postgres::ConnectionLost &) {
			throw;
		} catch (const model::Error &error) {
			const auto *refusal = dynamic_cast<const SqlError *>(&error);
			if (refusal && is_storage_fault(*refusal))
				throw;
			const Position now = whole_position();
			known = journal_.progress_of(request.id);
			if (now != before && known.outcome.operation != before.operation + 1)
				throw model::internal(fmt::format("{} is at operation {} instead of {}", tables_.points, now.operation,
												  before.operation));
			if (now != before || (known.outcome.operation && !known.resume))
				break;
			if (!is_first || !refusal || refusal->sqlstate() != kStaleState)
				throw;
		}
	}
	return {known.outcome, std::nullopt, !known.resume};
}

/* `known` is empty if there are several requests. */
std::vector<Executed> JournaledShard::commit_operations(const ShardSchema &schema,
														std::span<const UpdateRequest> requests,
														const Leadership &leadership, const RequestProgress &known,
														model::Deadline::Time begin_until)
{
	postgres::Growth growth;
	if (std::ranges::any_of(requests, [this](const UpdateRequest &request) { return adds_data(request.operation); }))
		host_->check_growth();
	for (const UpdateRequest &request : requests) {
		host_->check_prepared(schema, request);
		growth += host_->growth_of(request.operation);
	}
	const postgres::RoomClaim room(tables_.collection, growth);
	const Position before = whole_position();
	if (leadership.epoch < before.epoch)
		throw replica_busy(fmt::format("the replica is in epoch {}, not {}", before.epoch, leadership.epoch));
	const auto position = [&](size_t i) { return Position{leadership.epoch, before.operation + 1 + i}; };

	const std::string table = sized_tables().points;
	Journal::Transaction transaction = journal_.begin_request(leadership.acknowledged, requests, known);
	std::vector<LeaderStatement> statements;
	std::vector<Executed> executed;
	for (const UpdateRequest &request : requests) {
		const LeaderStatement::Operation next{request.id, position(executed.size()), leadership.has_followers,
											  journal_.id_weight()};
		UpdateStatement update =
			update_statement({*pool_, table, schema, next.position.operation, known.resume, leadership.has_followers},
							 request.operation);
		if (known.outcome.operation)
			update.missing = known.outcome.missing;
		executed.push_back({{next.position.operation, update.missing}, std::nullopt, !update.resume});
		statements.emplace_back(tables_, schema, next, std::move(update), &transaction.statements);
	}
	const auto memory =
		claim_write_memory(host_->write_memory(), tables_.collection, transaction.statements, begin_until);
	std::vector<postgres::Result> results;
	results.push_back(journal_.commit(transaction, &results));

	std::vector<journal::Change> changes(requests.size());
	std::vector<const journal::Entry *> entries;
	for (size_t i = 0; i < requests.size(); i++) {
		const postgres::Result &result = results.at(results.size() - requests.size() + i);
		journal::Change &change = changes[i] = statements[i].change(result);
		change.set_previous_epoch(i == 0 ? before.epoch : leadership.epoch);
		change.set_adds_data(adds_data(requests[i].operation));
		entries.push_back(&change.entry());
		if (statements[i].overflowed(result))
			transaction.pruned = position(i).operation;
		if (!leadership.has_followers)
			executed[i].change = replica::Change{position(i), nullptr};
		else if (change.ByteSizeLong() <= kLargestChange)
			executed[i].change =
				replica::Change{position(i), std::make_shared<const std::string>(change.SerializeAsString())};
	}
	journal_.advance(transaction, entries, changes.back().points());
	was_full_ = false;
	return executed;
}

void JournaledShard::append(std::span<const replica::Change> changes, uint64_t acknowledged)
{
	follow([&](const AdoptedSchema &adopted) { commit_changes(adopted, changes, acknowledged); });
}

void JournaledShard::commit_changes(const AdoptedSchema &adopted, std::span<const replica::Change> changes,
									uint64_t acknowledged)
{
	std::vector<journal::Change> decoded = new_changes(changes);
	if (decoded.empty())
		return;
	if (std::ranges::any_of(decoded, &journal::Change::adds_data))
		host_->check_growth();
	postgres::Growth growth;
	for (const journal::Change &change : decoded)
		growth += {change.adds_data() ? change.ByteSizeLong() : 0, change.rows().kind() != journal::Rows::DELETED};
	const postgres::RoomClaim room(tables_.collection, growth);
	std::vector<const journal::Entry *> entries;
	entries.reserve(decoded.size());
	for (const journal::Change &change : decoded)
		entries.push_back(&change.entry());

	Journal::Transaction transaction = journal_.begin(acknowledged);
	write_changes(sized_tables(), adopted, decoded, &transaction.statements);
	transaction.statements.push_back(insert_entries(tables_, entries));
	const auto memory = claim_write_memory(host_->write_memory(), tables_.collection, transaction.statements);
	journal_.commit(transaction);
	journal_.advance(transaction, entries, decoded.back().points());
	was_full_ = false;
}

/* Leaves out those that the journal has. */
std::vector<journal::Change> JournaledShard::new_changes(std::span<const replica::Change> changes)
{
	std::vector<journal::Change> decoded;
	Position last = whole_position();
	for (const replica::Change &change : changes) {
		if (journal_.status().history.at(change.position.operation) == change.position)
			continue;
		if (change.body)
			decoded.push_back(decode_change(*change.body));
		if (!change.body || decode_position(decoded.back().entry().position()) != change.position)
			throw model::Error(model::ErrorKind::kMalformed,
							   fmt::format("Operation {} lacks its body", change.position.operation));
		if (last != Position{decoded.back().previous_epoch(), change.position.operation - 1})
			throw replica_busy(fmt::format("operation {} does not follow operation {} of epoch {}",
										   change.position.operation, last.operation, last.epoch));
		last = change.position;
	}
	return decoded;
}

replica::Patch JournaledShard::make_patch(const replica::Status &target, size_t budget)
{
	replica::Patch patch;
	with_columns([&](const AdoptedSchema &adopted) {
		patch = pool_->updates().run(model::kNoDeadline, [&](postgres::Connection &connection) {
			return read_patch(connection, tables_, adopted, target, budget);
		});
	});
	return patch;
}

/* No other replica relies on the journal of one that is not whole, so a long repair may prune it. */
void JournaledShard::apply_patch(const replica::Patch &patch)
{
	const journal::Patch decoded = decode_patch(*patch.body);
	const Position common = decode_position(decoded.common());
	follow([&](const AdoptedSchema &adopted) {
		const replica::Status &status = journal_.status();
		if (status.history.last() != patch.from ||
			(decoded.has_common() && status.history.at(common.operation) != common))
			return;
		/* A whole replica may be a member that must stay. Its refusal would block deletions too. */
		const postgres::RoomClaim room(tables_.collection, {status.is_whole() ? 0 : patch.body->size(), true});
		Journal::Transaction transaction = journal_.begin(status.is_whole() ? 0 : common.operation);
		write_patch(tables_, adopted, status, decoded, &transaction.statements);
		const auto memory = claim_write_memory(host_->write_memory(), tables_.collection, transaction.statements);
		journal_.commit(transaction);
		journal_.status(); /* for the shard's counters */
	});
}

/* Plans are cached by their text, and one that was made for a small table may read all of it. */
ReplicaTables JournaledShard::sized_tables() const
{
	ReplicaTables sized = tables_;
	sized.points += size_comment(shard_->points());
	return sized;
}

Position JournaledShard::whole_position()
{
	const replica::Status &status = journal_.status();
	if (!status.is_whole())
		throw replica_busy("the replica is being repaired");
	return status.history.last();
}

/* A write is stale when the pool has sent it twice. The second call then finds it done. */
void JournaledShard::follow(const Work &write)
{
	with_columns([&](const AdoptedSchema &adopted) {
		for (bool is_first = true;; is_first = false) {
			try {
				return write(adopted);
			} catch (const SqlError &error) {
				if (error.sqlstate() == kRowsDiverged)
					give_up_rows(error);
				if (!is_first || error.sqlstate() != kStaleState)
					throw;
			}
		}
	});
}

void JournaledShard::give_up_rows(const SqlError &error)
{
	journal_.status();
	Journal::Transaction transaction = journal_.begin(0);
	transaction.statements.push_back(begin_full_copy(tables_));
	journal_.commit(transaction);
	throw model::internal(
		fmt::format("{} has diverged and needs a full copy: {}", tables_.points, model::bare_text(error)));
}

/* TRUNCATE would take the rows from older snapshots too. */
void JournaledShard::drop_rows()
{
	with_columns([&](const AdoptedSchema &) {
		journal_.status();
		Journal::Transaction transaction = journal_.begin(0);
		transaction.statements.push_back(begin_full_copy(tables_));
		transaction.statements.push_back({.sql = "UPDATE qdrant_storage.shards SET points = 0 WHERE " + tables_.own});
		transaction.statements.push_back({.sql = "DELETE FROM " + tables_.points});
		journal_.commit(transaction);
		journal_.status(); /* for the shard's counters */
	});
}

void JournaledShard::with_columns(const Work &work)
{
	classifying_errors([&] {
		const auto call = [&](const ShardSchema &schema, uint32_t last_column) { work({schema, last_column}); };
		if (!host_->with_columns(std::chrono::steady_clock::now() + kLockPatience, call))
			throw replica_busy("the collection is changing its columns");
	});
}

void JournaledShard::classifying_errors(const std::function<void()> &work)
{
	try {
		work();
	} catch (const SqlError &error) {
		host_->require_alive();
		if (error.kind() == model::ErrorKind::kInsufficientStorage)
			was_full_ = true;
		if (error.kind() == model::ErrorKind::kInternal && !is_storage_fault(error))
			throw replica_busy(model::bare_text(error));
		throw;
	} catch (const model::Error &) {
		host_->require_alive();
		throw;
	}
}

} /* namespace */

std::shared_ptr<ReplicaStorage> open_journaled_shard(const std::shared_ptr<postgres::Pool> &pool, uint64_t collection,
													 const std::shared_ptr<LocalShard> &shard,
													 const model::WalConfig &wal, std::unique_ptr<ReplicaHost> host)
{
	const std::string own = fmt::format("collection = {} AND shard = {}", collection, shard->id());
	const ReplicaTables tables{shard->table(),
							   fmt::format("{}, {}", collection, shard->id()),
							   own,
							   fmt::format("{} AND stamp = {}", in_last_lap(own), shard->stamp()),
							   collection,
							   shard->id(),
							   shard->stamp()};
	return std::make_shared<JournaledShard>(pool, tables, shard, wal, std::move(host));
}

} /* namespace vecext::shard */
