/*
 * leftovers.h: the vectors that failed requests have already paid for. For many threads.
 *
 * A repeated request takes them back, so it gets further each time even if it exceeds the service's quota.
 * They last ten minutes. Above 64 MB, the oldest go first.
 */
#pragma once

#include <list>
#include <map>
#include <mutex>

#include "inference/protocols.h"

namespace vecext::inference {

class Leftovers {
public:
	void keep(const model::InferenceInput &input, Purpose purpose, const model::Vector &vector);
	std::optional<model::Vector> take(const model::InferenceInput &input, Purpose purpose);

private:
	struct Entry {
		std::string key;
		model::Vector vector;
		size_t bytes;
		std::chrono::steady_clock::time_point expiry;
	};
	using Entries = std::list<Entry>;

	void erase(Entries::iterator entry);
	void trim();

	std::mutex mutex_;
	Entries entries_; /* the oldest first */
	std::map<std::string_view, Entries::iterator> by_key_;
	size_t bytes_ = 0;
};

} /* namespace vecext::inference */
