/*
 * row_format.h: the messages of the routes /collections/{c}/rows, which vecext_fdw sends to vecextd.
 *
 * A number is an unsigned LEB128. A field is its length plus one and then its bytes; 0 stands for NULL. A list is
 * its length and then its items. Values have PostgreSQL's binary form, with texts in UTF-8.
 *
 *   column   field name, field type
 *   value    field type, field bytes. The bytes of an array are its elements as fields.
 *   tree     number Node, and then: kColumn a column; kValue nothing, as it is the next value;
 *            else field name, list of trees
 *
 *   read     version, list of values, list of columns, number limit, field cursor, the five numbers of Settings,
 *            number Read, number has_key, list of at most one order, list of conditions, number descending,
 *            number nulls_first, and in version 2 the additions
 *   additions  field DateStyle, field TimeZone, number by_code_point, field type that all ids must fit,
 *            list of (tree, number descending, number nulls_first, number is_json), list of trees to group by,
 *            list of aggregates (field name, list of trees: none for count(*), else the argument and perhaps a filter)
 *   answer   number count, field cursor (NULL after the last page), and rows up to the end:
 *            field id, number stamp, number hash of the shard key, field distance, a field for each column
 *   write    kFirstVersion, number Write, list of columns, and rows up to the end:
 *            field id, field shard key, number version, number stamp, a field for each column
 *
 *   snapshot number server, number xmax, and the numbers of the running transactions up to the end
 *   writer   number server, number transaction
 *
 * Peers of 0.3.0 know only version 1, and those of 0.4.0 also version 2. Version 4 has the same parts.
 * Each list below tells which version a name needs.
 *
 * Nothing here throws or allocates by itself.
 */
#pragma once

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "vecext/sip_hash.h"

namespace vecext::rows {

inline constexpr uint64_t kFirstVersion = 1, kNewestVersion = 2;

/* What a server of any release says when it refuses version 2. */
inline constexpr std::string_view kUnknownVersion = "version 2 is not known";

/* Only the reads that need it have this version, so it is not announced. Version 3 is that of commit_format.h. */
inline constexpr uint64_t kSnapshotVersion = 4;
inline constexpr std::string_view kUnknownSnapshotVersion = "version 4 is not known";

/* A description has this number for the collection behind a name, even if the key may not see that collection's name.
 * A request with another one in its URL parameter `identity` gets 40001. */
inline uint64_t identity_of(std::string_view collection)
{
	return sip_hash(reinterpret_cast<const unsigned char *>(collection.data()), collection.size()) >> 1;
}

/* An answer to kFirst or kGroups that would be too large, or could be wrong, has a cursor and no rows. */
enum class Read : uint8_t {
	kScan,
	kNearest,
	kCount,
	/* From version 2 on: */
	kScanDown,   /* by descending id */
	kFirst,      /* the first rows of each shard by the orders, not merged */
	kGroups,     /* the groups of each shard, not merged; their keys and aggregates take the place of columns */
	kTextCounts, /* of each shard, a textquery and its textquery_counts() as texts; the values are a field and words */
	/* From version 4 on: */
	/* Each shard has its snapshot before the columns. Only the shard key counts, as a column and in conditions. The
	 * answer's count is above the numbers of all the collection's shards. */
	kSnapshot,
	/* A point has its shard's number as its stamp, and its writer before the columns. The limit is for each shard. */
	kWriters
};

/* kInsertNew fails if one of its points exists. Servers of version 1 refuse it. */
enum class Write : uint8_t { kInsert, kUpdate, kDelete, kInsertNew };

/* kAny and kAll name their operator, kCast its type, and kCollate one of the collations below. */
enum class Node : uint8_t {
	kColumn,
	kValue,
	kAnd,
	kOr,
	kNot,
	kIsNull,
	kOperator,
	kAny,
	kAll,
	kFunction,
	kCast,
	/* From version 2 on: */
	kIsDistinct,
	kCase, /* pairs of a condition and a result, and then the default */
	kCollate
};

inline constexpr int kMaxDepth = 64, kMaxNodes = 30'000; /* of all trees of a read together */
inline constexpr uint64_t kMaxLimit = 16'384;
inline constexpr size_t kIdBytes = 17;
inline constexpr int kStampBits = 48; /* a stamp fits a ctid */
inline constexpr char kJsonbVersion = 1;

/* All that a tree may name. */
inline constexpr std::string_view kDistances[] = {"<->", "<#>", "<=>", "<+>"};
inline constexpr std::string_view kArithmetic[] = {"+", "-", "*", "/", "%"};
inline constexpr std::string_view kOrderings[] = {"<", "<=", ">", ">="};
inline constexpr std::string_view kOtherOperators[] = {"=",  "<>", "~~", "!~~", "->", "->>", "#>", "#>>",
													   "@>", "<@", "?",  "?|",  "?&", "~@",  "&&"};
inline constexpr std::string_view kFunctions[] = {"payload_match", "payload_test", "jsonb_typeof"};
inline constexpr std::string_view kOwnTypes[] = {"point_id", "vector", "halfvec", "sparsevec", "multivec", "vecquery"};

/* From version 2 on. Beside a text, the orderings and <#> need it too. So do the orderings of jsonb. */
inline constexpr std::string_view kNewOperators[] = {"~~*", "!~~*", "@@", "@?"};
inline constexpr std::string_view kNewFunctions[] = {
	"coalesce", "nullif", "lower",      "upper",     "length",  "abs",          "round",
	"floor",    "ceil",   "date_trunc", "date_part", "extract", "payload_text", "payload_texts"};
inline constexpr std::string_view kAggregates[] = {"count", "sum", "min", "max"};
inline constexpr std::string_view kTextQueryType = "textquery";

/* Both order by code point. The first changes the case of ASCII only. */
inline constexpr std::string_view kAsciiCollation = "C", kUnicodeCollation = "C.utf8";

struct BuiltinType {
	std::string_view name;
	uint32_t oid;
	bool is_cast_to;
	uint64_t version = kFirstVersion;
};
inline constexpr BuiltinType kBuiltinTypes[] = {
	{"bool", 16, true},      {"int2", 21, true},          {"int4", 23, true},           {"int8", 20, true},
	{"float4", 700, true},   {"float8", 701, true},       {"numeric", 1700, true},      {"text", 25, false},
	{"jsonb", 3802, false},  {"date", 1082, true, 2},     {"timestamp", 1114, true, 2}, {"timestamptz", 1184, true, 2},
	{"uuid", 2950, true, 2}, {"jsonpath", 4072, false, 2}};

inline bool is_among(std::string_view name, std::span<const std::string_view> names)
{
	return std::ranges::find(names, name) != names.end();
}

inline bool is_operator(std::string_view name)
{
	return is_among(name, kDistances) || is_among(name, kArithmetic) || is_among(name, kOrderings) ||
		   is_among(name, kOtherOperators) || is_among(name, kNewOperators);
}

inline bool is_function(std::string_view name)
{
	return is_among(name, kFunctions) || is_among(name, kNewFunctions);
}

inline bool is_scan(Read kind)
{
	return kind == Read::kScan || kind == Read::kScanDown;
}

/* The session's settings of the same names. */
struct Settings {
	uint64_t ef_search = 0, candidates = 0;
	uint64_t rescore = 0;    /* its place in kRescoreNames */
	double oversampling = 0; /* sent as its bits */
	bool exact_search = false;
};
inline constexpr std::string_view kRescoreNames[] = {"auto", "on", "off"};

/* PostgreSQL's order of float8, in which NaN is the highest number. */
struct Direction {
	bool descending = false, nulls_first = false;

	bool precedes(std::optional<double> a, std::optional<double> b) const
	{
		if (!a || !b)
			return a.has_value() != b.has_value() && b.has_value() == nulls_first;
		const double low = descending ? *b : *a, high = descending ? *a : *b;
		return !std::isnan(low) && (std::isnan(high) || low < high);
	}
};

using Field = std::optional<std::string_view>;

/* `Out` has append(const char *, size_t). */
template <class Out> void put_number(Out &out, uint64_t number)
{
	char bytes[10];
	size_t size = 0;
	for (; number >= 0x80; number >>= 7)
		bytes[size++] = static_cast<char>(number | 0x80);
	bytes[size++] = static_cast<char>(number);
	out.append(bytes, size);
}

template <class Out> void put_field(Out &out, Field field)
{
	put_number(out, field ? field->size() + 1 : 0);
	if (field)
		out.append(field->data(), field->size());
}

/* After a failure it is at the end, and returns only zeros and NULL. Fields point into the message. */
class Reader {
public:
	Reader() = default;
	explicit Reader(std::string_view message) : rest_(message) {}

	bool has_failed() const { return has_failed_; }
	std::string_view rest() const { return rest_; }

	uint64_t number(uint64_t most = UINT64_MAX)
	{
		uint64_t value = 0;
		for (int shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
			const auto byte = static_cast<unsigned char>(rest_.front());
			rest_.remove_prefix(1);
			value |= uint64_t{byte & 0x7FU} << shift;
			if (byte < 0x80)
				return value <= most ? value : fail();
		}
		return fail();
	}

	Field field()
	{
		const uint64_t mark = number();
		if (mark > rest_.size() + 1)
			fail();
		if (mark == 0 || has_failed_)
			return std::nullopt;
		const std::string_view bytes = rest_.substr(0, mark - 1);
		rest_.remove_prefix(bytes.size());
		return bytes;
	}

private:
	uint64_t fail()
	{
		has_failed_ = true;
		rest_ = {};
		return 0;
	}

	std::string_view rest_;
	bool has_failed_ = false;
};

} /* namespace vecext::rows */
