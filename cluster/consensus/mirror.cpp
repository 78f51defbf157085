/*
 * mirror.cpp: see mirror.h.
 */
#include "consensus/mirror.h"

#include <spdlog/spdlog.h>

#include "consensus/state_codec.h"

namespace vecext::consensus {

using namespace std::chrono_literals;

constexpr size_t kRecentSteps = 64;

Mirror::Mirror(const EtcdClient &etcd, Waits &waits, Sink sink) : etcd_(etcd), waits_(waits), sink_(std::move(sink)) {}

void Mirror::restore(Snapshot saved)
{
	const std::lock_guard lock(mutex_);
	state_ = std::make_shared<const model::ClusterState>(with_changes({}, saved.entries, saved.revision));
	keys_ = std::move(saved);
}

void Mirror::start()
{
	if (!thread_.joinable())
		thread_ = std::thread([this] { run(); });
}

void Mirror::stop()
{
	cancel_watch();
	if (thread_.joinable())
		thread_.join();
}

StatePtr Mirror::state() const
{
	const std::lock_guard lock(mutex_);
	return state_;
}

bool Mirror::await(model::Revision revision, Time deadline) const
{
	return waits_.until(deadline, [&] { return state()->revision >= revision; });
}

std::optional<Snapshot> Mirror::changes_after(model::Revision revision) const
{
	const std::lock_guard lock(mutex_);
	Snapshot changes{{}, keys_.revision};
	model::Revision covered = keys_.revision;
	for (auto step = recent_.rbegin(); step != recent_.rend() && covered > revision; ++step) {
		covered = step->first;
		for (const std::string &key : step->second) {
			const auto found = keys_.entries.find(key);
			if (found == keys_.entries.end())
				changes.entries[key] = {"", keys_.revision, true};
			else if (found->second.revision > revision)
				changes.entries.insert(*found);
		}
	}
	return covered > revision ? std::nullopt : std::optional(std::move(changes));
}

std::string Mirror::failure() const
{
	const std::lock_guard lock(mutex_);
	return failure_;
}

bool Mirror::reload(Time deadline)
{
	const uint64_t wanted = ++loads_wanted_;
	cancel_watch();
	return waits_.until(deadline, [&] { return loads_done_ >= wanted; });
}

void Mirror::audit()
{
	if (!has_loaded() || !failure().empty())
		return;
	const EtcdClient::KeyCount found = etcd_.count_keys(from_now(1s));
	if (await(found.revision, from_now(1s))) {
		const std::lock_guard lock(mutex_);
		if (keys_.revision > found.revision || keys_.entries.size() == found.keys)
			return;
	}
	spdlog::warn("the cluster's state here differs from etcd's at revision {}; it is read again", found.revision);
	reload(Clock::now());
}

void Mirror::run()
{
	do {
		try {
			load();
			follow();
		} catch (const rpc::Failure &failure) {
			spdlog::trace("etcd cannot be read: {}", failure.what());
			waits_.sleep();
		} catch (const std::exception &error) {
			set_failure(error.what());
			waits_.sleep(1s);
		}
	} while (waits_.sleep());
}

void Mirror::load()
{
	const uint64_t wanted = loads_wanted_;
	const Snapshot fresh = etcd_.read("", from_now(60s));
	if (fresh.revision < keys_.revision)
		throw std::runtime_error(
			fmt::format("etcd is at revision {}, but this peer has seen {}; its data was replaced by an older copy",
						fresh.revision, keys_.revision));
	if (Entries changes = keys_.changes_to(fresh); !changes.empty() || fresh.revision > keys_.revision)
		advance(std::move(changes), fresh.revision, Source::kLoad);
	set_failure("");
	loads_done_ = wanted;
	waits_.wake();
}

void Mirror::follow()
{
	const std::shared_ptr<Watch> watch = etcd_.watch(keys_.revision, from_now(2s));
	{
		const std::lock_guard lock(mutex_);
		watch_ = watch;
	}
	/* stop() or reload() may have cancelled the watch before this one. */
	while (!waits_.stopped() && loads_done_ == loads_wanted_) {
		Entries changes = watch->next();
		if (changes.empty())
			return;
		advance(std::move(changes), watch->revision(), Source::kWatch);
	}
}

void Mirror::advance(Entries changes, model::Revision revision, Source source)
{
	const auto next = std::make_shared<const model::ClusterState>(with_changes(*state_, changes, revision));
	sink_(next, keys_, changes);
	{
		const std::lock_guard lock(mutex_);
		recent_.emplace_back().first = keys_.revision;
		for (const auto &change : changes)
			recent_.back().second.push_back(change.first);
		if (source == Source::kLoad) /* it has not seen the keys that came and went */
			recent_.clear();
		if (recent_.size() > kRecentSteps)
			recent_.pop_front();
		keys_.advance(std::move(changes), revision);
		state_ = next;
	}
	waits_.wake();
}

void Mirror::cancel_watch()
{
	const std::lock_guard lock(mutex_);
	if (watch_)
		watch_->cancel();
}

void Mirror::set_failure(const std::string &text)
{
	const std::lock_guard lock(mutex_);
	if (!text.empty() && text != failure_)
		spdlog::error("this peer cannot follow the cluster's state: {}", text);
	failure_ = text;
}

} /* namespace vecext::consensus */
