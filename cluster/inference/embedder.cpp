/*
 * embedder.cpp: see embedder.h.
 */
#include "inference/embedder.h"

#include <fmt/core.h>

#include "model/text.h"
#include "model/usage.h"
#include "tracing/span.h"

namespace vecext::inference {

namespace {

/* Services also limit a call's bytes or tokens. A larger input goes alone. */
constexpr size_t kBatchBytes = 512 << 10;

/* Keeps a model's inputs together. */
struct ByContent {
	static auto key(const model::InferenceInput &input)
	{
		return std::tie(input.model, input.kind, input.options, input.text, input.content);
	}
	bool operator()(const model::InferenceInput &a, const model::InferenceInput &b) const { return key(a) < key(b); }
};

} /* namespace */

Embedder::Embedder(config::InferenceSettings settings) : settings_(std::move(settings))
{
	const auto options_for = [this](const std::string &url, const std::string &secret) {
		return Endpoint::Options{url, {}, secret, settings_.timeout, settings_.retries, &is_stopped_};
	};
	if (!settings_.address.empty())
		endpoints_.try_emplace(nullptr, options_for(settings_.address, settings_.token));
	for (const config::InferenceModel &listed : settings_.models) {
		Endpoint::Options options = options_for(listed.url, listed.api_key);
		if (!listed.api_key.empty())
			options.headers.push_back("Authorization: Bearer " + listed.api_key);
		if (!listed.api_key.empty() && listed.url.find("/openai/deployments/") != std::string::npos) /* Azure */
			options.headers.push_back("api-key: " + listed.api_key);
		endpoints_.try_emplace(&listed, std::move(options));
		tokens_.try_emplace(&listed, 0);
	}
}

void Embedder::embed(const std::vector<Slot> &slots, Purpose purpose, model::Deadline deadline)
{
	std::map<model::InferenceInput, std::vector<model::Vector *>, ByContent> targets;
	std::vector<const model::InferenceInput *> missing;
	for (const Slot &slot : slots)
		targets[std::get<model::InferenceInput>(*slot.vector)].push_back(slot.vector);
	for (const auto &entry : targets)
		check(entry.first);
	const auto fill = [&](const model::InferenceInput &input, const model::Vector &vector) {
		for (model::Vector *target : targets.at(input))
			*target = vector;
	};
	for (const auto &entry : targets)
		if (const std::optional<model::Vector> kept = leftovers_.take(entry.first, purpose))
			fill(entry.first, *kept);
		else
			missing.push_back(&entry.first);
	try {
		for (Batch rest = missing; !rest.empty();) {
			const Batch batch = rest.first(batch_length(rest));
			const tracing::Span span("embed", tracing::Kind::kClient);
			span.set_text(tracing::kEmbeddingModel, batch.front()->model);
			const Embeddings embeddings = embed_batch(batch, purpose, deadline);
			span.set_number(tracing::kEmbeddingTokens, static_cast<int64_t>(embeddings.tokens));
			model::RequestUsage::report_tokens(batch.front()->model, embeddings.tokens);
			for (size_t i = 0; i < batch.size(); i++)
				fill(*batch[i], embeddings.vectors[i]);
			rest = rest.subspan(batch.size());
		}
	} catch (const model::Error &) {
		for (const auto &[input, vectors] : targets)
			if (!std::holds_alternative<model::InferenceInput>(*vectors.front()))
				leftovers_.keep(input, purpose, *vectors.front());
		throw;
	}
}

std::vector<model::DenseVector> Embedder::embed_texts(const std::string &model_name,
													  std::span<const std::string_view> texts, Purpose purpose,
													  model::Deadline deadline)
{
	std::vector<model::Vector> vectors(texts.size());
	std::vector<Slot> slots;
	for (size_t i = 0; i < texts.size(); i++) {
		vectors[i] = model::InferenceInput{model::InferenceInput::kDocument, model_name, std::string(texts[i]), {}, {}};
		slots.push_back({&vectors[i], nullptr});
	}
	embed(slots, purpose, deadline);
	std::vector<model::DenseVector> dense;
	for (model::Vector &vector : vectors) {
		if (!std::holds_alternative<model::DenseVector>(vector))
			throw model::wrong_input("Model `" + model_name + "` does not return dense vectors");
		dense.push_back(std::get<model::DenseVector>(std::move(vector)));
	}
	return dense;
}

std::map<std::string, uint64_t> Embedder::tokens() const
{
	std::map<std::string, uint64_t> by_name;
	for (const auto &[listed, count] : tokens_)
		by_name[listed->name] = count;
	return by_name;
}

const config::InferenceModel *Embedder::find_model(const std::string &name) const
{
	for (const config::InferenceModel &listed : settings_.models)
		if (model::lower_case(listed.name) == model::lower_case(name))
			return &listed;
	return nullptr;
}

void Embedder::check(const model::InferenceInput &input) const
{
	const config::InferenceModel *listed = find_model(input.model);
	if (listed && input.kind != model::InferenceInput::kDocument)
		throw model::wrong_input("Model " + input.model + " takes only text, not an image or an object");
	if (endpoints_.contains(listed))
		return;
	std::string names = "Qdrant/bm25";
	for (const config::InferenceModel &other : settings_.models)
		names += ", " + other.name;
	throw model::wrong_input(fmt::format("Inference with model `{}` is not configured. This server has {}. "
										 "The settings inference.models and inference.address add more",
										 input.model, names));
}

size_t Embedder::batch_length(Batch rest) const
{
	const config::InferenceModel *listed = find_model(rest.front()->model);
	const size_t most = std::min<size_t>(rest.size(), listed ? listed->batch_size : settings_.batch_size);
	size_t length = 0;
	for (size_t bytes = 0; length < most && rest[length]->model == rest.front()->model; length++) {
		bytes += rest[length]->text.size() + rest[length]->content.size();
		if (length > 0 && bytes > kBatchBytes)
			break;
	}
	return length;
}

Embeddings Embedder::embed_batch(Batch batch, Purpose purpose, model::Deadline deadline)
{
	const std::string &name = batch.front()->model;
	const config::InferenceModel *listed = find_model(name);
	Endpoint &endpoint = endpoints_.at(listed);
	if (!listed)
		return read_qdrant_answer(endpoint.post(qdrant_request(batch, purpose, settings_.token), name, deadline),
								  batch);
	Embeddings found =
		read_openai_answer(endpoint.post(openai_request(batch, purpose, *listed), name, deadline), batch);
	tokens_.at(listed) += found.tokens;
	return found;
}

} /* namespace vecext::inference */
