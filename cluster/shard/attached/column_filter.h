/*
 * column_filter.h: conditions on the columns of an attached table, in plain SQL that their indexes serve.
 *
 * payload_test() on a column's JSON defines what a condition means. The plain form holds for the same rows, but it
 * may be NULL where that is false. Values are converted, and columns never are.
 */
#pragma once

#include <functional>
#include <optional>

#include "model/filter.h"
#include "shard/table_shape.h"

namespace vecext::shard {

/* `field` has one test. `as_json` writes its defining form, if a recheck is needed. None without a plain form. */
std::optional<std::string> column_condition(const TableShape &shape, const model::FieldCondition &field,
											const std::function<std::string()> &as_json,
											postgres::Parameters *parameters);

/* The column whose order is that of the field's values, if there is one. */
std::optional<std::string> ordered_column(const TableShape &shape, const std::string &path);

} /* namespace vecext::shard */
