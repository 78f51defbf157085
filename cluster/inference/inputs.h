/*
 * inputs.h: finds the texts, images and objects that a request has in place of vectors.
 */
#pragma once

#include <span>

#include "model/query.h"
#include "model/update.h"

namespace vecext::inference {

/* Points into a request. */
struct Slot {
	model::Vector *vector; /* an InferenceInput until it is embedded */
	const std::string *vector_name;
};

/* Both throw kBadRequest for more than 10,000. */
std::vector<Slot> slots_in(std::vector<model::UpdateOperation> &operations);
std::vector<Slot> slots_in(std::span<model::QueryRequest> requests);

bool has_inputs(const model::QueryRequest &request);

} /* namespace vecext::inference */
