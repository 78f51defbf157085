/*
 * index_builds.h: the record of a collection's background index builds: which wait, which runs,
 * which ended and how. Safe to use from many threads.
 *
 * An index is known by its suffix (stored_collection.h), a build by its number.
 */
#pragma once

#include <deque>
#include <functional>
#include <mutex>

#include "model/collection_info.h"

namespace vecext::collection {

class IndexBuilds {
public:
	/* Returns the number of the new build, and clears the index's error. `name` is shown to clients. */
	uint64_t add(const std::string &suffix, const std::string &name);
	void begin(uint64_t number); /* a repeated build keeps its first start */
	void end(uint64_t number, uint64_t points, std::optional<std::string> error);

	size_t unfinished(const std::string &suffix) const; /* builds that wait or run */
	bool is_running(const std::string &suffix) const;
	std::optional<std::string> error(const std::string &suffix) const;
	void keep_errors_if(const std::function<bool(const std::string &suffix)> &is_missing);

	void describe(model::CollectionInfo *info) const; /* status, error and counts */
	model::Optimizations list() const;                /* without shards and progress */

private:
	struct Build {
		std::string suffix;
		model::Optimization shown;
	};

	mutable std::mutex mutex_;
	uint64_t last_number_ = 0;
	std::map<uint64_t, Build> unfinished_;
	std::deque<model::Optimization> completed_; /* the last first */
	std::map<std::string, std::string> errors_;
};

} /* namespace vecext::collection */
