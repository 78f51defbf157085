/*
 * service.cpp: see service.h.
 */
#include "snapshot/backup/service.h"

#include <endian.h>

#include <utility>

#include "collection/table_of_content.h"
#include "peer/messages.h"
#include "peer/network.h"
#include "snapshot/backup/leader.h"
#include "snapshot/loading.h"

namespace vecext::snapshot::backup {

namespace {

constexpr const char *kMethodNames[] = {"Backups/Save",   "Backups/Load", "Backups/Await", "Backups/Hold",
										"Backups/Cut",    "Backups/Pull", "Backups/End",   "Backups/Room",
										"Backups/Wanted", "Backups/Read"};
constexpr std::chrono::seconds kWatchPeriod{2};

/* A reply travels as its data, its other fields, and their length. Protobuf would copy the data at both ends. */
std::string encode_reply(pb::Reply reply)
{
	std::string bytes = std::exchange(*reply.mutable_data(), {});
	const uint32_t length = htole32(static_cast<uint32_t>(reply.ByteSizeLong()));
	reply.AppendToString(&bytes);
	bytes.append(reinterpret_cast<const char *>(&length), sizeof(length));
	return bytes;
}

pb::Reply decode_reply(std::string bytes)
{
	uint32_t length = 0;
	const size_t end = bytes.size() - std::min(bytes.size(), sizeof(length));
	if (bytes.copy(reinterpret_cast<char *>(&length), sizeof(length), end) < sizeof(length) || le32toh(length) > end)
		throw peer::Malformed("part of a backup");
	const size_t data_bytes = end - le32toh(length);
	auto reply = peer::parse<pb::Reply>(std::string_view(bytes).substr(data_bytes, end - data_bytes));
	bytes.resize(data_bytes);
	reply.set_data(std::move(bytes));
	return reply;
}

/* The archive of a Load. Its readers have windows, so it needs no cache. */
class OfferedArchive final : public files::Bytes {
public:
	OfferedArchive(Service &service, const pb::Request &load, const Part &part)
		: service_(service), load_(load), part_(part)
	{
	}

	uint64_t size() const override { return load_.length(); }

	void read(uint64_t offset, std::span<char> out) const override
	{
		pb::Request request;
		request.set_job(load_.job());
		request.set_offset(offset);
		request.set_length(out.size());
		const pb::Reply reply = service_.call(part_.coordinator(), Method::kRead, request,
											  {model::Deadline::Time::max(), part_.task()->stop().get()});
		if (reply.data().copy(out.data(), out.size()) != out.size())
			throw model::internal("the peer that has the backup has ended the restore");
	}

private:
	Service &service_;
	const pb::Request &load_;
	const Part &part_;
};

} /* namespace */

Service::Service(const Context &context) : context_(context)
{
	if (!context.cluster)
		return;
	for (size_t i = 0; i < std::size(kMethodNames); i++)
		context.cluster->network->serve(
			kMethodNames[i], peer::Pool::kQuick, [this, i](std::string_view bytes, const peer::Caller &caller) {
				return encode_reply(answer(static_cast<Method>(i), peer::parse<pb::Request>(bytes), caller.peer));
			});
	watch_.start({"backup watch", kWatchPeriod}, [this] { end_abandoned_parts(); });
}

pb::Reply Service::call(model::PeerId peer, Method method, const pb::Request &request, model::Deadline deadline)
{
	if (peer == context_.toc->peer_id())
		return answer(method, request, peer);
	return decode_reply(context_.cluster->network->call(peer, kMethodNames[static_cast<size_t>(method)],
														request.SerializeAsString(), deadline));
}

pb::Reply Service::answer(Method method, const pb::Request &request, model::PeerId caller)
{
	pb::Reply reply;
	switch (method) {
	case Method::kSave:
		begin(TaskKind::kCreation, request, caller);
		break;
	case Method::kLoad:
		begin(TaskKind::kRecovery, request, caller);
		break;
	case Method::kAwait:
		reply.set_yes(part_of(request.job())->await(request.stage()));
		break;
	case Method::kHold:
		part_of(request.job())->hold(*context_.cluster);
		break;
	case Method::kCut:
		part_of(request.job())->reach(pb::CUTTING);
		break;
	case Method::kPull:
		return part_of(request.job())->pull();
	case Method::kEnd:
		end(request.job());
		break;
	case Method::kRoom:
		require_room_for_tables(context_, request.length(), "The restore");
		break;
	case Method::kWanted:
	case Method::kRead:
		return answer_leader(method, request);
	}
	return reply;
}

/* ---- at the coordinator ---- */

std::shared_ptr<void> Service::offer(const std::string &job, files::BytesPtr archive)
{
	std::shared_ptr<void> offered(nullptr, [this, job](void *) {
		const std::lock_guard lock(mutex_);
		offers_.erase(job);
	});
	const std::lock_guard lock(mutex_);
	offers_[job] = std::move(archive);
	return offered;
}

pb::Reply Service::answer_leader(Method method, const pb::Request &request)
{
	pb::Reply reply;
	std::unique_lock lock(mutex_);
	reply.set_yes(offers_.contains(request.job()));
	const files::BytesPtr archive = reply.yes() ? offers_.at(request.job()) : nullptr;
	lock.unlock();
	if (method == Method::kRead && archive && request.offset() <= archive->size())
		reply.set_data(files::text_at(*archive, request.offset(), request.length()));
	return reply;
}

/* ---- at a leader ---- */

void Service::begin(TaskKind kind, const pb::Request &request, model::PeerId coordinator)
{
	const auto part = std::make_shared<Part>(kind, coordinator);
	tasks_.submit(part->task(), [this, kind, request, part](Task &task) {
		try {
			if (kind == TaskKind::kCreation)
				save_shards(context_, request, *part);
			else
				for (const pb::Collection &wanted : request.collections())
					restore_shards(context_, wanted, std::make_shared<OfferedArchive>(*this, request, *part), task);
			part->reach(pb::DONE);
		} catch (...) {
			part->fail(std::current_exception());
			throw;
		}
	});
	const std::lock_guard lock(mutex_);
	parts_[request.job()] = part;
}

std::shared_ptr<Part> Service::part_of(const std::string &job)
{
	const std::lock_guard lock(mutex_);
	if (const auto found = parts_.find(job); found != parts_.end())
		return found->second;
	throw model::Error(model::ErrorKind::kUnavailable, "it was restarted or cut off");
}

void Service::end(const std::string &job)
{
	const std::lock_guard lock(mutex_);
	if (const auto part = parts_.extract(job))
		*part.mapped()->task()->stop() = true;
}

bool Service::is_abandoned(const std::string &job, model::PeerId coordinator)
{
	pb::Request request;
	request.set_job(job);
	try {
		return !call(coordinator, Method::kWanted, request, Task::Clock::now() + kWatchPeriod).yes();
	} catch (const model::Error &) {
		return context_.cluster->network->is_silent(coordinator);
	}
}

/* Such a part would hold back VACUUM and index builds for ever. */
void Service::end_abandoned_parts()
{
	std::unique_lock lock(mutex_);
	const auto parts = parts_;
	lock.unlock();
	for (const auto &[job, part] : parts)
		if (is_abandoned(job, part->coordinator()))
			end(job);
}

} /* namespace vecext::snapshot::backup */
