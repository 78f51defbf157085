/*
 * room.cpp: see room.h.
 */
#include "snapshot/backup/room.h"

#include <spdlog/spdlog.h>

#include "collection/table_of_content.h"
#include "peer/messages.h"
#include "snapshot/loading.h"

namespace vecext::snapshot::backup {

void RoomCheck::add(const CollectionContents &contents, model::CollectionMetadata planned)
{
	const Context &context = service_.context();
	const model::PeerId self = context.toc->peer_id();
	const bool is_new = !context.toc->exists(planned.name);
	planned.ring = contents.ring;
	std::map<model::PeerId, uint64_t> used = kept_bytes_;
	for (const auto &[id, bytes] :
		 least_shard_bytes(contents.shards, collection::new_collection(planned, self), task_)) {
		const model::ShardPlacement &shard = planned.shards[id];
		if (shard.replicas.empty()) /* on a single node, or if the shard was lost */
			used[self] += bytes;
		for (const auto &replica : shard.replicas)
			if (is_new || replica.first == shard.leader)
				used[replica.first] += bytes;
	}
	for (const auto &[peer, bytes] : used)
		peak_bytes_[peer] = std::max(peak_bytes_[peer], bytes);
	if (is_new)
		kept_bytes_ = std::move(used);
}

void RoomCheck::ask_all() const
{
	constexpr std::chrono::seconds kWaitForRoom{10};
	for (const auto &[id, bytes] : peak_bytes_) {
		pb::Request request;
		request.set_length(bytes);
		try {
			service_.call(id, Method::kRoom, request, {Task::Clock::now() + kWaitForRoom, task_.stop().get()});
		} catch (const model::Error &error) {
			if (error.kind() == model::ErrorKind::kInsufficientStorage)
				throw model::Error(error.kind(), fmt::format("peer {} has no room, so nothing was restored: {}", id,
															 peer::bare_text(error)));
			spdlog::warn("{}: peer {} did not tell whether it has room: {}", task_.subject(), id, error.what());
		}
	}
}

} /* namespace vecext::snapshot::backup */
