/*
 * search_settings.cpp: see search_settings.h.
 */
#include "shard/sql/search_settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "shard/sql/vector_sql.h"

namespace vecext::shard {

namespace {

constexpr double kDefaultOversampling = 2;

/* Groups are full after a number of points that nobody knows: the search goes on until they are. */
void set_search_parameters(const VectorSearch &search, postgres::Connection *connection)
{
	const bool goes_on = std::holds_alternative<GroupFill>(search.sieve);
	connection->set("hnsw.iterative_scan", goes_on ? "relaxed_order" : "off");
	apply_effort(least_ef(search, connection->extension()), search.aim, connection);
	connection->set("hnsw.rescore", !search.rescore ? "auto" : *search.rescore ? "on" : "off");
	connection->set("hnsw.oversampling",
					fmt::to_string(std::min(search.oversampling.value_or(kDefaultOversampling), kMaxOversampling)));
}

/* Qdrant's default ef gives the default of the setting. As a number of candidates, a usual ef would be far too low. */
void set_candidates(const VectorSearch &search, postgres::Connection *connection)
{
	constexpr uint64_t kPerEf = 10;
	connection->set("inverted.candidates",
					std::to_string(kPerEf * std::clamp(search.ef, kMinEf, kMaxCandidates / kPerEf)));
}

} /* namespace */

uint64_t least_ef(const VectorSearch &search, const postgres::Extension &extension)
{
	return std::clamp(extension.aims_at_recall && search.ef_with_aim > 0 ? search.ef_with_aim : search.ef, kMinEf,
					  kMaxEf);
}

/* Qdrant's default ef_construct gives the default of hnsw.ef_search. Lists have no curve that could raise it. */
uint64_t ef_with_default_aim(const VectorColumn &vector)
{
	constexpr uint64_t kUsualEfConstruct = 100, kUsualEfSearch = 40;
	const uint64_t ef = vector.hnsw.ef_construct;
	return vector.params.has_lists
			   ? ef
			   : std::max(std::min(ef, kUsualEfSearch), std::min(ef, 10 * kMaxEf) * kUsualEfSearch / kUsualEfConstruct);
}

/* Qdrant's default ef gives the default of the setting. */
double effort_of_lists(uint64_t ef, const model::RecallAim &aim)
{
	constexpr double kEfPerEffort = 5, kDefaultTarget = 0.95, kMostEffort = 1e6;
	const double target = aim.target > 0 ? aim.target : aim.raises_ef ? kDefaultTarget : 0;
	return std::min(std::max(static_cast<double>(ef) / kEfPerEffort, 1 / std::max(1 - target, 1 / kMostEffort)),
					kMostEffort);
}

void apply_exactness(bool is_exact, postgres::Connection *connection)
{
	if (connection->extension().reads_indexes)
		connection->set("hnsw.exact_search", is_exact ? "on" : "off");
	if (connection->extension().has_lists)
		connection->set("inverted.target_recall", is_exact ? "1" : "0");
}

void apply_effort(uint64_t ef, const model::RecallAim &aim, postgres::Connection *connection)
{
	constexpr double kLeastTarget = 0.001; /* SET refuses a denormal number */
	connection->set("hnsw.ef_search", std::to_string(std::clamp(ef, kMinEf, kMaxEf)));
	if (connection->extension().has_lists)
		connection->set("inverted.effort", fmt::format("{:.1f}", effort_of_lists(ef, aim)));
	if (!connection->extension().aims_at_recall)
		return;
	connection->set("hnsw.target_recall", aim.target > 0 ? fmt::to_string(std::max(aim.target, kLeastTarget)) : "0");
	connection->set("hnsw.raise_ef_search", aim.raises_ef ? "on" : "off");
}

/* An index puts the NaN of a zero norm last, where Qdrant scores it as 0. By a context, most points tie
 * and would be scored twice. */
bool is_exact_in_index(const VectorColumn &vector, const VectorSearch &search, const postgres::Extension &extension)
{
	return search.exact && extension.reads_indexes && vector.has_index && !vector.sparse &&
		   !vector.params.multivector && !has_own_cosine(vector.params) &&
		   !std::holds_alternative<Context>(search.scorer);
}

void apply_search_settings(const VectorColumn &vector, const VectorSearch &search, postgres::Connection *connection)
{
	if (!vector.sparse)
		apply_exactness(search.exact, connection);
	if (search.exact || vector.sparse)
		return;
	if (vector.params.multivector)
		set_candidates(search, connection);
	else
		set_search_parameters(search, connection);
}

} /* namespace vecext::shard */
