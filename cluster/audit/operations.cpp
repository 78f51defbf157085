/*
 * operations.cpp: see operations.h.
 */
#include "audit/operations.h"

#include <string>

#include "vecext/commit_format.h"
#include "vecext/row_format.h"

namespace vecext::audit {

namespace {

constexpr std::string_view kCollectionPattern = "/collections/{collection_name}";

struct NamedOperation {
	std::string_view name, http_method;
	std::string_view pattern; /* "~" stands for kCollectionPattern */
	std::string_view grpc_method;
};

constexpr NamedOperation kOperations[] = {
	{"query_batch", "POST", "~/points/query", "/qdrant.Points/Query"},
	{"query_batch", "POST", "~/points/query/batch", "/qdrant.Points/QueryBatch"},
	{"core_search_batch", "POST", "~/points/search", "/qdrant.Points/Search"},
	{"core_search_batch", "POST", "~/points/search/batch", "/qdrant.Points/SearchBatch"},
	{"recommend", "POST", "~/points/recommend", "/qdrant.Points/Recommend"},
	{"recommend_batch", "POST", "~/points/recommend/batch", "/qdrant.Points/RecommendBatch"},
	{"discover", "POST", "~/points/discover", "/qdrant.Points/Discover"},
	{"discover_batch", "POST", "~/points/discover/batch", "/qdrant.Points/DiscoverBatch"},
	{"group", "POST", "~/points/query/groups", "/qdrant.Points/QueryGroups"},
	{"group", "POST", "~/points/search/groups", "/qdrant.Points/SearchGroups"},
	{"group", "POST", "~/points/recommend/groups", "/qdrant.Points/RecommendGroups"},
	{"search_points_matrix", "POST", "~/points/search/matrix/pairs", "/qdrant.Points/SearchMatrixPairs"},
	{"search_points_matrix", "POST", "~/points/search/matrix/offsets", "/qdrant.Points/SearchMatrixOffsets"},
	{"retrieve", "POST", "~/points", "/qdrant.Points/Get"},
	{"retrieve", "GET", "~/points/{id}", ""},
	{"scroll", "POST", "~/points/scroll", "/qdrant.Points/Scroll"},
	{"count", "POST", "~/points/count", "/qdrant.Points/Count"},
	{"facet", "POST", "~/facet", "/qdrant.Points/Facet"},
	{"upsert_points", "PUT", "~/points", "/qdrant.Points/Upsert"},
	{"delete_points", "POST", "~/points/delete", "/qdrant.Points/Delete"},
	{"update_vectors", "PUT", "~/points/vectors", "/qdrant.Points/UpdateVectors"},
	{"delete_vectors", "POST", "~/points/vectors/delete", "/qdrant.Points/DeleteVectors"},
	{"set_payload", "POST", "~/points/payload", "/qdrant.Points/SetPayload"},
	{"overwrite_payload", "PUT", "~/points/payload", "/qdrant.Points/OverwritePayload"},
	{"delete_payload", "POST", "~/points/payload/delete", "/qdrant.Points/DeletePayload"},
	{"clear_payload", "POST", "~/points/payload/clear", "/qdrant.Points/ClearPayload"},
	{"update_batch", "POST", "~/points/batch", "/qdrant.Points/UpdateBatch"},
	{"create_payload_index", "PUT", "~/index", "/qdrant.Points/CreateFieldIndex"},
	{"drop_payload_index", "DELETE", "~/index/{field_name}", "/qdrant.Points/DeleteFieldIndex"},
	{"create_named_vector", "PUT", "~/vectors/{vector_name}", "/qdrant.Points/CreateVectorName"},
	{"delete_named_vector", "DELETE", "~/vectors/{vector_name}", "/qdrant.Points/DeleteVectorName"},
	{"list_collections", "GET", "/collections", "/qdrant.Collections/List"},
	{"get_collection", "GET", "~", "/qdrant.Collections/Get"},
	{"create_collection", "PUT", "~", "/qdrant.Collections/Create"},
	{"update_collection", "PATCH", "~", "/qdrant.Collections/Update"},
	{"delete_collection", "DELETE", "~", "/qdrant.Collections/Delete"},
	{"collection_exists", "GET", "~/exists", "/qdrant.Collections/CollectionExists"},
	{"change_aliases", "POST", "/collections/aliases", "/qdrant.Collections/UpdateAliases"},
	{"list_aliases", "GET", "/aliases", "/qdrant.Collections/ListAliases"},
	{"list_collection_aliases", "GET", "~/aliases", "/qdrant.Collections/ListCollectionAliases"},
	{"get_collection_cluster", "GET", "~/cluster", "/qdrant.Collections/CollectionClusterInfo"},
	{"update_collection_cluster", "POST", "~/cluster", "/qdrant.Collections/UpdateCollectionClusterSetup"},
	{"get_collection_shard_keys", "GET", "~/shards", "/qdrant.Collections/ListShardKeys"},
	{"create_shard_key", "PUT", "~/shards", "/qdrant.Collections/CreateShardKey"},
	{"drop_shard_key", "POST", "~/shards/delete", "/qdrant.Collections/DeleteShardKey"},
	{"create_snapshot", "POST", "~/snapshots", "/qdrant.Snapshots/Create"},
	{"list_snapshots", "GET", "~/snapshots", "/qdrant.Snapshots/List"},
	{"get_snapshot", "GET", "~/snapshots/{snapshot_name}", ""},
	{"delete_collection_snapshot", "DELETE", "~/snapshots/{snapshot_name}", "/qdrant.Snapshots/Delete"},
	{"recover_from_snapshot", "PUT", "~/snapshots/recover", ""},
	{"recover_from_snapshot", "POST", "~/snapshots/upload", ""},
	{"create_full_snapshot", "POST", "/snapshots", "/qdrant.Snapshots/CreateFull"},
	{"list_full_snapshots", "GET", "/snapshots", "/qdrant.Snapshots/ListFull"},
	{"get_full_snapshot", "GET", "/snapshots/{snapshot_name}", ""},
	{"delete_full_snapshot", "DELETE", "/snapshots/{snapshot_name}", "/qdrant.Snapshots/DeleteFull"},
	{"cluster_status", "GET", "/cluster", ""},
	{"remove_peer", "DELETE", "/cluster/peer/{peer_id}", ""},
	{"update_quotas", "PUT", "/quotas", ""},
	{"update_logger_config", "POST", "/logger", ""},
	{"get_audit_logs", "POST", "/audit/logs", ""},
	{"sql_describe", "GET", "~/rows", ""},
	{"sql_select", "POST", "~/rows", ""},
};

std::string_view sql_write_of(std::string_view message)
{
	constexpr std::string_view kNames[] = {"sql_insert", "sql_update", "sql_delete", "sql_insert"}; /* by rows::Write */
	rows::Reader in(message);
	if (in.number() == rows::kStepVersion)
		return "sql_commit";
	const uint64_t kind = in.number(std::size(kNames) - 1);
	return in.has_failed() ? "" : kNames[kind];
}

} /* namespace */

std::string_view operation_of(std::string_view http_method, std::string_view pattern, std::string_view body)
{
	std::string wanted(pattern);
	if (wanted.starts_with(kCollectionPattern))
		wanted.replace(0, kCollectionPattern.size(), 1, '~');
	if (http_method == "PUT" && wanted == "~/rows")
		return sql_write_of(body);
	for (const NamedOperation &operation : kOperations)
		if (http_method.empty() ? operation.grpc_method == wanted
								: operation.http_method == http_method && operation.pattern == wanted)
			return operation.name;
	return "";
}

} /* namespace vecext::audit */
