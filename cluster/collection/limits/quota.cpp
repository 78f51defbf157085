/*
 * quota.cpp: see quota.h.
 */
#include "collection/limits/quota.h"

#include <algorithm>
#include <string>

#include "model/error.h"
#include "postgres/disk_room.h"

namespace vecext::collection {

namespace {

using Clock = std::chrono::steady_clock;
using Percent = std::optional<uint8_t>;

constexpr auto kKeepMeasurement = std::chrono::seconds(1);

struct Resource {
	const char *usage, *of, *name, *setting;
};
constexpr Resource kMemory = {"Resident memory", "memory", "memory", "max_resident_memory_percent"};
constexpr Resource kDisk = {"Disk", "capacity", "disk", "max_disk_usage_percent"};

uint8_t release_margin(const model::QuotaConfig &config)
{
	return config.release_margin_percent.value_or(model::QuotaConfig::kDefaultReleaseMargin);
}

/* The first sentences are Qdrant's, which clients may match. */
[[noreturn]] void refuse_over_quota(const Resource &resource, int used, int maximum, int margin)
{
	std::string text = std::string(resource.usage) + " usage is at " + std::to_string(used) + "% of total " +
					   resource.of + ", exceeding the configured limit of " + std::to_string(maximum) +
					   "%. Help: Reduce " + resource.name +
					   " usage (e.g. delete points or drop collections), or raise `" + resource.setting +
					   "` in the global quota config.";
	if (used < maximum)
		text += " The limit was reached earlier, so usage must fall to " +
				std::to_string(std::max(maximum - margin, 0)) + "%.";
	throw model::Error(model::ErrorKind::kInsufficientStorage, text);
}

/* Deleted points must count as free from where a refusal would end. */
void announce_to_guard(const model::QuotaConfig &config)
{
	const int margin = release_margin(config);
	const int percent = config.enabled && config.max_disk_usage_percent ? *config.max_disk_usage_percent - margin : 100;
	postgres::set_disk_quota(static_cast<uint8_t>(std::clamp(percent, 0, 100)));
}

} /* namespace */

bool quota_exceeded(Percent used, Percent maximum, uint8_t margin, bool before)
{
	if (!used || !maximum)
		return false;
	return before ? *used + margin > *maximum : *used >= *maximum;
}

Quota::Quota(const model::QuotaConfig &config, Measure measure)
	: measure_(std::move(measure)), enabled_(config.enabled), config_(config)
{
	announce_to_guard(config);
}

model::QuotaConfig Quota::config() const
{
	const std::lock_guard lock(mutex_);
	return config_;
}

void Quota::set_config(const model::QuotaConfig &config)
{
	const std::lock_guard lock(mutex_);
	config_ = config;
	exceeded_ = {};
	measured_ = {};
	enabled_ = config.enabled;
	announce_to_guard(config);
}

model::QuotaUsage Quota::usage()
{
	const std::lock_guard lock(mutex_);
	refresh();
	return usage_;
}

model::QuotaExceeded Quota::exceeded()
{
	const bool is_disk_full = postgres::lacks_room_for_rows();
	if (!enabled_)
		return {.disk_usage = is_disk_full};
	const std::lock_guard lock(mutex_);
	refresh();
	return {exceeded_.resident_memory, exceeded_.disk_usage || is_disk_full};
}

void Quota::check_growth()
{
	postgres::require_room_for_rows();
	if (!enabled_)
		return;
	const std::lock_guard lock(mutex_);
	refresh();
	if (exceeded_.resident_memory)
		refuse_over_quota(kMemory, *usage_.resident_memory_percent, *config_.max_resident_memory_percent,
						  release_margin(config_));
	if (exceeded_.disk_usage)
		refuse_over_quota(kDisk, *usage_.disk_usage_percent, *config_.max_disk_usage_percent, release_margin(config_));
}

void Quota::refresh()
{
	const Clock::time_point now = Clock::now();
	if (measured_ != Clock::time_point() && now - measured_ < kKeepMeasurement)
		return;
	usage_ = measure_ ? measure_() : model::QuotaUsage();
	measured_ = now;
	const uint8_t margin = release_margin(config_);
	const auto over = [&](const Percent &used, const Percent &maximum, bool before) {
		return config_.enabled && quota_exceeded(used, maximum, margin, before);
	};
	exceeded_ = {over(usage_.resident_memory_percent, config_.max_resident_memory_percent, exceeded_.resident_memory),
				 over(usage_.disk_usage_percent, config_.max_disk_usage_percent, exceeded_.disk_usage)};
}

} /* namespace vecext::collection */
