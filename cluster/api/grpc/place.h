/*
 * place.h: where in a request a value stands, for the texts of errors.
 *
 * What cannot be understood throws model::Error (kMalformed): with Qdrant's words
 * where it has some, which name no place, else "Format error in body: PLACE: ...".
 * What is out of bounds is noted in the Violations and thrown for all fields at once
 * by finish() (kValidation, "Validation error in body: [...]").
 *
 * A Place points to its parent: it must not outlive it.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "api/common/violations.h"

namespace vecext::api::grpc {

/* Throws what Qdrant says. */
[[noreturn]] void unconvertible(const std::string &text);

/* Of a field that a request cannot do without, though its schema lets it. */
inline void demand(bool is_there, const char *otherwise)
{
	if (!is_there)
		unconvertible(otherwise);
}

class Place {
public:
	explicit Place(Violations &violations) : violations_(violations) {}

	Place in(std::string_view field) const { return Place(*this, field, -1); }
	Place at(size_t index) const; /* charged to the request */
	std::string path() const;

	void violation(const std::string &text) const { violations_.add(*this, text); }
	[[noreturn]] void malformed(const std::string &text) const;

	/* Numbers with bounds; a violation is noted and the value returned. */
	uint64_t at_least(uint64_t value, uint64_t minimum) const;
	uint64_t between(uint64_t value, uint64_t minimum, uint64_t maximum) const;
	double at_least(double value, double minimum) const;
	double between(double value, double minimum, double maximum) const;

private:
	Place(const Place &parent, std::string_view field, int64_t index)
		: violations_(parent.violations_), parent_(&parent), field_(field), index_(index)
	{
	}

	Violations &violations_;
	const Place *parent_ = nullptr;
	std::string_view field_;
	int64_t index_ = -1;
};

} /* namespace vecext::api::grpc */
