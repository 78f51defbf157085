/*
 * protocols.h: the JSON of Qdrant's inference service, and of OpenAI's embeddings API. No I/O.
 */
#pragma once

#include <span>

#include "config/settings.h"
#include "model/vector.h"

namespace vecext::inference {

/* Some models embed a question differently from a stored text. */
enum class Purpose : uint8_t { kUpdate, kSearch };

/* Not empty, and all for one model. */
using Batch = std::span<const model::InferenceInput *const>;

struct Embeddings {
	std::vector<model::Vector> vectors; /* in the batch's order; finite, and valid as model/vector.h says */
	uint64_t tokens = 0;                /* 0 if the service does not tell */
};

std::string qdrant_request(Batch batch, Purpose purpose, const std::string &token);
std::string openai_request(Batch batch, Purpose purpose, const config::InferenceModel &settings);

/* Both take any bytes. They throw model::Error (kInternal) unless there is one vector for each input. */
Embeddings read_qdrant_answer(const std::string &body, Batch batch);
Embeddings read_openai_answer(const std::string &body, Batch batch);

/* The message in the body of a failure: one short line of UTF-8, without `secret`. "" if it has none. */
std::string complaint_in(const std::string &body, const std::string &secret);

} /* namespace vecext::inference */
