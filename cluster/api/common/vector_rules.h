/*
 * vector_rules.h: what holds for vectors in every API.
 */
#pragma once

#include "model/vector.h"

namespace vecext::api {

/* Brings the indices, as many as values, into ascending order; false when one stands twice. */
bool sort_by_index(model::SparseVector &vector);

/* True without vectors, or with empty dense ones only: an update of them would set nothing. */
bool are_empty(const model::NamedVectors &vectors);

/* Tells `place` of each dense vector of a point that has no values. */
template <class Place> void check_not_empty(const model::NamedVectors &vectors, const Place &place)
{
	for (const auto &named : vectors)
		if (const auto *dense = std::get_if<model::DenseVector>(&named.second); dense && dense->empty())
			place.violation("dense vector must not be empty");
}

} /* namespace vecext::api */
