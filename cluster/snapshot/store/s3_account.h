/*
 * s3_account.h: a bucket's settings, and the keys that sign its requests. For many threads.
 *
 * The keys are fixed, or they are a role's. Those are fetched at their first use, and again five
 * minutes before they expire.
 */
#pragma once

#include <atomic>
#include <memory>
#include <mutex>

#include "config/settings.h"

namespace vecext::snapshot {

struct S3Keys {
	std::string access_key, secret_key, session_token;
	std::chrono::system_clock::time_point expiry{}; /* of a role's */
};

class S3Account {
public:
	explicit S3Account(config::S3Settings settings) : settings_(std::move(settings)) {}

	const config::S3Settings &settings() const { return settings_; }

	/* Throws model::Error, which is an http_client::TransferError if another attempt may succeed. `stop` may be null. */
	S3Keys keys(const std::atomic<bool> *stop);

	/* After S3 has called the keys expired. */
	void forget_keys();

private:
	const config::S3Settings settings_;
	std::mutex mutex_; /* not held during a fetch */
	S3Keys held_;
	std::chrono::system_clock::time_point renewal_;
};

using S3AccountPtr = std::shared_ptr<S3Account>;

/* Of "2026-01-02T03:04:05Z". The epoch for another text. */
std::chrono::system_clock::time_point aws_time(const char *iso);

} /* namespace vecext::snapshot */
