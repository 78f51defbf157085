/*
 * inputs.h: the points that queries name by their ids: collected from all levels of
 * all requests of a call, read in one go for each collection and vector, and handed
 * out as vectors.
 */
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/query.h"

namespace vecext::collection::queries {

/* Vectors of stored points; points without the vector are not in it. */
using PointVectors = std::map<model::PointId, model::Vector>;

/* The shard keys under which an id is looked up. */
struct LookupKeys {
	std::optional<model::ShardKeySelector> first{};
	bool then_all = false; /* `first` are the searched keys, and an example may lie outside of them */
	auto operator<=>(const LookupKeys &) const = default;
};

struct PointLookup {
	/* `collection`: as lookup_from names it, null for the searched one. Throws
	 * point_not_found for an id that does not exist. */
	std::function<PointVectors(const std::string *collection, const std::string &vector,
							   const std::vector<model::PointId> &ids, const LookupKeys &keys)>
		read;
	/* Whether that name is the searched collection's. */
	std::function<bool(const std::string &collection)> is_searched;
};

/* They point into the query. */
std::vector<const model::VectorInput *> examples_of(const std::optional<model::Query> &query);

class QueryInputs {
public:
	/* Reads all vectors that are named. The requests have the same shard keys. */
	QueryInputs(const std::vector<model::QueryRequest> &requests, const PointLookup &lookup);

	/* Of the searched collection, in this request or its prefetches. */
	std::vector<model::PointId> referenced_ids(const model::QueryRequest &request) const;

	/* Nothing for a point without the vector. */
	std::optional<model::Vector> find(const model::VectorInput &input,
									  const std::optional<model::LookupLocation> &lookup_from,
									  const std::string &using_vector) const;

	/* As find(), but a point without the vector is not_found. */
	model::Vector vector(const model::VectorInput &input, const std::optional<model::LookupLocation> &lookup_from,
						 const std::string &using_vector) const;

private:
	struct Place {
		std::string collection; /* "" for the searched one */
		std::string vector;
		LookupKeys keys;
		auto operator<=>(const Place &) const = default;
	};

	Place place_of(const std::optional<model::LookupLocation> &lookup_from, const std::string &using_vector) const;
	template <class Level> void collect(const Level &level, std::map<Place, std::vector<model::PointId>> *ids) const;

	std::function<bool(const std::string &)> is_searched_;
	std::optional<model::ShardKeySelector> searched_keys_;
	std::map<Place, PointVectors> vectors_;
};

} /* namespace vecext::collection::queries */
