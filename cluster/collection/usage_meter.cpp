/*
 * usage_meter.cpp: see usage_meter.h.
 */
#include "collection/usage_meter.h"

namespace vecext::collection {

namespace {

uint64_t microseconds_since(UsageMeter::Time start)
{
	return static_cast<uint64_t>((std::chrono::steady_clock::now() - start) / std::chrono::microseconds(1));
}

} /* namespace */

void UsageMeter::add_read(const Traffic &traffic, Time start)
{
	add({.microseconds = microseconds_since(start),
		 .payload_bytes_read = traffic.payload_bytes,
		 .vector_bytes_read = traffic.vector_bytes});
}

void UsageMeter::add_write(const Traffic &traffic, Time start)
{
	add({.microseconds = microseconds_since(start),
		 .payload_bytes_written = traffic.payload_bytes,
		 .vector_bytes_written = traffic.vector_bytes});
}

void UsageMeter::add(const model::HardwareUsage &used)
{
	if (reports_to_request_)
		model::RequestUsage::report(used);
	const std::lock_guard lock(mutex_);
	total_ += used;
}

model::HardwareUsage UsageMeter::total() const
{
	const std::lock_guard lock(mutex_);
	return total_;
}

} /* namespace vecext::collection */
