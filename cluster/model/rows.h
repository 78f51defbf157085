/*
 * rows.h: reads and writes of a collection as a table of SQL. vecext/row_format.h describes their messages.
 */
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "model/payload.h"
#include "model/point_id.h"
#include "model/recall_aim.h"
#include "model/shard_key.h"
#include "vecext/row_format.h"

namespace vecext::model {

/* The SQLSTATEs of errors that only these requests have. */
inline constexpr char kColumnMismatch[] = "42804", kConcurrentChange[] = "40001", kPartlyWritten[] = "40003";

struct RowColumn {
	std::string name, type;
};

struct RowValue {
	std::string_view type; /* of an array's elements */
	bool is_array = false;
	rows::Field bytes;

	std::vector<rows::Field> elements() const; /* a value that is no array is its only one */
};

/* Its names are listed ones, and each node has as many arguments as it needs. */
struct RowTree {
	rows::Node kind = rows::Node::kColumn;
	std::string_view name;
	std::string_view type;           /* of a column */
	const RowValue *value = nullptr; /* of kValue */
	std::vector<RowTree> arguments;

	bool is_column(std::string_view column) const { return kind == rows::Node::kColumn && name == column; }

	template <class Test> bool contains(const Test &test) const
	{
		return test(*this) || std::ranges::any_of(arguments, [&](const RowTree &part) { return part.contains(test); });
	}
};

struct RowOrder {
	RowTree key;
	rows::Direction direction;
	bool is_json = false;
};

struct RowAggregate {
	std::string_view name;
	std::vector<RowTree> arguments; /* none for count(*); a second one is the filter */
};

/* The members point into `message`, which is also how the query travels to other peers. */
struct RowQuery {
	explicit RowQuery(std::string bytes, RecallAim recall_aim = {}); /* throws kMalformed */
	RowQuery(const RowQuery &) = delete;
	RowQuery &operator=(const RowQuery &) = delete;

	const std::string message;
	const RecallAim aim; /* travels beside the message, because 0.3.0 refuses a longer one */
	uint64_t version = rows::kFirstVersion;
	std::vector<RowValue> values;
	std::vector<RowColumn> columns;
	uint64_t limit = 0; /* a page of a scan has about so many rows */
	rows::Field cursor;
	rows::Settings settings;
	rows::Read kind = rows::Read::kScan;
	bool has_key = false; /* the caller's table has a column for the shard key */
	std::vector<RowTree> conditions;
	std::optional<RowTree> distance; /* a scan only returns it */
	rows::Direction direction;

	rows::Field date_style, time_zone; /* the caller's, if a tree has dates or times */
	bool by_code_point = false;        /* the caller's database orders the strings in a jsonb so */
	rows::Field id_type;               /* "int8" or "uuid": it is an error if a shard has an id of another type */
	std::vector<RowOrder> orders;      /* of kFirst */
	std::vector<RowTree> keys;         /* of kGroups */
	std::vector<RowAggregate> aggregates;
};
using SharedRowQuery = std::shared_ptr<const RowQuery>;

/* A scan of the versions of these points. `ids` holds a field for each. */
SharedRowQuery versions_query(std::string_view ids);

/* The fields point into the message. */
struct RowWrites {
	struct Row {
		std::string_view id;
		rows::Field key;
		uint64_t version = 0, stamp = 0;
		std::string_view values;          /* a field for each column */
		std::optional<Payload> payload{}; /* once the API has checked it */
	};

	explicit RowWrites(std::string_view message); /* throws kMalformed */

	rows::Write kind = rows::Write::kInsert;
	std::vector<RowColumn> columns;
	std::vector<Row> rows;
	uint64_t commit = 0;   /* that has reserved the points by the steps of commit_step.h */
	bool replaces = false; /* an update also clears the columns that it does not name */
	bool only_checks = false;
	uint64_t bytes_to_come = 0; /* with that, on a single node: what the caller will then write itself */
	bool was_checked = false;   /* by such a request, which has also paid the rate limit. Only a manager meets one. */
};

struct RowsDescription {
	std::vector<RowColumn> columns;
	std::optional<uint64_t> points;         /* unset while a shard is down */
	uint64_t version = rows::kFirstVersion; /* the newest that all peers know */
	uint64_t deployment = 0; /* differs between nodes and clusters, but not between peers; it may change at a start */
};

/* False for the value that SQL compares with in place of a negative number. */
bool is_point_id(std::string_view bytes);

} /* namespace vecext::model */
