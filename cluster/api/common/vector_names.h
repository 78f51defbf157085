/*
 * vector_names.h: the names of all vectors of a collection, for reports.
 */
#pragma once

#include <string>
#include <vector>

#include "model/collection_config.h"

namespace vecext::api {

/* The dense ones come first. */
inline std::vector<std::string> vector_names(const model::CollectionConfig &config)
{
	std::vector<std::string> names;
	names.reserve(config.vectors.size() + config.sparse_vectors.size());
	for (const auto &vector : config.vectors)
		names.push_back(vector.first);
	for (const auto &vector : config.sparse_vectors)
		names.push_back(vector.first);
	return names;
}

} /* namespace vecext::api */
