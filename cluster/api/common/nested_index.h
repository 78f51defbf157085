/*
 * nested_index.h: the parameter `nested` of a payload index.
 */
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace vecext::api {

/* The path of the array as it is stored and reported: "o" becomes "o[]". */
std::string nested_array_path(std::string_view given);

/* What is wrong with an index of `field` by the elements of `array`, a result of nested_array_path(). */
std::optional<std::string> nested_index_problem(std::string_view field, std::string_view array);

} /* namespace vecext::api */
