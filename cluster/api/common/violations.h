/*
 * violations.h: what is out of bounds in a request, told for all fields at once.
 *
 * A request may violate as much as it has room for, each time below long names: the
 * text of the error names the first kMost only, and long names by their beginnings.
 */
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace vecext::api {

class Violations {
public:
	static constexpr size_t kMost = 16;

	/* `place` has a path(), which is asked for only if it will be told. */
	template <class Place> void add(const Place &place, const std::string &text)
	{
		if (number_++ < kMost)
			texts_.push_back(place.path() + ": " + text);
	}

	/* Throws model::Error (kValidation, "HEAD: [...]") when there was one. */
	void finish(const char *head) const;

private:
	std::vector<std::string> texts_;
	size_t number_ = 0;
};

/* The path of a field, or of an element where `index` is not negative, below `path`. */
std::string path_below(std::string path, std::string_view field, int64_t index);

std::string number_text(double value);
inline std::string number_text(uint64_t value)
{
	return std::to_string(value);
}

/* These return the value, and tell `place` of a violation. NaN is one. */
template <class Place, class Number> Number not_below(const Place &place, Number value, Number minimum)
{
	if (!(value >= minimum))
		place.violation("value " + number_text(value) + " invalid, must be " + number_text(minimum) + " or larger");
	return value;
}

template <class Place, class Number> Number within(const Place &place, Number value, Number minimum, Number maximum)
{
	if (!(value >= minimum && value <= maximum))
		place.violation("value " + number_text(value) + " invalid, must be from " + number_text(minimum) + " to " +
						number_text(maximum));
	return value;
}

} /* namespace vecext::api */
