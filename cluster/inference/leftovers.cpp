/*
 * leftovers.cpp: see leftovers.h.
 */
#include "inference/leftovers.h"

namespace vecext::inference {

namespace {

constexpr std::chrono::minutes kLeftoverLife{10};
constexpr size_t kLeftoverBytes = 64 << 20;

std::string leftover_key(const model::InferenceInput &input, Purpose purpose)
{
	std::string key{static_cast<char>(purpose), static_cast<char>(input.kind)};
	for (const std::string *part : {&input.model, &input.options, &input.text, &input.content})
		key.append(std::to_string(part->size())).append(":").append(*part);
	return key;
}

size_t number_count(const model::Vector &vector)
{
	if (const auto *sparse = std::get_if<model::SparseVector>(&vector))
		return 2 * sparse->values.size();
	if (const auto *multi = std::get_if<model::MultiVector>(&vector))
		return multi->values.size();
	return std::get<model::DenseVector>(vector).size();
}

} /* namespace */

void Leftovers::keep(const model::InferenceInput &input, Purpose purpose, const model::Vector &vector)
{
	const std::string key = leftover_key(input, purpose);
	const size_t bytes = sizeof(Entry) + key.size() + number_count(vector) * sizeof(float);
	const std::lock_guard lock(mutex_);
	if (by_key_.contains(key))
		return;
	const auto entry =
		entries_.insert(entries_.end(), Entry{key, vector, bytes, std::chrono::steady_clock::now() + kLeftoverLife});
	bytes_ += bytes;
	by_key_.emplace(entry->key, entry);
	trim();
}

std::optional<model::Vector> Leftovers::take(const model::InferenceInput &input, Purpose purpose)
{
	const std::lock_guard lock(mutex_);
	trim();
	const auto found = by_key_.empty() ? by_key_.end() : by_key_.find(leftover_key(input, purpose));
	if (found == by_key_.end())
		return std::nullopt;
	model::Vector vector = std::move(found->second->vector);
	erase(found->second);
	return vector;
}

void Leftovers::erase(Entries::iterator entry)
{
	bytes_ -= entry->bytes;
	by_key_.erase(entry->key);
	entries_.erase(entry);
}

void Leftovers::trim()
{
	while (!entries_.empty() && (bytes_ > kLeftoverBytes || entries_.front().expiry < std::chrono::steady_clock::now()))
		erase(entries_.begin());
}

} /* namespace vecext::inference */
