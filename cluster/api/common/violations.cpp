/*
 * violations.cpp: see violations.h.
 */
#include "api/common/violations.h"

#include "model/error.h"

namespace vecext::api {

namespace {

constexpr size_t kLongestField = 100; /* bytes */

/* Up to a whole character of UTF-8. */
std::string shortened(std::string_view field)
{
	if (field.size() <= kLongestField)
		return std::string(field);
	size_t end = kLongestField;
	while (end > 0 && (static_cast<unsigned char>(field[end]) & 0xc0) == 0x80)
		end--;
	return std::string(field.substr(0, end)) + "...";
}

} /* namespace */

void Violations::finish(const char *head) const
{
	if (texts_.empty())
		return;
	std::string text = std::string(head) + ": [";
	for (size_t i = 0; i < texts_.size(); i++)
		text += (i == 0 ? "" : "; ") + texts_[i];
	if (number_ > kMost)
		text += "; and " + std::to_string(number_ - kMost) + " more";
	throw model::Error(model::ErrorKind::kValidation, text + "]");
}

std::string path_below(std::string path, std::string_view field, int64_t index)
{
	if (index >= 0)
		return path + "[" + std::to_string(index) + "]";
	if (!field.empty())
		path.append(path.empty() ? "" : ".").append(shortened(field));
	return path;
}

std::string number_text(double value)
{
	std::string text = std::to_string(value);
	while (text.back() == '0' && text[text.size() - 2] != '.')
		text.pop_back();
	return text;
}

} /* namespace vecext::api */
