/*
 * names.h: the attributes of spans. Those without "vecext." follow OpenTelemetry's semantic conventions.
 */
#pragma once

namespace vecext::tracing {

inline constexpr char kHttpMethod[] = "http.request.method";
inline constexpr char kHttpRoute[] = "http.route";
inline constexpr char kHttpStatus[] = "http.response.status_code";

inline constexpr char kRpcSystem[] = "rpc.system";
inline constexpr char kRpcService[] = "rpc.service";
inline constexpr char kRpcMethod[] = "rpc.method";
inline constexpr char kRpcStatus[] = "rpc.grpc.status_code";

inline constexpr char kEmbeddingModel[] = "gen_ai.request.model";
inline constexpr char kEmbeddingTokens[] = "gen_ai.usage.input_tokens";

inline constexpr char kDbSystem[] = "db.system.name";
inline constexpr char kDbCollection[] = "db.collection.name";
inline constexpr char kDbQuery[] = "db.query.text"; /* with placeholders, never with values */
inline constexpr char kDbBatchSize[] = "db.operation.batch.size";
inline constexpr char kDbRows[] = "db.response.returned_rows";
inline constexpr char kDbStatus[] = "db.response.status_code";

inline constexpr char kRequestIdKey[] = "vecext.request_id";
inline constexpr char kBackendKey[] = "vecext.backend_pid";
inline constexpr char kPeerKey[] = "vecext.peer_id";
inline constexpr char kPointsKey[] = "vecext.points";
inline constexpr char kEfKey[] = "vecext.hnsw_ef";
inline constexpr char kExactKey[] = "vecext.exact";
inline constexpr char kSubjectKey[] = "vecext.subject"; /* what an index is built of */
inline constexpr char kWaitsForKey[] = "vecext.waits_for";
inline constexpr char kAbandonedKey[] = "vecext.abandoned"; /* a call whose answer nobody waited for */
inline constexpr char kDroppedKey[] = "vecext.dropped_spans";
inline constexpr char kPlanKey[] = "vecext.plan"; /* JSON; for who asked for it, and never exported */

} /* namespace vecext::tracing */
