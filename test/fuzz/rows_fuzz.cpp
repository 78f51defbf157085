/*
 * rows_fuzz.cpp: any read or write of rows is served or refused with an Error. Outside its quoted constants, the SQL of
 * a condition has only known words.
 *
 * Each input is tried as a whole message, and as the choices that make a well-formed one.
 */
#include <fuzzer/FuzzedDataProvider.h>

#include <utility>

#include "collection/rows/writes.h"
#include "model/commit_step.h"
#include "fuzz_target.h"
#include "model/error.h"
#include "shard/sql/row_columns.h"
#include "shard/sql/row_sql.h"
#include "shard/sql/tree_sql.h"
#include "shard/sql/vector_sql.h"

using namespace vecext;
using fuzz::require;

namespace {

shard::ShardSchema every_kind()
{
	shard::ShardSchema schema;
	schema.vectors.resize(5);
	for (size_t i = 0; i < schema.vectors.size(); i++) {
		schema.vectors[i].name = std::to_string(i);
		schema.vectors[i].column = "v" + std::to_string(i);
		schema.vectors[i].params.size = 1;
	}
	schema.vectors[1].params.datatype = model::Datatype::kFloat16;
	schema.vectors[2].params.multivector.emplace();
	schema.vectors[3].params.size = 16001;
	schema.vectors[4].sparse.emplace();
	using enum model::PayloadFieldType;
	for (const auto &[path, type] :
		 {std::pair("k", kKeyword), {"i", kInteger}, {"f", kFloat}, {"d", kDatetime}, {"b", kBool}, {"u", kUuid}})
		schema.payload_indexes[path].schema.type = type;
	return schema;
}

const shard::ShardSchema kSchema = every_kind();
const std::vector<shard::TableColumn> kColumns = shard::table_columns(kSchema, true);

bool is_known_word(std::string_view word)
{
	constexpr std::string_view kWords[] = {
		"SELECT", "CASE",   "WHEN",       "THEN",     "ELSE",     "END",    "t",       "id",  "version", "payload",
		"v",      "NULL",   "IS",         "DISTINCT", "FROM",     "AND",    "OR",      "NOT", "ANY",     "ALL",
		"IN",     "unnest", "true",       "false",    "int",      "float",  "COLLATE", "C",   "utf",     "a",
		"b",      "AS",     "pg_catalog", "public",   "OPERATOR", "bigint", ""};
	return rows::is_among(word, kWords) || rows::is_function(word) || rows::is_among(word, rows::kOwnTypes) ||
		   word == rows::kTextQueryType || std::ranges::count(rows::kBuiltinTypes, word, &rows::BuiltinType::name) > 0;
}

/* Without its quoted constants. */
std::string bare_statement(const std::string &sql)
{
	std::string bare;
	bool is_quoted = false;
	for (const char letter : sql + ' ') {
		require(letter != '\0', "the statement is not cut short");
		is_quoted = is_quoted != (letter == '\'');
		if (!is_quoted)
			bare += letter;
	}
	require(!is_quoted && bare.find_first_of(";\\") == bare.npos && bare.find("--") == bare.npos,
			"it is one statement");
	return bare;
}

void require_known_words(const std::string &sql)
{
	std::string word;
	const std::string bare = bare_statement(sql);
	require(bare.find("/*") == bare.npos, "it has no comment");
	for (const char letter : bare)
		if (isalpha(static_cast<unsigned char>(letter)) || letter == '_')
			word += letter;
		else
			require(is_known_word(std::exchange(word, "")), "each word is a known one");
}

struct Maker {
	FuzzedDataProvider choices;
	std::string values{}, trees{};
	uint64_t value_count = 0;

	std::string bytes() { return (choices.ConsumeBool() ? "\1" : "") + choices.ConsumeRandomLengthString(40); }

	void column(std::string &out)
	{
		const shard::TableColumn &chosen = kColumns[choices.ConsumeIntegral<uint8_t>() % kColumns.size()];
		rows::put_field(out, chosen.name);
		rows::put_field(out, chosen.type);
	}

	void tree()
	{
		using enum rows::Node;
		constexpr struct {
			rows::Node kind;
			const char *name;
			int arguments;
		} kShapes[] = {{kColumn, "", 0},
					   {kValue, "", 0},
					   {kOr, "", 2},
					   {kNot, "", 1},
					   {kIsNull, "", 1},
					   {kOperator, "~@", 2},
					   {kOperator, "-", 1},
					   {kOperator, "*", 2},
					   {kOperator, "<=>", 2},
					   {kAny, "=", 2},
					   {kFunction, "payload_test", 4},
					   {kCast, "int4", 1},
					   {kOperator, "->>", 2},
					   {kOperator, "<", 2},
					   {kOperator, "=", 2},
					   {kOperator, "@>", 2},
					   {kCast, "date", 1},
					   {kCase, "", 3},
					   {kCollate, "C", 1},
					   {kFunction, "coalesce", 2}};
		const auto shape = trees.size() < 500 ? choices.PickValueInArray(kShapes) : kShapes[0];
		rows::put_number(trees, static_cast<uint64_t>(shape.kind));
		if (shape.kind == kColumn)
			return column(trees);
		if (shape.kind == kValue) {
			value_count++;
			rows::put_field(values,
							choices.PickValueInArray({"text", "jsonb", "float8", "text[]", "point_id", "point_id[]",
													  "numeric", "int4", "date", "timestamptz", "uuid"}));
			return rows::put_field(values, bytes());
		}
		rows::put_field(trees, choices.ConsumeIntegral<uint8_t>() == 1 ? bytes() : shape.name);
		rows::put_number(trees, shape.arguments);
		if (shape.name == std::string_view("->>") && choices.ConsumeBool())
			return indexed_field();
		for (int i = 0; i < shape.arguments; i++)
			tree();
	}

	void indexed_field()
	{
		rows::put_number(trees, static_cast<uint64_t>(rows::Node::kColumn));
		for (const char *field : {"payload", "jsonb"})
			rows::put_field(trees, field);
		rows::put_number(trees, static_cast<uint64_t>(rows::Node::kValue));
		value_count++;
		for (const char *field : {"text", choices.PickValueInArray({"k", "i", "f", "d", "b", "u"})})
			rows::put_field(values, field);
	}

	/* A read with one condition, one order, one key and count(*). All other numbers are 0. */
	std::string read()
	{
		using std::string_literals::operator""s;
		const auto kind = choices.PickValueInArray({rows::Read::kScan, rows::Read::kCount, rows::Read::kFirst,
													rows::Read::kGroups, rows::Read::kSnapshot, rows::Read::kWriters});
		for (const size_t zeros : {6, 3, 0}) {
			trees += '\1';
			tree();
			trees.append(zeros, '\0');
		}
		std::string head = kind >= rows::Read::kSnapshot ? "\4" : "\2";
		rows::put_number(head, value_count);
		return head + values + std::string(8, '\0') + static_cast<char>(kind) + "\0\0"s + trees + "\1\6count\0"s;
	}

	std::string write()
	{
		std::string out = {1, choices.ConsumeIntegralInRange<char>(0, 3), 1};
		column(out);
		rows::put_field(out, std::string(rows::kIdBytes, '\0'));
		rows::put_field(out, choices.ConsumeBool() ? rows::Field(bytes()) : std::nullopt);
		out.append(2, '\0');
		rows::put_field(out, choices.ConsumeRemainingBytesAsString());
		return out;
	}
};

bool serves_read(const std::string &message)
try {
	const std::string table = "points";
	const shard::OwnTarget target({kSchema, table, 1, 0, 100'000, {.reads_indexes = true, .has_lists = true}});
	const shard::RowRead read{std::make_shared<model::RowQuery>(message), nullptr, "1", {}, 10};
	postgres::Parameters parameters({});
	for (const model::RowTree &condition : read.query->conditions)
		require_known_words(shard::TreeSql(target, read, &parameters).of(condition));
	shard::RowIndexes indexes(target, *read.query);
	indexes.take_probe(std::string(kSchema.payload_indexes.size(), 'y'));
	for (const unsigned attempt : {0, 1})
		bare_statement(shard::row_statement(target, read, indexes, attempt).statement.sql);
	return true;
} catch (const model::Error &error) {
	require(error.kind() != model::ErrorKind::kInternal, "a refusal blames the request");
	return false;
}

void try_write(const std::string &message)
try {
	for (const auto &operation : collection::row_operations(kSchema, model::RowWrites(message), 2))
		if (const auto *upsert = std::get_if<model::UpsertPoints>(&operation))
			for (const auto &[name, vector] : upsert->points.front().vectors)
				shard::as_stored(kSchema.vector(name), vector);
} catch (const model::Error &error) {
	require(error.kind() != model::ErrorKind::kInternal, "a refusal blames the request");
}

void try_step(const std::string &message)
try {
	const model::CommitStep step(message);
	for (const model::CommitStep::Point &point : step.points)
		collection::written_key(point.key);
} catch (const model::Error &error) {
	require(error.kind() != model::ErrorKind::kInternal, "a refusal blames the request");
}

} /* namespace */

extern "C" int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const std::string message(reinterpret_cast<const char *>(data), size);
	serves_read(message);
	try_write(message);
	try_step(message);
	require(serves_read(Maker{{data, size}}.read()) || size > 0, "the simplest choices make a valid read");
	try_write(Maker{{data, size}}.write());
	return 0;
}
