/*
 * strict_mode.cpp: see strict_mode.h.
 */
#include "collection/limits/strict_mode.h"

#include <algorithm>
#include <charconv>

#include "collection/query/page.h"
#include "model/config_fields.h"
#include "model/error.h"

namespace vecext::collection {

using model::PayloadFieldType;

namespace {

[[noreturn]] void refuse(const std::string &problem, const std::string &advice)
{
	throw model::Error(model::ErrorKind::kBadRequest, problem + ". Help: " + advice);
}

std::string text_of(uint64_t value)
{
	return std::to_string(value);
}

/* In as few digits as tell it, and never with an exponent. */
template <class Float>
	requires std::floating_point<Float>
std::string text_of(Float value)
{
	char digits[512];
	return {digits, std::to_chars(digits, digits + sizeof(digits), value, std::chars_format::fixed).ptr};
}

template <class T> void check_at_most(const char *name, T value, const std::optional<T> &limit)
{
	if (limit && value > *limit)
		refuse("Limit exceeded " + text_of(value) + " > " + text_of(*limit) + " for \"" + name + "\"",
			   std::string("Reduce the \"") + name + "\" parameter to or below " + text_of(*limit) + ".");
}

/* How many values a condition lists. */
struct ListSize {
	template <class Condition> uint64_t operator()(const Condition &) const { return 0; }
	uint64_t operator()(const model::HasIdCondition &condition) const { return condition.ids.size(); }
	uint64_t operator()(const std::shared_ptr<const model::Filter> &filter) const { return greatest(*filter); }
	uint64_t operator()(const model::NestedCondition &nested) const { return greatest(*nested.filter); }
	uint64_t operator()(const model::FieldCondition &condition) const
	{
		const auto values = [](const auto &match) -> uint64_t {
			if constexpr (requires { match.integers; })
				return match.strings.size() + match.integers.size();
			return 0;
		};
		return condition.match ? std::visit(values, *condition.match) : 0;
	}

	static uint64_t greatest(const std::vector<model::Condition> &conditions)
	{
		uint64_t greatest = 0;
		for (const model::Condition &condition : conditions)
			greatest = std::max(greatest, std::visit(ListSize(), condition));
		return greatest;
	}

	static uint64_t greatest(const model::Filter &filter)
	{
		return std::max({greatest(filter.must), greatest(filter.should), greatest(filter.must_not),
						 filter.min_should ? greatest(filter.min_should->conditions) : 0});
	}
};

uint64_t count_all(const std::vector<model::Condition> &conditions)
{
	uint64_t count = 0;
	for (const model::Condition &condition : conditions)
		if (const auto *filter = std::get_if<std::shared_ptr<const model::Filter>>(&condition))
			count += collection::count_conditions(**filter);
		else if (const auto *nested = std::get_if<model::NestedCondition>(&condition))
			count += collection::count_conditions(*nested->filter);
		else
			count++;
	return count;
}

bool compares_vectors(const model::Query &query)
{
	return !std::holds_alternative<model::OrderByQuery>(query) && !std::holds_alternative<model::SampleQuery>(query) &&
		   !std::holds_alternative<model::FusionQuery>(query) && !std::holds_alternative<model::FormulaQuery>(query) &&
		   !std::holds_alternative<model::TextQuery>(query);
}

/* Several tests in one condition are alternatives, so any other test could let all points pass. */
bool only_matches_values(const model::FieldCondition &condition)
{
	if (!condition.match || condition.range || condition.geo_bounding_box || condition.geo_radius ||
		condition.geo_polygon || condition.values_count || condition.is_empty.has_value() ||
		condition.is_null.has_value())
		return false;
	return std::holds_alternative<model::MatchValue>(*condition.match) ||
		   std::holds_alternative<model::MatchAny>(*condition.match);
}

bool is_tenant_index(const model::PayloadFieldSchema *index)
{
	return index && index->is_tenant.value_or(false);
}

bool supports_match(const model::PayloadFieldSchema &index)
{
	switch (index.type) {
	case PayloadFieldType::kKeyword:
	case PayloadFieldType::kUuid:
	case PayloadFieldType::kBool:
		return true;
	case PayloadFieldType::kInteger:
		return index.lookup.value_or(true);
	default:
		return false;
	}
}

/* "Keyword" */
std::string kind_of(const model::PayloadFieldSchema &index)
{
	std::string name(model::word_of(index.type));
	name[0] = static_cast<char>(name[0] - 'a' + 'A');
	return name;
}

void refuse_unindexed(const UnindexedTypes &fields, const shard::ShardSchema &schema, const std::string &alternative)
{
	if (fields.empty())
		return;
	const auto &[path, types] = *fields.begin();
	std::string names;
	const model::PayloadFieldSchema *index = schema.payload_index(path);
	for (const PayloadFieldType type : types) {
		names.append(names.empty() ? "" : ", ").append(model::word_of(type));
		if (type == PayloadFieldType::kKeyword && index && index->type == type)
			names.append(" (with prefix: true)");
	}
	refuse("Index required but not found for \"" + path + "\" of one of the following types: [" + names + "]",
		   "Create an index for this key or use a different " + alternative + ".");
}

/* The limits that `by_name` has for a vector, or null. */
template <class Limits>
const Limits *limits_of(const std::optional<std::map<std::string, Limits>> &by_name, const std::string &name)
{
	if (!by_name)
		return nullptr;
	const auto found = by_name->find(name);
	return found == by_name->end() ? nullptr : &found->second;
}

void check_length(const char *kind, const std::string &name, uint64_t length, const std::optional<uint64_t> &most,
				  const char *unit)
{
	if (most && length > *most)
		throw model::bad_request(std::string(kind) + " '" + name + "' has a limit of " + text_of(*most) + " " + unit +
								 ", but " + text_of(length) + " were provided!");
}

void check_vector_lengths(const model::StrictModeConfig &limits, const model::NamedVectors &vectors)
{
	for (const auto &named : vectors) {
		const std::string &name = named.first;
		if (const auto *sparse = std::get_if<model::SparseVector>(&named.second))
			if (const auto *limit = limits_of(limits.sparse_config, name))
				check_length("Sparse vector", name, sparse->indices.size(), limit->max_length, "indices");
		if (const auto *multi = std::get_if<model::MultiVector>(&named.second))
			if (const auto *limit = limits_of(limits.multivector_config, name))
				check_length("Multivector", name, multi->rows(), limit->max_vectors, "vectors");
	}
}

} /* namespace */

uint64_t count_conditions(const model::Filter &filter)
{
	return count_all(filter.must) + count_all(filter.should) + count_all(filter.must_not) +
		   (filter.min_should ? count_all(filter.min_should->conditions) : 0);
}

uint64_t count_conditions(const std::optional<model::Filter> &filter)
{
	return filter ? count_conditions(*filter) : 0;
}

StrictMode::StrictMode(const model::CollectionConfig &config, const shard::ShardSchema &schema) : schema_(schema)
{
	if (config.strict_mode && config.strict_mode->enabled.value_or(false))
		limits_ = &*config.strict_mode;
}

void StrictMode::check_timeout(const std::optional<uint64_t> &seconds) const
{
	if (limits_ && seconds)
		check_at_most("timeout", *seconds, limits_->max_timeout);
}

void StrictMode::check_limit(const char *name, uint64_t limit) const
{
	if (limits_)
		check_at_most(name, limit, limits_->max_query_limit);
}

void StrictMode::check_batch(uint64_t searches) const
{
	if (limits_)
		check_at_most("search batch size", searches, limits_->search_max_batchsize);
}

void StrictMode::check_retrieve_filter(const std::optional<model::Filter> &filter) const
{
	if (limits_ && filter)
		check_filter(*filter, limits_->unindexed_filtering_retrieve);
}

void StrictMode::check_update_filter(const std::optional<model::Filter> &filter) const
{
	if (limits_ && filter)
		check_filter(*filter, limits_->unindexed_filtering_update);
}

void StrictMode::check_filter(const model::Filter &filter, const std::optional<bool> &allows_unindexed) const
{
	if (allows_unindexed == false) {
		UnindexedTypes fields;
		collect_unindexed(filter, schema_, &fields);
		refuse_unindexed(fields, schema_, "filter");
	}
	const auto check = [](const char *what, uint64_t value, const std::optional<uint64_t> &limit, const char *advice) {
		if (limit && value > *limit)
			refuse(std::string(what) + " limit reached (" + text_of(value) + " > " + text_of(*limit) + ")", advice);
	};
	check("Filter condition", count_conditions(filter), limits_->filter_max_conditions,
		  "Reduce the amount of conditions of your filter.");
	check("Condition size", ListSize::greatest(filter), limits_->condition_max_size,
		  "Reduce the size of your condition.");
}

void StrictMode::check_exact(bool exact) const
{
	if (limits_ && exact && limits_->search_allow_exact == false)
		refuse("Exact search disabled!", "Set exact=false.");
}

void StrictMode::check_recall(const model::RecallRequest &request) const
{
	if (!limits_)
		return;
	if (limits_->search_allow_exact == false)
		refuse("Exact search disabled!", "Recall is measured against exact searches. Set search_allow_exact=true.");
	check_limit("limit", request.limit);
	for (const uint32_t ef : request.efs)
		check_at_most("hnsw_ef", uint64_t{ef}, limits_->search_max_hnsw_ef);
}

void StrictMode::check_search(const model::QueryRequest &request) const
{
	if (!limits_)
		return;
	check_level(request);
	if (requires_tenant())
		check_tenants(request, false);
}

void StrictMode::check_tenant(const std::optional<model::Filter> &filter) const
{
	if (requires_tenant() && !selects_tenants(filter))
		refuse_without_tenant("the filter");
}

/* A filter holds for the prefetches below it. A level with prefetches sees only what they have found. */
template <class Level> void StrictMode::check_tenants(const Level &level, bool is_restricted) const
{
	is_restricted = is_restricted || selects_tenants(level.filter);
	if (level.prefetch.empty() && !is_restricted)
		refuse_without_tenant(std::is_same_v<Level, model::Prefetch> ? "the filter of the query, or of each prefetch"
																	 : "the filter");
	/* Scores would tell which words other tenants have. */
	if (level.params && level.params->idf && level.params->idf->corpus && !selects_tenants(level.params->idf->corpus))
		refuse_without_tenant("`params.idf.corpus`");
	for (const model::Prefetch &prefetch : level.prefetch)
		check_tenants(prefetch, is_restricted);
}

bool StrictMode::requires_tenant() const
{
	const auto has_tenants = [](const auto &entry) { return is_tenant_index(&entry.second.schema); };
	return limits_ && limits_->require_tenant_filter.value_or(false) &&
		   std::ranges::any_of(schema_.payload_indexes, has_tenants);
}

bool StrictMode::selects_tenants(const std::optional<model::Filter> &filter) const
{
	const auto selects = [this](const model::Condition &condition) {
		const auto *field = std::get_if<model::FieldCondition>(&condition);
		return field && only_matches_values(*field) && is_tenant_index(schema_.payload_index(field->key));
	};
	return filter && std::ranges::any_of(filter->must, selects);
}

void StrictMode::refuse_without_tenant(const char *filter) const
{
	std::string fields;
	for (const auto &entry : schema_.payload_indexes)
		if (is_tenant_index(&entry.second.schema))
			fields.append(fields.empty() ? "\"" : ", \"").append(entry.first).append("\"");
	refuse("Tenant filter required but not found for one of the following keys: [" + fields + "]",
		   std::string(
			   "Add a condition with only `match.value` or `match.any` on such a key to the top-level `must` of ") +
			   filter + ".");
}

template <class Level> void StrictMode::check_level(const Level &level) const
{
	check_limit("limit", level.limit);
	check_retrieve_filter(level.filter);
	if (level.prefetch.empty() && level.query && compares_vectors(*level.query))
		check_search_without_index(level.using_vector, level.filter);
	if (level.params)
		check_params(*level.params);
	const auto *formula = level.query ? std::get_if<model::FormulaQuery>(&*level.query) : nullptr;
	if (formula && limits_->unindexed_filtering_retrieve == false) {
		UnindexedTypes fields;
		collect_unindexed(formula->formula, schema_, &fields);
		refuse_unindexed(fields, schema_, "formula expression");
	}
	for (const model::Prefetch &prefetch : level.prefetch)
		check_level(prefetch);
}

/* Without a graph of all points, one of a tenant's has to do. */
void StrictMode::check_search_without_index(const std::string &name, const std::optional<model::Filter> &filter) const
{
	const shard::VectorColumn *vector = schema_.find(name);
	if (!vector || vector->sparse || vector->hnsw.m != 0 || limits_->search_allow_exact != false)
		return;
	const std::string request = "Request is forbidden" + (name.empty() ? "" : " on '" + name + "'") + " because ";
	if (!names_tenant(filter))
		refuse(request + "global vector indexing is disabled (hnsw_config.m = 0)",
			   "Use tenant-specific filter, enable global vector indexing or enable strict mode "
			   "`search_allow_exact` option");
	if (vector->hnsw.payload_m.value_or(0) == 0)
		refuse(request + "vector indexing is disabled (hnsw_config.m = 0 and hnsw_config.payload_m = 0)",
			   "Enable vector indexing, use a prefetch query with indexed vectors or enable strict mode "
			   "`search_allow_exact` option");
}

bool StrictMode::names_tenant(const std::optional<model::Filter> &filter) const
{
	bool found = false;
	if (filter)
		visit_fields(*filter, [&](const std::string &path, IndexUses) {
			found = found || is_tenant_index(schema_.payload_index(path));
		});
	return found;
}

void StrictMode::check_groups(const model::QueryGroupsRequest &request) const
{
	if (!limits_)
		return;
	check_limit("limit", saturating_product(request.query.limit, request.group_size));
	check_search(request.query);
	if (limits_->unindexed_filtering_retrieve != false)
		return;
	const model::PayloadFieldSchema *index = schema_.payload_index(request.group_by);
	const char *advice = "Create an index supporting `match` for this key.";
	if (!index)
		refuse("Index required but not found for \"" + request.group_by + "\"", advice);
	if (!supports_match(*index))
		refuse("Index of type \"" + kind_of(*index) + "\" found for \"" + request.group_by + "\"", advice);
}

void StrictMode::check_matrix(const model::MatrixRequest &request) const
{
	if (!request.has_default_limit)
		check_limit("limit", saturating_product(request.limit, request.sample));
	check_retrieve_filter(request.filter);
	check_tenant(request.filter);
}

void StrictMode::check_params(const model::SearchParams &params) const
{
	if (params.quantization && params.quantization->oversampling)
		check_at_most("oversampling", *params.quantization->oversampling, limits_->search_max_oversampling);
	if (params.hnsw_ef)
		check_at_most("hnsw_ef", *params.hnsw_ef, limits_->search_max_hnsw_ef);
	if (params.target_recall && limits_->search_allow_exact == false)
		refuse("Exact search disabled!", "A target_recall can need an exact search. Use hnsw_ef instead.");
	if (params.target_recall && limits_->search_max_hnsw_ef)
		refuse("A target_recall can exceed the limit of " + std::to_string(*limits_->search_max_hnsw_ef) +
				   " for \"hnsw_ef\"",
			   "Use hnsw_ef instead.");
	check_exact(params.exact);
	if (params.idf)
		check_retrieve_filter(params.idf->corpus);
}

void StrictMode::check_update(const model::UpdateOperation &operation) const
{
	if (!limits_)
		return;
	/* An update_filter looks at the points that are named, which takes no index. */
	if (const auto *upsert = std::get_if<model::UpsertPoints>(&operation)) {
		check_at_most<uint64_t>("upsert limit", upsert->points.size(), limits_->upsert_max_batchsize);
		for (const model::Point &point : upsert->points)
			check_vector_lengths(*limits_, point.vectors);
	} else if (const auto *vectors = std::get_if<model::UpdateVectors>(&operation)) {
		check_at_most<uint64_t>("update limit", vectors->points.size(), limits_->upsert_max_batchsize);
		for (const auto &point : vectors->points)
			check_vector_lengths(*limits_, point.vectors);
	} else {
		std::visit(
			[this](const auto &request) {
				if constexpr (requires { request.selection; })
					check_update_filter(request.selection.filter);
			},
			operation);
	}
}

void StrictMode::check_new_index(uint64_t indexes) const
{
	if (limits_ && limits_->max_payload_index_count && indexes >= *limits_->max_payload_index_count)
		refuse("Collection already has the maximum number of payload indices (" +
				   text_of(*limits_->max_payload_index_count) + ")",
			   "Please delete an existing index before creating a new one.");
}

void StrictMode::check_memory(const std::optional<uint8_t> &used) const
{
	if (limits_ && used && limits_->max_resident_memory_percent && *used >= *limits_->max_resident_memory_percent)
		refuse("Resident memory usage is at " + text_of(uint64_t(*used)) +
				   "% of total memory, exceeding the configured limit of " +
				   text_of(*limits_->max_resident_memory_percent) + "%",
			   "Reduce memory usage (e.g. delete points or drop collections), or raise `max_resident_memory_percent` "
			   "in the strict mode config of this collection.");
}

void StrictMode::check_sizes(const model::UpdateOperation &operation, const CollectionSizes &sizes) const
{
	const auto refuse_full = [](const std::string &what) {
		throw model::Error(model::ErrorKind::kBadRequest, "Max " + what + " reached!");
	};
	const auto check_bytes = [&](const char *what, uint64_t bytes, const std::optional<uint64_t> &limit) {
		constexpr float megabyte = 1024 * 1024;
		if (limit && bytes >= *limit)
			refuse_full(std::string(what) + " storage size limit of " + text_of(static_cast<float>(*limit) / megabyte) +
						"MB");
	};
	if (!limits_)
		return;
	const bool adds_vectors = std::holds_alternative<model::UpsertPoints>(operation) ||
							  std::holds_alternative<model::UpdateVectors>(operation);
	if (adds_vectors)
		check_bytes("vector", sizes.vector_bytes, limits_->max_collection_vector_size_bytes);
	check_bytes("payload", sizes.payload_bytes, limits_->max_collection_payload_size_bytes);
	if (adds_vectors && limits_->max_points_count && sizes.points >= *limits_->max_points_count)
		refuse_full("points count limit of " + text_of(*limits_->max_points_count));
}

} /* namespace vecext::collection */
