/*
 * s3_bucket.h: the calls of Amazon's S3 API that snapshots need. Passing failures are repeated.
 * For one thread at a time.
 */
#pragma once

#include <chrono>

#include "base/http_client/client.h"
#include "snapshot/store/s3_account.h"

namespace vecext::snapshot {

struct S3Object {
	std::string key;
	uint64_t size = 0;
	std::chrono::system_clock::time_point modified;
	std::string tag; /* the ETag, with its quotes */
};

class S3Bucket {
public:
	/* `stop` may be null, and outlives the bucket. */
	explicit S3Bucket(S3AccountPtr account, const std::atomic<bool> *stop = nullptr);

	/* The objects whose keys begin with `prefix` and have no further slash. */
	std::vector<S3Object> list(const std::string &prefix);
	std::optional<S3Object> find(const std::string &key);

	/* Throws if the object has changed since it was listed. */
	void read(const S3Object &object, uint64_t offset, std::span<char> out);
	void put(const std::string &key, const std::string &text);
	void remove(const std::string &key);

	/* A multipart upload, named by its id. Parts count from 1, and each call returns the part's tag. */
	std::string begin_upload(const std::string &key);
	std::string put_part(const std::string &key, const std::string &upload, size_t number, files::BytesPtr part);
	void complete_upload(const std::string &key, const std::string &upload, const std::vector<std::string> &tags);
	/* One short attempt, since a start or a shutdown waits for it. */
	void abort_upload(const std::string &key, const std::string &upload);

private:
	using Answer = http_client::Answer;

	http_client::Request request_for(const char *method, const std::string &key, const std::string &query = "") const;
	/* Throws for a failure, unless it has the code `tolerated`. A request with a timeout is not repeated. */
	Answer call(const http_client::Request &request, std::string_view tolerated = "");
	Answer attempt(http_client::Request request);

	const S3AccountPtr account_;
	const config::S3Settings &settings_;
	const std::atomic<bool> *const stop_;
	http_client::Client client_;
	bool has_answered_ = false;
};

} /* namespace vecext::snapshot */
