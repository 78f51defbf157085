/*
 * usage_meter.h: counts the time and the bytes of a collection's successful requests, for
 * /metrics and for `usage` in answers. Bytes are those of the payloads and vectors that requests write
 * and return, not PostgreSQL's disk access. Safe to use from many threads.
 */
#pragma once

#include <chrono>
#include <mutex>

#include "model/collection_info.h"
#include "model/update.h"

namespace vecext::collection {

struct Traffic {
	uint64_t payload_bytes = 0, vector_bytes = 0;

	void add(const model::Payload &payload) { payload_bytes += payload.size(); }

	void add(const model::NamedVectors &vectors)
	{
		for (const auto &[name, vector] : vectors)
			if (const auto *dense = std::get_if<model::DenseVector>(&vector))
				vector_bytes += dense->size() * sizeof(float);
			else if (const auto *sparse = std::get_if<model::SparseVector>(&vector))
				vector_bytes += sparse->indices.size() * (sizeof(uint32_t) + sizeof(float));
			else if (const auto *multi = std::get_if<model::MultiVector>(&vector))
				vector_bytes += multi->values.size() * sizeof(float);
	}

	void add(const model::UpdateOperation &operation)
	{
		std::visit([this](const auto &request) { add(request); }, operation);
	}

	template <class T> void add(const std::optional<T> &value)
	{
		if (value)
			add(*value);
	}

	template <class T> void add(const std::vector<T> &list)
	{
		for (const T &item : list)
			add(item);
	}

	/* A point, or a request or result that has points. */
	template <class T> void add(const T &value)
	{
		if constexpr (requires { value.payload; })
			add(value.payload);
		if constexpr (requires { value.vectors; })
			add(value.vectors);
		if constexpr (requires { value.points; })
			add(value.points);
		if constexpr (requires { value.hits; })
			add(value.hits);
	}
};

template <class T> Traffic traffic_of(const T &value)
{
	Traffic traffic;
	traffic.add(value);
	return traffic;
}

class UsageMeter {
public:
	using Time = std::chrono::steady_clock::time_point;

	explicit UsageMeter(bool reports_to_request) : reports_to_request_(reports_to_request) {}

	/* Of a request that began at `start` and ends now. */
	void add_read(const Traffic &traffic, Time start);
	void add_write(const Traffic &traffic, Time start);

	model::HardwareUsage total() const;

private:
	void add(const model::HardwareUsage &used);

	const bool reports_to_request_;
	mutable std::mutex mutex_;
	model::HardwareUsage total_;
};

} /* namespace vecext::collection */
