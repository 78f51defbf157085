/*
 * patch_read.cpp: a source reads a patch.
 */
#include <algorithm>
#include <bit>

#include "shard/journal/journal.h"
#include "postgres/own_names.h"
#include "shard/journal/patch.h"
#include "shard/journal/replica_rows.h"

namespace vecext::shard {

using postgres::Result;
using postgres::Statement;

namespace {

/* Updates wait for each step of a rewrite. */
constexpr size_t kRewriteBytes = size_t{1} << 20;

/* PostgreSQL knows only the compressed size of a row. So rows are read in growing batches, and
 * measured as they arrive. */
class RowBudget {
public:
	explicit RowBudget(size_t bytes) : left_(std::max<size_t>(bytes, 1)) {}

	size_t left() const { return left_; }

	void spend(size_t bytes)
	{
		left_ -= std::min(left_, bytes);
		largest_ = std::max(largest_, bytes);
	}

	/* A power of two, so that few statements are prepared. */
	size_t next_batch() { return batch_ = std::bit_floor(std::min({batch_ * 4, left_ / largest_ + 1, size_t{1024}})); }

private:
	size_t left_, largest_ = 1, batch_ = 4;
};

class PatchReader {
public:
	PatchReader(postgres::Connection &connection, const ReplicaTables &tables, const AdoptedSchema &adopted)
		: connection_(connection), tables_(tables), adopted_(adopted)
	{
	}

	replica::Patch read(const replica::Status &target, size_t budget)
	{
		journal::Wanted wanted = decode_wanted(target.wanted);
		connection_.command("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; " +
							transaction_settings(kLockPatience).sql);
		bool completes = true;
		const std::optional<replica::Position> common = replica::common_position(read_history(), target.history);
		if (common && read_entries_after(*common)) {
			const bool has_all = read_outdated(wanted, RowBudget(wanted.copy_from().empty() ? budget : budget / 2));
			completes = has_all && *common == target.history.last() && target.backlog == count_ids(wanted.ids());
		} else {
			read_recent_requests();
			wanted.mutable_copy_from()->assign(kLowestId);
		}
		if (!wanted.copy_from().empty())
			read_range(wanted.copy_from(), RowBudget(budget - std::min(budget / 2, patch_.rows().ByteSizeLong())));
		std::optional<replica::Status> leaves = completes ? status_in_copy() : std::nullopt;
		completes = completes && patch_.range().before().empty();
		if (target.rewrite_from && !patch_.has_range()) {
			read_range(target.rewrite_from->empty() ? std::string(kLowestId) : *target.rewrite_from,
					   RowBudget(kRewriteBytes));
			patch_.set_rewrites(true);
		}
		connection_.command("COMMIT");
		return {target.history.last(),
				completes,
				std::make_shared<const std::string>(patch_.SerializeAsString()),
				count_ids(patch_.covered()) + count_ids(patch_.range().rows().ids()),
				std::move(leaves),
				patch_.rewrites() ? patch_.range().before() : ""};
	}

private:
	/* Of a target that has applied the patch and has no backlog. */
	std::optional<replica::Status> status_in_copy() const
	{
		if (patch_.range().before().empty())
			return std::nullopt;
		journal::Wanted wanted;
		wanted.set_copy_from(patch_.range().before());
		return replica::Status{.history = {decode_position(patch_.position()), {}},
							   .is_copying = true,
							   .wanted = wanted.SerializeAsString()};
	}

	Result select(const Statement &statement)
	{
		return connection_.execute(statement.sql, statement.parameters, model::kNoDeadline);
	}

	/* Also notes the position and the number of points. */
	replica::History read_history()
	{
		enum { kIsWhole, kLastColumn, kPoints, kBase, kLast = kBase + 2 };
		const Result shard = select(
			{.sql = fmt::format(
				 "SELECT copy_from IS NULL AND NOT EXISTS (SELECT FROM qdrant_storage.backlog WHERE {0}),"
				 " last_column::bigint, points, base_epoch, coalesce(base_operation, operation), epoch, operation"
				 " FROM qdrant_storage.shards JOIN qdrant_storage.collections ON number = collection WHERE {1}",
				 tables_.own, tables_.row)});
		if (shard.rows() == 0 || !shard.boolean(0, kIsWhole))
			throw replica_busy("the source of the patch is not whole");
		if (unsigned_at(shard, 0, kLastColumn) != adopted_.last_column)
			throw replica_busy("the source of the patch is changing its columns");
		const replica::Position last = position_at(shard, 0, kLast);
		encode_position(last, patch_.mutable_position());
		patch_.set_points(unsigned_at(shard, 0, kPoints));

		replica::History history{position_at(shard, 0, kBase), {}};
		Statement epochs;
		epochs.sql = fmt::format("SELECT epoch, max(operation) FROM qdrant_storage.journal WHERE {} AND operation > {} "
								 "GROUP BY 1 ORDER BY 1",
								 tables_.own, add_unsigned(&epochs.parameters, history.base.operation));
		const Result ends = select(epochs);
		for (int row = 0; row < ends.rows(); row++)
			history.add(position_at(ends, row, 0));
		return history.last() == last ? history : replica::History{last, {}};
	}

	/* False if the journal has lost some. */
	bool read_entries_after(replica::Position common)
	{
		Statement after;
		after.sql = "operation > " + add_unsigned(&after.parameters, common.operation);
		read_entries("ids", std::move(after));
		if (common.operation + static_cast<uint64_t>(patch_.entries_size()) != patch_.position().operation())
			return false;
		encode_position(common, patch_.mutable_common());
		return true;
	}

	void read_recent_requests()
	{
		read_entries("NULL", {.sql = fmt::format("written > now() - interval '{} s'", kRequestMemory.count())});
	}

	void read_entries(const char *ids, Statement condition)
	{
		condition.sql =
			fmt::format("SELECT epoch, operation, request, (extract(epoch FROM now() - written) * 1000)::bigint,"
						" weight, {}, missing, resume FROM qdrant_storage.journal WHERE {} AND {} ORDER BY operation",
						ids, tables_.own, condition.sql);
		const Result entries = select(condition);
		patch_.clear_entries();
		for (int row = 0; row < entries.rows(); row++) {
			journal::Entry *entry = patch_.add_entries();
			encode_position(position_at(entries, row, 0), entry->mutable_position());
			entry->set_request(entries.text(row, 2));
			entry->set_age_ms(static_cast<uint32_t>(std::clamp<int64_t>(entries.integer(row, 3), 0, UINT32_MAX)));
			entry->set_weight(unsigned_at(entries, row, 4));
			entry->mutable_ids()->assign(list_of(entries.bytes(row, 5)));
			entry->set_missing(entries.text(row, 6));
			entry->set_resume(entries.text(row, 7));
		}
	}

	/* Ascending, without those that the copy has yet to reach. */
	std::vector<std::string_view> outdated_ids(const journal::Wanted &wanted) const
	{
		std::vector<std::string_view> ids = values_of(wanted.ids());
		for (const journal::Entry &entry : patch_.entries())
			std::ranges::copy(values_of(entry.ids()), std::back_inserter(ids));
		if (!wanted.copy_from().empty())
			std::erase_if(ids, [&](std::string_view id) { return id >= wanted.copy_from(); });
		std::ranges::sort(ids);
		ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
		return ids;
	}

	/* Gives `rows` all columns. The statement lacks its condition. */
	std::string select_whole(journal::Rows *rows) const
	{
		rows->set_payloads("");
		add_vector_columns(adopted_.schema, adopted_.schema.columns(), rows);
		return fmt::format("SELECT {} FROM {} AS t WHERE", select_list(columns_of(*rows)), tables_.points);
	}

	/* False if some did not fit. */
	bool read_outdated(const journal::Wanted &wanted, RowBudget budget)
	{
		const std::vector<std::string_view> ids = outdated_ids(wanted);
		const std::string whole = select_whole(patch_.mutable_rows());
		size_t next = 0;
		while (next < ids.size() && budget.left() > 0) {
			const size_t end = std::min(ids.size(), next + budget.next_batch());
			std::string list;
			for (size_t i = next; i < end; i++)
				push_value(&list, ids[i]);
			Statement batch;
			batch.sql = fmt::format("{} id{}ANY ({}) ORDER BY id", whole, postgres::own_operator("="),
									add_list(&batch.parameters, list, "point_id"));
			const Result found = select(batch);
			for (int row = 0; next < end && budget.left() > 0; next++) {
				push_value(patch_.mutable_covered(), ids[next]);
				const bool exists = row < found.rows() && found.bytes(row, 0) == ids[next];
				budget.spend(ids[next].size() + (exists ? take_row(found, row++, patch_.mutable_rows()) : 0));
			}
		}
		return next == ids.size();
	}

	/* Each batch reads one more row, at which the next batch or patch begins. */
	void read_range(const std::string &from, RowBudget budget)
	{
		journal::Patch::Range *range = patch_.mutable_range();
		const std::string whole = select_whole(range->mutable_rows());
		range->set_from(from);
		range->set_before(from);
		while (!range->before().empty() && budget.left() > 0) {
			const auto size = static_cast<int>(budget.next_batch());
			Statement batch;
			batch.sql = fmt::format("{} id{}{} ORDER BY id LIMIT {}", whole, postgres::own_operator(">="),
									add_id(&batch.parameters, range->before()), size + 1);
			const Result found = select(batch);
			int row = 0;
			while (row < std::min(size, found.rows()) && budget.left() > 0)
				budget.spend(take_row(found, row++, range->mutable_rows()));
			range->set_before(row < found.rows() ? found.text(row, 0) : "");
		}
	}

	postgres::Connection &connection_;
	const ReplicaTables &tables_;
	const AdoptedSchema &adopted_;
	journal::Patch patch_;
};

} /* namespace */

/* After an error the pool closes the connection, which ends the transaction. */
replica::Patch read_patch(postgres::Connection &connection, const ReplicaTables &tables, const AdoptedSchema &adopted,
						  const replica::Status &target, size_t budget)
{
	return PatchReader(connection, tables, adopted).read(target, budget);
}

} /* namespace vecext::shard */
