/*
 * model_calls.cpp: see model_calls.h.
 */
#include "embedding/model_calls.h"

#include <fmt/core.h>

#include <algorithm>

#include "base/scheduling/retries.h"

namespace vecext::embedding {

namespace {

/* Columns store its vector, so it must never change. */
constexpr std::string_view kProbeText = "A short test.";

constexpr std::chrono::milliseconds kFirstPause{500}, kLongestPause{60'000};

std::chrono::milliseconds pause_asked_by(const model::Error &error)
{
	const std::chrono::duration<double> asked(error.retry_after_seconds.value_or(0));
	return std::chrono::duration_cast<std::chrono::milliseconds>(
		std::min<std::chrono::duration<double>>(asked, kLongestPause));
}

} /* namespace */

std::chrono::milliseconds pause_after(unsigned failures)
{
	constexpr unsigned kMostDoublings = 10;
	return std::min(kFirstPause * (1 << std::min(failures - 1, kMostDoublings)), kLongestPause);
}

ModelCalls::ModelCalls(const config::InferenceModel &settings, inference::Embedder &embedder, const Registry &registry,
					   const std::atomic<bool> &is_stopping)
	: model_(settings.name), embedder_(embedder), registry_(registry), is_stopping_(is_stopping),
	  most_rows_(std::max<size_t>(settings.batch_size, 2) - 1), batch_size_(most_rows_)
{
}

void ModelCalls::begin_outage(const model::Error &error)
{
	outage_ = error;
	outage_until_ = Clock::now() + std::max(pause_after(++outages_), pause_asked_by(error));
	throw model::Error(error);
}

void ModelCalls::check_probe(const EmbeddedColumn &column, const model::DenseVector &vector) const
{
	if (vector.size() != column.dimensions)
		throw model::wrong_input(fmt::format("Model `{}` returns {} dimensions, but the column has {}", model_,
											 vector.size(), column.dimensions));
	if (!registry_.confirm_probe(column, vector))
		throw model::wrong_input(fmt::format(
			"The service of model `{}` now returns other vectors than before. A new model needs a new column", model_));
}

std::vector<model::DenseVector> ModelCalls::call(const std::vector<std::string_view> &texts, Patience patience)
{
	scheduling::Retries retries(Clock::now() + 2 * kLongestPause, {kFirstPause, kLongestPause}, &is_stopping_);
	for (;;) {
		try {
			return embedder_.embed_texts(model_, texts, inference::Purpose::kUpdate, model::kNoDeadline);
		} catch (const model::Error &error) {
			if (patience == Patience::kNone || error.kind() != model::ErrorKind::kRateLimited ||
				!retries.pause(pause_asked_by(error)))
				throw;
		}
	}
}

/* Returns a failure that may be the rows' fault. */
std::optional<model::Error> ModelCalls::try_call(const EmbeddedColumn &column, std::span<StaleRow> rows,
												 bool with_probe, Patience patience)
{
	if (outage_ && Clock::now() < outage_until_)
		throw model::Error(*outage_);
	std::vector<std::string_view> texts(with_probe ? 1 : 0, kProbeText);
	for (const StaleRow &row : rows)
		texts.emplace_back(*row.input);
	std::vector<model::DenseVector> vectors;
	try {
		vectors = call(texts, patience);
	} catch (const model::Error &error) {
		const bool has_lasted = is_rate_limited() && pause_after(outages_ + 1) == kLongestPause;
		if (rows.empty() || (error.kind() == model::ErrorKind::kRateLimited && !has_lasted))
			begin_outage(error);
		return error;
	}
	if (!rows.empty())
		outages_ = 0;
	if (with_probe)
		check_probe(column, vectors.front());
	for (size_t i = 0; i < rows.size(); i++)
		rows[i].vector = std::move(vectors[i + (with_probe ? 1 : 0)]);
	return std::nullopt;
}

void ModelCalls::probe(const EmbeddedColumn &column)
{
	try_call(column, {}, true, Patience::kWaitForQuota);
}

/* A probe has just passed. Some services take only one text at a time. */
bool ModelCalls::embed_alone(const EmbeddedColumn &column, StaleRow *row)
{
	constexpr int kAttempts = 2;
	for (int attempt = 1;; attempt++) {
		const std::optional<model::Error> failure = try_call(column, {row, 1}, false, Patience::kWaitForQuota);
		if (!failure)
			return true;
		probe(column);
		const bool is_certain = failure->kind() == model::ErrorKind::kInference;
		if (is_certain || attempt == kAttempts) {
			registry_.refuse(column, *row, model::bare_text(*failure), is_certain ? Blame::kCertain : Blame::kLikely);
			return false;
		}
	}
}

std::optional<size_t> ModelCalls::embed_some(const EmbeddedColumn &column, std::span<StaleRow> rows)
{
	rows = rows.first(std::min(rows.size(), batch_size_));
	if (!try_call(column, rows, true, Patience::kNone)) {
		batch_size_ = std::min(batch_size_ + batch_size_ / 4 + 1, most_rows_);
		return rows.size();
	}
	probe(column);
	if (rows.size() == 1)
		return embed_alone(column, rows.data()) ? std::optional<size_t>(1) : std::nullopt;
	batch_size_ = rows.size() / 2;
	return 0;
}

} /* namespace vecext::embedding */
