/*
 * etcd_client.cpp: see etcd_client.h.
 */
#include "consensus/etcd_client.h"

#include <algorithm>

#include "consensus/etcd_names.h"
#include "etcd.pb.h"

namespace vecext::consensus {

namespace {

template <class Response> Response etcd_response(const std::string &bytes)
{
	Response response;
	if (!response.ParseFromString(bytes))
		throw rpc::Failure(rpc::Code::kInternal, "etcd sent a malformed " + response.GetTypeName());
	return response;
}

/* A zero byte at both ends means all keys. Our prefixes are ASCII, so the last byte has a successor. */
template <class Request> void select_prefix(const std::string &prefix, Request *request)
{
	std::string key = prefix.empty() ? std::string(1, '\0') : prefix;
	request->set_key(key);
	if (!prefix.empty())
		key.back()++;
	request->set_range_end(key);
}

std::string number_request(uint64_t value)
{
	etcd::Number request;
	request.set_value(value);
	return request.SerializeAsString();
}

model::Revision without_base(model::Revision revision, model::Revision base)
{
	return revision > base ? revision - base : 0;
}

std::string transaction_request(const Transaction &transaction, model::Revision base)
{
	etcd::TxnRequest request;
	if (!transaction.guard.empty()) {
		etcd::Compare *compare = request.add_compare();
		select_prefix(transaction.guard, compare);
		compare->set_target(etcd::Compare::MOD_REVISION);
		compare->set_result(etcd::Compare::LESS);
		compare->set_mod_revision(without_base(transaction.since, base) + 1);
	}
	for (const auto &[key, entry] : transaction.writes) {
		etcd::Operation *operation = request.add_success();
		if (entry.deleted) {
			operation->mutable_erase()->set_key(key);
		} else {
			operation->mutable_put()->set_key(key);
			operation->mutable_put()->set_value(entry.value);
		}
	}
	if (!transaction.read_on_conflict.empty())
		request.add_failure()->mutable_read()->set_key(transaction.read_on_conflict);
	return request.SerializeAsString();
}

class OwnWatch final : public Watch {
public:
	OwnWatch(std::unique_ptr<rpc::Stream> stream, model::Revision after, model::Revision base);

	Entries next() override;
	model::Revision revision() const override { return revision_; }
	void cancel() override { stream_->cancel(); }

private:
	std::unique_ptr<rpc::Stream> stream_;
	model::Revision revision_;
	const model::Revision base_;
};

OwnWatch::OwnWatch(std::unique_ptr<rpc::Stream> stream, model::Revision after, model::Revision base)
	: stream_(std::move(stream)), revision_(after), base_(base)
{
	etcd::WatchRequest request;
	select_prefix("", request.mutable_create());
	request.mutable_create()->set_start_revision(without_base(after, base) + 1);
	stream_->write(request.SerializeAsString());
}

Entries OwnWatch::next()
{
	Entries changes;
	while (changes.empty()) {
		const std::optional<std::string> bytes = stream_->read();
		if (!bytes)
			return {};
		const auto response = etcd_response<etcd::WatchResponse>(*bytes);
		if (response.canceled())
			return {};
		for (const auto &event : response.events()) {
			/* Every revision changes a key, and all keys are watched. */
			const model::Revision revision = base_ + event.kv().mod_revision();
			if (revision != revision_ + 1 && (revision != revision_ || changes.empty()))
				return {};
			revision_ = revision;
			changes[event.kv().key()] = {event.kv().value(), revision, event.deleted()};
		}
	}
	return changes;
}

} /* namespace */

EtcdClient::EtcdClient(const std::string &directory, const Waits &waits, const Detour &detour)
	: client_({.socket_path = directory + "/" + socket_file(kClientName)}), waits_(waits), detour_(detour)
{
}

Snapshot EtcdClient::read(const std::string &prefix, Time deadline) const
{
	etcd::Range request;
	select_prefix(prefix, &request);
	const auto response = etcd_response<etcd::RangeResponse>(call("KV/Range", request.SerializeAsString(), deadline));
	Snapshot snapshot{{}, base() + response.header().revision()};
	for (const etcd::KeyValue &pair : response.kvs())
		snapshot.entries[pair.key()] = {pair.value(), base() + pair.mod_revision()};
	return snapshot;
}

TransactionResult EtcdClient::commit(const Transaction &transaction, Time deadline) const
{
	const auto response =
		etcd_response<etcd::TxnResponse>(call("KV/Txn", transaction_request(transaction, base()), deadline));
	TransactionResult result{response.succeeded(), base() + response.header().revision()};
	for (const auto &part : response.results())
		for (const etcd::KeyValue &pair : part.read().kvs())
			result.read = {pair.value(), base() + pair.mod_revision()};
	return result;
}

std::shared_ptr<Watch> EtcdClient::watch(model::Revision after, Time deadline) const
{
	if (is_remote())
		return detour_.watch(after);
	return std::make_shared<OwnWatch>(client_.open("/etcdserverpb.Watch/Watch", waits_.deadline(deadline)), after,
									  base());
}

void EtcdClient::compact(model::Revision revision, Time deadline) const
{
	etcd::CompactRequest request;
	request.set_revision(without_base(revision, base()));
	request.set_physical(true);
	call("KV/Compact", request.SerializeAsString(), deadline);
}

void EtcdClient::defragment(Time deadline) const
{
	call_own("Maintenance/Defragment", "", deadline);
}

void EtcdClient::disarm_space_alarms(Time deadline) const
{
	constexpr uint32_t no_space = 1;
	const auto raised = etcd_response<etcd::AlarmResponse>(call("Maintenance/Alarm", "", deadline));
	for (const auto &alarm : raised.alarms()) {
		etcd::AlarmRequest request;
		request.set_action(etcd::AlarmRequest::DEACTIVATE);
		request.set_member(alarm.member());
		request.set_alarm(no_space);
		call("Maintenance/Alarm", request.SerializeAsString(), deadline);
	}
}

EtcdClient::KeyCount EtcdClient::count_keys(Time deadline) const
{
	etcd::Range request;
	select_prefix("", &request);
	request.set_serializable(true);
	request.set_count_only(true);
	const auto response = etcd_response<etcd::RangeResponse>(call("KV/Range", request.SerializeAsString(), deadline));
	return {response.count(), base() + response.header().revision()};
}

EtcdStatus EtcdClient::status(Time deadline) const
{
	const auto response = etcd_response<etcd::StatusResponse>(call("Maintenance/Status", "", deadline));
	const auto names_space = [](const std::string &error) { return error.find("NOSPACE") != std::string::npos; };
	return {
		response.header().member_id(), response.leader(),
		response.raft_term(),          response.raft_index(),
		response.db_size_in_use(),     std::any_of(response.errors().begin(), response.errors().end(), names_space)};
}

/* etcd knows a member's name only once that member has started, but its URL from the beginning. */
std::vector<Member> EtcdClient::members(Time deadline) const
{
	const auto response = etcd_response<etcd::MemberListResponse>(call("Cluster/MemberList", "", deadline));
	std::vector<Member> all;
	for (const auto &member : response.members())
		if (!member.peer_urls().empty())
			all.push_back({member.id(), name_in_url(member.peer_urls(0)), member.is_learner(), !member.name().empty()});
	return all;
}

void EtcdClient::add_learner(const std::string &name, Time deadline) const
{
	etcd::MemberAddRequest request;
	request.add_peer_urls(socket_url(name));
	request.set_is_learner(true);
	call("Cluster/MemberAdd", request.SerializeAsString(), deadline);
}

void EtcdClient::promote(uint64_t member, Time deadline) const
{
	call("Cluster/MemberPromote", number_request(member), deadline);
}

void EtcdClient::remove(uint64_t member, Time deadline) const
{
	call("Cluster/MemberRemove", number_request(member), deadline);
}

void EtcdClient::move_leader(uint64_t member, Time deadline) const
{
	call_own("Maintenance/MoveLeader", number_request(member), deadline);
}

std::string EtcdClient::call(const std::string &method, std::string request, Time deadline) const
{
	return is_remote() ? detour_.call(method, std::move(request), deadline)
					   : call_own(method, std::move(request), deadline);
}

std::string EtcdClient::call_own(const std::string &method, std::string request, Time deadline) const
{
	return client_.call("/etcdserverpb." + method, std::move(request), waits_.deadline(deadline));
}

} /* namespace vecext::consensus */
