/*
 * index_builds.cpp: see index_builds.h.
 */
#include "collection/index_builds.h"

#include <algorithm>

namespace vecext::collection {

namespace {

constexpr size_t kMaxCompletedBuilds = 256;

} /* namespace */

uint64_t IndexBuilds::add(const std::string &suffix, const std::string &name)
{
	const std::lock_guard lock(mutex_);
	Build &build = unfinished_[++last_number_];
	build.suffix = suffix;
	build.shown.number = last_number_;
	build.shown.vector = name;
	errors_.erase(suffix);
	return last_number_;
}

void IndexBuilds::begin(uint64_t number)
{
	const std::lock_guard lock(mutex_);
	model::Optimization &shown = unfinished_.at(number).shown;
	if (!shown.started)
		shown.started = std::chrono::system_clock::now();
}

void IndexBuilds::end(uint64_t number, uint64_t points, std::optional<std::string> error)
{
	const std::lock_guard lock(mutex_);
	auto [suffix, shown] = std::move(unfinished_.at(number));
	unfinished_.erase(number);
	if (error)
		errors_[suffix] = *error;
	shown.finished = std::chrono::system_clock::now();
	shown.error = std::move(error);
	shown.done = shown.total = points;
	completed_.push_front(std::move(shown));
	if (completed_.size() > kMaxCompletedBuilds)
		completed_.pop_back();
}

size_t IndexBuilds::unfinished(const std::string &suffix) const
{
	const std::lock_guard lock(mutex_);
	return std::count_if(unfinished_.begin(), unfinished_.end(),
						 [&](const auto &build) { return build.second.suffix == suffix; });
}

bool IndexBuilds::is_running(const std::string &suffix) const
{
	const std::lock_guard lock(mutex_);
	return std::ranges::any_of(unfinished_, [&](const auto &build) {
		return build.second.suffix == suffix && build.second.shown.started.has_value();
	});
}

std::optional<std::string> IndexBuilds::error(const std::string &suffix) const
{
	const std::lock_guard lock(mutex_);
	const auto found = errors_.find(suffix);
	return found == errors_.end() ? std::nullopt : std::optional(found->second);
}

void IndexBuilds::keep_errors_if(const std::function<bool(const std::string &)> &is_missing)
{
	const std::lock_guard lock(mutex_);
	std::erase_if(errors_, [&](const auto &error) { return !is_missing(error.first); });
}

void IndexBuilds::describe(model::CollectionInfo *info) const
{
	const std::lock_guard lock(mutex_);
	info->running_builds = std::count_if(unfinished_.begin(), unfinished_.end(),
										 [](const auto &build) { return build.second.shown.started.has_value(); });
	info->failed_builds = errors_.size();
	if (!errors_.empty()) {
		info->status = model::CollectionStatus::kRed;
		info->optimizer_error = errors_.rbegin()->second;
	} else if (!unfinished_.empty()) {
		info->status = model::CollectionStatus::kYellow;
	}
}

model::Optimizations IndexBuilds::list() const
{
	const std::lock_guard lock(mutex_);
	model::Optimizations all;
	for (const auto &build : unfinished_)
		(build.second.shown.started ? all.running : all.queued).push_back(build.second.shown);
	all.completed.assign(completed_.begin(), completed_.end());
	return all;
}

} /* namespace vecext::collection */
