/*
 * tree_sql.h: the trees of a read from SQL as expressions on a shard's table, named t.
 *
 * The text has only listed names and the table's own columns. Values are parameters. Only paths, whole filters and
 * factors are quoted constants, because the planner needs them to choose an index.
 */
#pragma once

#include "model/rows.h"
#include "shard/sql/read_target.h"
#include "shard/sql/row_columns.h"

namespace vecext::shard {

/* Whether the planner may find an index for the condition as it stands. */
bool may_use_index(const model::RowTree &condition);

/* An earlier condition may be meant to guard it. */
bool may_fail(const model::RowTree &tree);

/* The type of its result, without a modifier. "" for the result of a test, a calculation or a distance. */
std::string type_of_tree(const model::RowTree &tree);

/* Both methods throw wrong_input for a column or a value that does not fit. */
class TreeSql {
public:
	/* A generic plan compares a row with each element of an array. Only Vector Search and indexes do better. */
	enum class Lists : uint8_t { kAsArrays, kHashed };

	/* The arguments must outlive it. */
	TreeSql(const ReadTarget &target, const RowRead &read, postgres::Parameters *parameters);

	std::string column(std::string_view name, std::string_view type);
	std::string of(const model::RowTree &tree, Lists lists = Lists::kHashed);

private:
	std::string value(const model::RowValue &given);
	bool wants_constant(const model::RowTree &tree, size_t place) const;
	std::string argument(const model::RowTree &tree, size_t place, Lists lists);
	std::string operation(const model::RowTree &tree, const std::vector<std::string> &parts) const;

	const ReadTarget &target_;
	const RowRead &read_;
	std::vector<TableColumn> columns_;
	postgres::Parameters *parameters_;
};

} /* namespace vecext::shard */
