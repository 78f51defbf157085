/*
 * shard_comparison.cpp: see shard_comparison.h.
 */
#include "collection/shard_comparison.h"

#include <algorithm>

#include "base/scheduling/retries.h"

namespace vecext::collection {

namespace {

class ShardComparer {
public:
	ShardComparer(model::ShardId shard, const model::ShardPlacement &placement, uint64_t limit,
				  const DigestSource &source)
		: source_(source), limit_(limit), asked_(placement), result_{shard, placement.leader}
	{
		for (const auto &replica : placement.replicas) {
			const model::ReplicaState state = replica.second;
			result_.replicas[replica.first].state = state;
			if (state != model::ReplicaState::kActive && state != model::ReplicaState::kListener)
				leave_out(replica.first, "the replica is not in sync");
		}
	}

	model::ShardComparison run()
	{
		for (model::DigestRequest page; compare_page(&page);) {
		}
		if (result_.differing > 0)
			result_.likeness = model::Likeness::kDifferent;
		else if (result_.unsettled > 0 || asked_.replicas.empty() || asked_.replicas.size() < result_.replicas.size())
			result_.likeness = model::Likeness::kIncomplete;
		return std::move(result_);
	}

private:
	using Look = std::map<model::PeerId, model::RowDigests>;
	using Ids = std::vector<model::PointId>;

	/* The pauses grow, and add up to half a second. */
	static constexpr int kMostLooks = 16;
	static constexpr std::chrono::milliseconds kPauseStep{4};

	void leave_out(model::PeerId peer, std::string why)
	{
		result_.replicas[peer].error = std::move(why);
		asked_.replicas.erase(peer);
	}

	void take(model::ReplicaReport report, Look *look)
	{
		if (report.error)
			return leave_out(report.peer, model::bare_text(*report.error));
		if (report.digests.stamp != asked_.table_of(report.peer))
			return leave_out(report.peer, "the replica is being replaced");
		result_.replicas[report.peer].operation = report.digests.position.operation;
		look->emplace(report.peer, std::move(report.digests));
	}

	Look look_at(const model::DigestRequest &request)
	{
		Look look;
		if (!asked_.replicas.empty())
			for (model::ReplicaReport &report : source_(asked_, request))
				take(std::move(report), &look);
		return look;
	}

	/* No replica's page ends before the last of these, unless its table does. */
	static Ids first_ids(const Look &look)
	{
		Ids ids;
		for (const auto &replica : look)
			for (const auto &row : replica.second.rows)
				ids.push_back(row.first);
		std::ranges::sort(ids);
		ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
		ids.resize(std::min(ids.size(), model::DigestRequest::kPage));
		return ids;
	}

	static std::set<model::HistoryPosition> positions_in(const Look &look)
	{
		std::set<model::HistoryPosition> positions;
		for (const auto &replica : look)
			positions.insert(replica.second.position);
		return positions;
	}

	static std::set<model::PointId> touched_in(const Look &look)
	{
		std::set<model::PointId> ids;
		for (const auto &replica : look)
			ids.insert(replica.second.touched.begin(), replica.second.touched.end());
		return ids;
	}

	static std::optional<uint64_t> digest_of(const model::RowDigests &replica, const model::PointId &id)
	{
		const auto row = replica.rows.find(id);
		return row == replica.rows.end() ? std::nullopt : std::optional(row->second);
	}

	/* Moves `page` on. False after the last one. */
	bool compare_page(model::DigestRequest *page)
	{
		Look look = look_at(*page);
		const Ids ids = first_ids(look);
		settle(ids, std::move(look));
		if (ids.size() < model::DigestRequest::kPage)
			return false;
		page->after = ids.back();
		return true;
	}

	void settle(const Ids &ids, Look look)
	{
		Ids open = judge(ids, look, {ids.begin(), ids.end()});
		for (int looks = 0; looks < kMostLooks && !open.empty(); looks++) {
			scheduling::pause_for(looks * kPauseStep);
			look = look_at({.ids = open, .since = *positions_in(look).begin()});
			open = judge(open, look, touched_in(look));
		}
		result_.unsettled += open.size();
		result_.unsettled_ids.insert(result_.unsettled_ids.end(), open.begin(), open.end());
		std::ranges::sort(result_.differences, {}, &model::PointDifference::id);
		result_.differences.resize(std::min(result_.differences.size(), limit_));
		result_.unsettled_ids.resize(std::min(result_.unsettled_ids.size(), limit_ - result_.differences.size()));
	}

	/* Returns the unequal points that an update on its way may explain. */
	Ids judge(const Ids &ids, const Look &look, const std::set<model::PointId> &perhaps_updated)
	{
		const bool is_in_step = positions_in(look).size() == 1;
		Ids open;
		for (const model::PointId &id : ids) {
			const bool is_equal = std::ranges::all_of(look, [&](const auto &replica) {
				return digest_of(replica.second, id) == digest_of(look.begin()->second, id);
			});
			if (!is_equal && !is_in_step && perhaps_updated.contains(id)) {
				open.push_back(id);
				continue;
			}
			count(id, look);
			if (!is_equal)
				add_difference(id, look);
		}
		return open;
	}

	void count(const model::PointId &id, const Look &look)
	{
		for (const auto &replica : look)
			if (const auto row = replica.second.rows.find(id); row != replica.second.rows.end()) {
				model::ComparedReplica &sums = result_.replicas[replica.first];
				sums.points++;
				sums.digest += row->second;
			}
	}

	void add_difference(const model::PointId &id, const Look &look)
	{
		result_.differing++;
		result_.differences.push_back({id, {}});
		for (const auto &replica : look)
			result_.differences.back().digests.emplace(replica.first, digest_of(replica.second, id));
	}

	const DigestSource &source_;
	const size_t limit_;
	model::ShardPlacement asked_; /* without the replicas that are left out */
	model::ShardComparison result_;
};

} /* namespace */

model::ShardComparison compare_shard(model::ShardId shard, const model::ShardPlacement &placement, uint64_t limit,
									 const DigestSource &source)
{
	return ShardComparer(shard, placement, limit, source).run();
}

} /* namespace vecext::collection */
