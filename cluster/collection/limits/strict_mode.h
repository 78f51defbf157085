/*
 * strict_mode.h: the limits of a collection in strict mode.
 *
 * Every check throws kBadRequest with Qdrant's text, most of them "<problem>. Help:
 * <advice>". Without strict mode, or without the limit in question, it does nothing.
 */
#pragma once

#include <optional>

#include "collection/limits/filter_indexes.h"
#include "model/collection_config.h"
#include "model/inspection.h"
#include "model/query.h"
#include "model/update.h"
#include "shard/shard_schema.h"

namespace vecext::collection {

/* Conditions that are no filters themselves, at all depths. */
uint64_t count_conditions(const model::Filter &filter);
uint64_t count_conditions(const std::optional<model::Filter> &filter);

/* What a collection holds. */
struct CollectionSizes {
	uint64_t vector_bytes = 0, payload_bytes = 0, points = 0;
};

class StrictMode {
public:
	StrictMode(const model::CollectionConfig &config, const shard::ShardSchema &schema);

	/* Null when strict mode is off. */
	const model::StrictModeConfig *limits() const { return limits_; }

	void check_timeout(const std::optional<uint64_t> &seconds) const;
	void check_limit(const char *name, uint64_t limit) const;
	void check_batch(uint64_t searches) const;
	void check_retrieve_filter(const std::optional<model::Filter> &filter) const;
	/* require_tenant_filter, for a scroll, a count or a facet. The checks of searches include it. */
	void check_tenant(const std::optional<model::Filter> &filter) const;
	void check_update_filter(const std::optional<model::Filter> &filter) const;
	void check_search(const model::QueryRequest &request) const;
	/* As a search for groups x group_size points. */
	void check_groups(const model::QueryGroupsRequest &request) const;
	void check_matrix(const model::MatrixRequest &request) const; /* as one for limit x sample */
	void check_exact(bool exact) const;                           /* of a search, a count, a facet */
	void check_recall(const model::RecallRequest &request) const;
	void check_update(const model::UpdateOperation &operation) const;
	void check_new_index(uint64_t indexes) const;

	/* For what adds data: percent of the node's memory that is in use. */
	void check_memory(const std::optional<uint8_t> &used) const;

	/* For what adds data. Payloads add neither vectors nor points. */
	void check_sizes(const model::UpdateOperation &operation, const CollectionSizes &sizes) const;

private:
	void check_filter(const model::Filter &filter, const std::optional<bool> &allows_unindexed) const;
	/* Of a query or a prefetch, with those within. */
	template <class Level> void check_level(const Level &level) const;
	template <class Level> void check_tenants(const Level &level, bool is_restricted) const;
	bool requires_tenant() const;
	bool selects_tenants(const std::optional<model::Filter> &filter) const;
	[[noreturn]] void refuse_without_tenant(const char *filter) const;
	void check_search_without_index(const std::string &vector, const std::optional<model::Filter> &filter) const;
	bool names_tenant(const std::optional<model::Filter> &filter) const;
	void check_params(const model::SearchParams &params) const;

	const model::StrictModeConfig *limits_ = nullptr;
	const shard::ShardSchema &schema_;
};

} /* namespace vecext::collection */
