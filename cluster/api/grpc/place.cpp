/*
 * place.cpp: see place.h.
 */
#include "api/grpc/place.h"

#include "api/common/input_memory.h"
#include "model/error.h"

namespace vecext::api::grpc {

void unconvertible(const std::string &text)
{
	throw model::Error(model::ErrorKind::kMalformed, text);
}

Place Place::at(size_t index) const
{
	charge_items(1);
	return Place(*this, {}, static_cast<int64_t>(index));
}

std::string Place::path() const
{
	return path_below(parent_ == nullptr ? std::string() : parent_->path(), field_, index_);
}

void Place::malformed(const std::string &text) const
{
	const std::string place = path();
	throw model::Error(model::ErrorKind::kMalformed,
					   "Format error in body: " + (place.empty() ? "" : place + ": ") + text);
}

uint64_t Place::at_least(uint64_t value, uint64_t minimum) const
{
	return not_below(*this, value, minimum);
}

uint64_t Place::between(uint64_t value, uint64_t minimum, uint64_t maximum) const
{
	return within(*this, value, minimum, maximum);
}

double Place::at_least(double value, double minimum) const
{
	return not_below(*this, value, minimum);
}

double Place::between(double value, double minimum, double maximum) const
{
	return within(*this, value, minimum, maximum);
}

} /* namespace vecext::api::grpc */
