/*
 * embedder.h: turns a request's texts into vectors, through outside services. For many threads.
 *
 * A model of inference.models goes to its OpenAI-compatible URL, and any other to inference.address.
 * A request supplies no part of a URL or a header. BM25 never comes here (api/common/inference.h).
 */
#pragma once

#include "inference/endpoint.h"
#include "inference/inputs.h"
#include "inference/leftovers.h"
#include "inference/protocols.h"

namespace vecext::inference {

class Embedder {
public:
	explicit Embedder(config::InferenceSettings settings);

	/* Puts a vector into each slot, or throws model::Error. All inputs are checked before the first
	 * call, and equal ones are sent once. After a failure, the finished ones are kept for a repetition. */
	void embed(const std::vector<Slot> &slots, Purpose purpose, model::Deadline deadline);

	/* The same for texts of one model. It also throws unless all vectors are dense. */
	std::vector<model::DenseVector> embed_texts(const std::string &model_name, std::span<const std::string_view> texts,
												Purpose purpose, model::Deadline deadline);

	/* By listed model, since the start. */
	std::map<std::string, uint64_t> tokens() const;

	/* For good: calls fail within a second. */
	void stop() { is_stopped_ = true; }

private:
	const config::InferenceModel *find_model(const std::string &name) const; /* null unless it is listed */
	void check(const model::InferenceInput &input) const;
	size_t batch_length(Batch rest) const;
	Embeddings embed_batch(Batch batch, Purpose purpose, model::Deadline deadline);

	const config::InferenceSettings settings_;
	std::atomic<bool> is_stopped_ = false;
	std::map<const config::InferenceModel *, Endpoint> endpoints_; /* null stands for inference.address */
	std::map<const config::InferenceModel *, std::atomic<uint64_t>> tokens_;
	Leftovers leftovers_;
};

} /* namespace vecext::inference */
