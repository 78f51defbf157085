/*
 * mapping.cpp: see mapping.h. It reads what describe_attachments() of schema.cpp returns.
 */
#include "collection/attached/mapping.h"

#include "collection/attached/text_indexes.h"
#include "model/json_members.h"
#include "model/stored_json.h"
#include "postgres/nul_escape.h"
#include "shard/attached/table.h"
#include "vecext/filter/path.h"

namespace vecext::collection {

namespace {

namespace members = model::members;
using members::element;
using shard::ColumnType;

struct KnownType {
	std::string_view base;
	ColumnType type;
	std::optional<model::PayloadFieldType> field;
};

KnownType known_type(std::string_view base)
{
	using enum ColumnType;
	using Field = model::PayloadFieldType;
	static constexpr KnownType kTypes[] = {{"text", kText, Field::kKeyword},
										   {"varchar", kVarchar, Field::kKeyword},
										   {"label", kOther, Field::kKeyword},
										   {"bpchar", kOther, Field::kKeyword},
										   {"citext", kOther, Field::kKeyword},
										   {"int2", kInt2, Field::kInteger},
										   {"int4", kInt4, Field::kInteger},
										   {"int8", kInt8, Field::kInteger},
										   {"float4", kFloat4, Field::kFloat},
										   {"float8", kFloat8, Field::kFloat},
										   {"numeric", kNumeric, Field::kFloat},
										   {"bool", kBool, Field::kBool},
										   {"uuid", kUuid, Field::kUuid},
										   {"timestamptz", kTimestamptz, Field::kDatetime},
										   {"timestamp", kTimestamp, Field::kDatetime},
										   {"date", kDate, Field::kDatetime},
										   {"json", kJson, {}},
										   {"jsonb", kJsonb, {}},
										   {"point_id", kPointId, {}}};
	const auto *found = std::ranges::find(kTypes, base, &KnownType::base);
	return found == std::end(kTypes) ? KnownType{"", kOther, {}} : *found;
}

bool is_payload_type(std::string_view base)
{
	constexpr std::string_view kLeftOut[] = {"bytea",  "bit",     "varbit",    "tsvector",
											 "vector", "halfvec", "sparsevec", "multivec"};
	return std::ranges::find(kLeftOut, base) == std::end(kLeftOut);
}

std::string text_or_empty(element json, std::string_view name)
{
	const std::optional<element> member = members::optional_member(json, name);
	return member ? members::text_from(*member) : "";
}

/* "" for a name with a quote or a backslash, which no path reaches. */
std::string path_of_key(const std::string &name)
{
	MallocArena memory;
	for (const std::string &path : {name, '"' + name + '"'})
		if (const auto parsed = filter::parse_path(path, memory.arena());
			parsed.is_ok() && parsed.value().steps[0].key == name)
			return path;
	return "";
}

/* None for another kind of index, and for parameters that only SQL accepts. */
std::optional<model::PayloadFieldSchema> field_schema_of(element index)
{
	constexpr std::string_view kPrefix = "payload_";
	const std::string name = text_or_empty(index, "class"), parameters = text_or_empty(index["options"], "parameters");
	if (!name.starts_with(kPrefix))
		return std::nullopt;
	try {
		model::PayloadFieldSchema schema =
			model::payload_field_schema_from('"' + name.substr(kPrefix.size(), name.rfind('_') - kPrefix.size()) + '"');
		if (schema.type != model::PayloadFieldType::kText)
			return schema;
		if (parameters.find(':') != std::string::npos)
			schema.text =
				model::payload_field_schema_from(R"({"type":"text",)" + parameters.substr(parameters.find('{') + 1))
					.text;
		schema.has_params = true;
		schema.text.scoring = false;
		schema.text.phrase_matching = schema.text.phrase_matching.value_or(true); /* SQL's default */
		return schema;
	} catch (const model::Error &) {
		return std::nullopt;
	}
}

struct MappingReader {
	element description;
	StoredCollection &stored;
	shard::AttachedTable &table;

	void read() const
	{
		table.is_view = members::flag_from(description["is_view"]);
		table.hides_rows = members::flag_from(description["hides_rows"]);
		table.has_children = members::flag_from(description["has_children"]);
		for (const element name : members::items_of(description["column_names"]))
			table.column_names.insert(members::text_from(name));
		for (const element column : members::items_of(description["columns"]))
			add_column(column);
		/* Last, because a column wins over a member. */
		for (const element column : members::items_of(description["columns"]))
			if (text_or_empty(column, "name") == table.payload.name)
				add_indexed_members(column, "");
		if (const std::optional<element> indexes = members::optional_member(description, "text_indexes"))
			add_text_indexes(*indexes, &table);
	}

	void add_column(element json) const
	{
		const std::string base = text_or_empty(json, "base");
		const shard::AttachedColumn column{.name = text_or_empty(json, "name"),
										   .alias = "c" + std::to_string(members::number_from(json["place"])),
										   .sql_type = text_or_empty(json, "sql_type"),
										   .type = known_type(base).type,
										   .base = base,
										   .is_array = members::flag_from(json["is_array"]),
										   .is_nullable = members::flag_from(json["is_nullable"]),
										   .is_generated = members::flag_from(json["is_generated"]),
										   .may_update = members::flag_from(json["may_update"])};
		if (column.name == text_or_empty(description, "id_column")) {
			table.id = column;
			table.id.alias = "id";
			table.has_unique_id = members::flag_from(json["is_unique"]);
		} else if (column.name == text_or_empty(description, "payload_column")) {
			table.payload = column;
		} else if (members::optional_member(description["distances"], column.name)) {
			add_vector(json, column);
		} else if (is_payload_type(base)) {
			table.keys.push_back(column);
			if (const std::string path = path_of_key(column.name); !path.empty())
				add_fields(json, path);
		}
	}

	void add_vector(element json, shard::AttachedColumn column) const
	{
		constexpr std::string_view kDistances[] = {"Cosine", "Euclid", "Dot", "Manhattan"};
		constexpr uint32_t kHalfRows = 1 << 16; /* in the modifier of a multivec */
		const std::string base = text_or_empty(json, "base");
		const std::string name = column.name == text_or_empty(description, "default_vector") ? "" : column.name;
		const element distance = description["distances"][column.name];
		const auto modifier = members::number_from<uint32_t>(json["modifier"]);
		column.alias.front() = 'v';
		column.dimensions = base == "multivec" ? modifier & ~kHalfRows : modifier;
		if (base == "sparsevec") {
			stored.config.sparse_vectors[name] = {};
		} else {
			model::VectorParams &params = stored.config.vectors[name];
			params.size = column.dimensions;
			params.distance = members::enum_from<model::Distance>(distance, kDistances, "distance");
			params.keeps_length = true;
			if (base == "halfvec" || column.dimensions != modifier)
				params.datatype = model::Datatype::kFloat16;
			if (base == "multivec")
				params.multivector = model::MultiVectorComparator::kMaxSim;
		}
		for (const element index : indexes_on(json))
			if (const std::string cast = text_or_empty(index["options"], "cast");
				text_or_empty(index, "distance") == members::text_from(distance) &&
				(cast.empty() || (!table.indexes.contains(column.alias) && (base == "vector" || base == "halfvec")))) {
				table.indexes[column.alias] = text_or_empty(index, "name");
				column.indexed_as = cast;
			}
		/* Only the planner knows the indexes behind a view. */
		const bool has_index = table.indexes.contains(column.alias) || (table.is_view && table.hides_rows);
		stored.vectors.push_back({name, column.alias, has_index ? "the application's" : ""});
		table.vectors.push_back(std::move(column));
	}

	void add_fields(element column, const std::string &path) const
	{
		const std::optional<model::PayloadFieldType> type = known_type(text_or_empty(column, "base")).field;
		if (!type)
			return add_indexed_members(column, path + ".");
		model::PayloadFieldSchema schema;
		schema.type = *type;
		const std::vector<element> indexes = indexes_on(column);
		add_field(path, schema, indexes.empty() ? "" : text_or_empty(indexes.front(), "name"));
	}

	void add_indexed_members(element column, const std::string &prefix) const
	{
		for (const element index : indexes_on(column)) {
			std::optional<model::PayloadFieldSchema> schema = field_schema_of(index);
			const std::string path = text_or_empty(index["options"], "path"),
							  nested = text_or_empty(index["options"], "nested");
			if (!schema || path.empty() || (prefix.empty() && table.place_of(path).column))
				continue;
			if (!nested.empty()) {
				schema->nested = prefix + nested + (nested.ends_with("[]") ? "" : "[]");
				schema->has_params = true;
			}
			add_field(prefix + path, *schema, text_or_empty(index, "name"));
		}
	}

	void add_field(const std::string &path, const model::PayloadFieldSchema &schema, const std::string &index) const
	{
		const std::string suffix = "p" + std::to_string(++stored.last_index);
		stored.payload_indexes.try_emplace(path, shard::PayloadIndex{schema, suffix});
		table.indexes[suffix] = index;
	}

	std::vector<element> indexes_on(element column) const
	{
		std::vector<element> found;
		for (const element index : members::items_of(description["indexes"]))
			if (members::number_from(index["place"]) == members::number_from(column["place"]))
				found.push_back(index);
		return found;
	}
};

StoredCollection attached_collection(const std::string &json, uint64_t estimate,
									 const model::CollectionDefaults &defaults)
{
	simdjson::dom::parser parser;
	const element description = parser.parse(json);
	const auto table = std::make_shared<shard::AttachedTable>();
	table->relation = text_or_empty(description, "relation");
	table->problem = text_or_empty(description, "problem");
	table->stall = text_or_empty(description, "stall");
	table->description = json;
	table->fingerprint = std::hash<std::string>()(json);
	StoredCollection stored;
	stored.number = members::number_from(description["number"]);
	stored.name = text_or_empty(description, "name");
	stored.shards = {{.collection = stored.number, .points = estimate}};
	stored.attached = table;
	stored.config.strict_mode = defaults.strict_mode;
	if (const std::string config = text_or_empty(description, "config"); !config.empty())
		stored.config = model::collection_config_from(postgres::unescape_json(config));
	stored.config.vectors.clear();
	stored.config.sparse_vectors.clear();
	if (!table->problem.empty())
		return stored;
	MappingReader{description, stored, *table}.read();
	/* Privileges are not read from the statement's snapshot, so they can go between the check and the list. */
	if (table->id.name.empty() || table->vectors.size() != members::members_of(description["distances"]).size())
		table->problem = table->relation + " is being changed";
	return stored;
}

} /* namespace */

std::vector<StoredCollection> load_attachments(Catalog &catalog, const model::CollectionDefaults &defaults,
											   std::optional<uint64_t> number)
{
	const postgres::Result rows =
		catalog.read("SELECT description, estimate FROM qdrant_storage.describe_attachments(" +
					 (number ? std::to_string(*number) : "NULL") + ")");
	std::vector<StoredCollection> all;
	all.reserve(rows.rows());
	for (int row = 0; row < rows.rows(); row++)
		all.push_back(attached_collection(rows.text(row, 0), std::stoull(rows.text(row, 1)), defaults));
	return all;
}

} /* namespace vecext::collection */
