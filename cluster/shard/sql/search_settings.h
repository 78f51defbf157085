/*
 * search_settings.h: the extension's settings that decide how an index is searched.
 */
#pragma once

#include "postgres/connection.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"

namespace vecext::shard {

inline constexpr uint64_t kMinEf = 1, kMaxEf = 1000;      /* of hnsw.ef_search */
inline constexpr uint64_t kMaxCandidates = 1'000'000'000; /* of inverted.candidates */
inline constexpr double kMaxOversampling = 100;

/* They are sent with the next statement, and only where the connection's last search had others. */
void apply_search_settings(const VectorColumn &vector, const VectorSearch &search, postgres::Connection *connection);

/* Two parts of those, for graphs and lists alike. An extension before 0.4.0 gets only the settings that it has. */
void apply_exactness(bool is_exact, postgres::Connection *connection);
void apply_effort(uint64_t ef, const model::RecallAim &aim, postgres::Connection *connection);

/* The inverted.effort that stands for an ef. */
double effort_of_lists(uint64_t ef, const model::RecallAim &aim);

/* The hnsw.ef_search of a search. The index may raise it to reach the aim. */
uint64_t least_ef(const VectorSearch &search, const postgres::Extension &extension);

/* The least ef of a search for the nearest points that names neither an ef nor a target. */
uint64_t ef_with_default_aim(const VectorColumn &vector);

/* Whether these settings make the vector's index answer an exact search. */
bool is_exact_in_index(const VectorColumn &vector, const VectorSearch &search, const postgres::Extension &extension);

} /* namespace vecext::shard */
