/*
 * rows.cpp: see rows.h.
 */
#include "model/rows.h"

#include <bit>

#include "model/error.h"
#include "model/json_writer.h"

namespace vecext::model {

using rows::Node;

namespace {

constexpr uint64_t kMaxRowColumns = 1600; /* of a table in PostgreSQL */

[[noreturn]] void malformed_rows(const std::string &problem)
{
	throw Error(ErrorKind::kMalformed, "Format error in rows: " + problem);
}

std::string shown(std::string_view name)
{
	return json_bytes(name.substr(0, 64));
}

void require_intact(const rows::Reader &in)
{
	if (in.has_failed())
		malformed_rows("the message is cut short, or a number is out of range");
}

uint64_t read_version(rows::Reader &in, std::initializer_list<uint64_t> known)
{
	const uint64_t version = in.number();
	if (std::ranges::count(known, version) == 0)
		malformed_rows("version " + std::to_string(version) + " is not known");
	return version;
}

rows::Read last_read_of(uint64_t version)
{
	return version == rows::kFirstVersion    ? rows::Read::kCount
		   : version == rows::kNewestVersion ? rows::Read::kTextCounts
											 : rows::Read::kWriters;
}

template <class Enum> Enum read_kind(rows::Reader &in, Enum last)
{
	return static_cast<Enum>(in.number(static_cast<uint64_t>(last)));
}

std::vector<RowColumn> read_columns(rows::Reader &in)
{
	std::vector<RowColumn> columns(in.number(kMaxRowColumns));
	for (auto column = columns.begin(); column != columns.end(); column++) {
		*column = {std::string(in.field().value_or("")), std::string(in.field().value_or(""))};
		require_intact(in);
		if (std::ranges::find(columns.begin(), column, column->name, &RowColumn::name) != column)
			malformed_rows("column " + shown(column->name) + " is named twice");
	}
	return columns;
}

const rows::BuiltinType *builtin_type(std::string_view name)
{
	const auto *found = std::ranges::find(rows::kBuiltinTypes, name, &rows::BuiltinType::name);
	return found == std::end(rows::kBuiltinTypes) ? nullptr : found;
}

RowValue read_row_value(rows::Reader &in)
{
	RowValue value{in.field().value_or(""), false, in.field()};
	require_intact(in);
	value.is_array = value.type.ends_with("[]");
	value.type.remove_suffix(value.is_array ? 2 : 0);
	const bool is_own = value.is_array
							? value.type == "point_id"
							: rows::is_among(value.type, rows::kOwnTypes) || value.type == rows::kTextQueryType;
	if (!is_own && !builtin_type(value.type))
		malformed_rows("type " + shown(value.type) + " is not allowed");
	return value;
}

bool is_allowed(const RowTree &tree)
{
	const size_t count = tree.arguments.size();
	switch (tree.kind) {
	case Node::kAnd:
	case Node::kOr:
		return count > 0 && tree.name.empty();
	case Node::kNot:
	case Node::kIsNull:
		return count == 1 && tree.name.empty();
	case Node::kFunction:
		return count > 0 && rows::is_function(tree.name) && (tree.name != "nullif" || count == 2);
	case Node::kCast:
		return count == 1 && builtin_type(tree.name) && builtin_type(tree.name)->is_cast_to;
	case Node::kIsDistinct:
		return count == 2 && tree.name.empty();
	case Node::kCase:
		return count >= 3 && count % 2 == 1 && tree.name.empty();
	case Node::kCollate:
		return count == 1 && (tree.name == rows::kAsciiCollation || tree.name == rows::kUnicodeCollation);
	default:
		return rows::is_operator(tree.name) &&
			   (count == 2 || (count == 1 && tree.kind == Node::kOperator && tree.name == "-"));
	}
}

struct TreeReader {
	rows::Reader &in;
	const std::vector<RowValue> &values;
	int nodes = 0;
	size_t next_value = 0;

	std::vector<RowTree> list(int depth)
	{
		std::vector<RowTree> trees;
		for (uint64_t count = in.number(); count > 0; count--)
			trees.push_back(tree(depth));
		return trees;
	}

	/* Each value is used once, so that a statement is no larger than its message. */
	RowTree tree(int depth)
	{
		if (depth > rows::kMaxDepth || ++nodes > rows::kMaxNodes)
			malformed_rows("the conditions have more than " + std::to_string(rows::kMaxDepth) + " levels or " +
						   std::to_string(rows::kMaxNodes) + " parts");
		RowTree read;
		read.kind = read_kind(in, Node::kCollate);
		if (read.kind == Node::kValue) {
			if (next_value == values.size())
				malformed_rows("a value is missing");
			read.value = &values[next_value++];
			return read;
		}
		read.name = in.field().value_or("");
		if (read.kind == Node::kColumn)
			read.type = in.field().value_or("");
		else
			read.arguments = list(depth + 1);
		require_intact(in);
		if (read.kind != Node::kColumn && !is_allowed(read))
			malformed_rows(shown(read.name) + " with " + std::to_string(read.arguments.size()) +
						   " arguments is not allowed");
		return read;
	}
};

RowAggregate read_aggregate(TreeReader &trees)
{
	RowAggregate aggregate{trees.in.field().value_or(""), trees.list(1)};
	const size_t count = aggregate.arguments.size();
	if (!rows::is_among(aggregate.name, rows::kAggregates) || count > 2 || (count == 0 && aggregate.name != "count"))
		malformed_rows("the aggregate " + shown(aggregate.name) + " with " + std::to_string(count) +
					   " arguments is not allowed");
	return aggregate;
}

void read_additions(TreeReader &trees, RowQuery *query)
{
	rows::Reader &in = trees.in;
	query->date_style = in.field();
	query->time_zone = in.field();
	query->by_code_point = in.number(1) == 1;
	query->id_type = in.field();
	if (query->id_type && query->id_type != "int8" && query->id_type != "uuid")
		malformed_rows("ids cannot have the type " + shown(*query->id_type));
	for (uint64_t count = in.number(kMaxRowColumns); count > 0; count--)
		query->orders.push_back({trees.tree(1), {in.number(1) == 1, in.number(1) == 1}, in.number(1) == 1});
	query->keys = trees.list(1);
	for (uint64_t count = in.number(kMaxRowColumns); count > 0; count--)
		query->aggregates.push_back(read_aggregate(trees));
}

void require_parts(const RowQuery &query)
{
	const auto is_text = [](const RowValue &value) { return value.type == "text" && !value.is_array && value.bytes; };
	if (query.kind == rows::Read::kNearest && (!query.distance || !(query.settings.oversampling >= 1)))
		malformed_rows("a search needs an order, and an oversampling of at least 1");
	if (query.kind == rows::Read::kFirst && query.orders.empty())
		malformed_rows("the first rows need an order");
	if (query.kind == rows::Read::kGroups && query.keys.empty() && query.aggregates.empty())
		malformed_rows("groups need a key or an aggregate");
	if (query.kind == rows::Read::kTextCounts &&
		(query.values.size() != 2 || !std::ranges::all_of(query.values, is_text)))
		malformed_rows("the counts of a text need a field and words");
}

} /* namespace */

std::vector<rows::Field> RowValue::elements() const
{
	if (!is_array)
		return {bytes};
	std::vector<rows::Field> all;
	rows::Reader in(bytes.value_or(""));
	while (!in.rest().empty())
		all.push_back(in.field());
	require_intact(in);
	return all;
}

RowQuery::RowQuery(std::string bytes, RecallAim recall_aim) : message(std::move(bytes)), aim(recall_aim)
{
	rows::Reader in(message);
	version = read_version(in, {rows::kFirstVersion, rows::kNewestVersion, rows::kSnapshotVersion});
	for (uint64_t count = in.number(rows::kMaxNodes); count > 0; count--)
		values.push_back(read_row_value(in));
	columns = read_columns(in);
	limit = in.number(rows::kMaxLimit);
	cursor = in.field();
	settings = {in.number(), in.number(), in.number(std::size(rows::kRescoreNames) - 1),
				std::bit_cast<double>(in.number()), in.number(1) == 1};
	kind = read_kind(in, last_read_of(version));
	has_key = in.number(1) == 1;
	TreeReader trees{in, values};
	if (in.number(1) == 1)
		distance = trees.tree(1);
	conditions = trees.list(1);
	direction = {in.number(1) == 1, in.number(1) == 1};
	if (version > rows::kFirstVersion)
		read_additions(trees, this);
	require_intact(in);
	if (!in.rest().empty())
		malformed_rows(std::to_string(in.rest().size()) + " bytes follow the message");
	require_parts(*this);
}

SharedRowQuery versions_query(std::string_view ids)
{
	std::string out;
	const auto numbers = [&](auto... each) { (rows::put_number(out, static_cast<uint64_t>(each)), ...); };
	const auto fields = [&](auto... each) { (rows::put_field(out, each), ...); };
	numbers(rows::kFirstVersion, 1), fields("point_id[]", ids);
	numbers(1), fields("version", "bigint");
	numbers(rows::kMaxLimit), fields(std::nullopt);
	numbers(0, 0, 0, 0, 0, rows::Read::kScan, true, 0);
	numbers(1, Node::kAny), fields("=");
	numbers(2, Node::kColumn), fields("id", "point_id"), numbers(Node::kValue);
	numbers(false, false);
	return std::make_shared<const RowQuery>(std::move(out));
}

RowWrites::RowWrites(std::string_view message)
{
	rows::Reader in(message);
	read_version(in, {rows::kFirstVersion});
	kind = read_kind(in, rows::Write::kInsertNew);
	columns = read_columns(in);
	require_intact(in);
	while (!in.rest().empty()) {
		Row row{in.field().value_or(""), in.field(), in.number(), in.number(), in.rest()};
		for (size_t i = 0; i < columns.size(); i++)
			in.field();
		require_intact(in);
		if (!is_point_id(row.id))
			malformed_rows("row " + std::to_string(rows.size() + 1) + " has no valid id");
		row.values.remove_suffix(in.rest().size());
		rows.push_back(std::move(row));
	}
}

bool is_point_id(std::string_view bytes)
{
	constexpr size_t kZerosOfNumber = rows::kIdBytes - sizeof(uint64_t);
	return bytes.size() == rows::kIdBytes && (bytes[0] == 1 || bytes.find_first_not_of('\0') >= kZerosOfNumber);
}

} /* namespace vecext::model */
