/*
 * model_worker.cpp: see model_worker.h.
 */
#include "embedding/model_worker.h"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "postgres/sql_error.h"

namespace vecext::embedding {

namespace {

/* Between two laps of a column, and between two looks at the registry. */
constexpr std::chrono::milliseconds kPollPeriod{500};

/* A lap passes over refused rows, and over dead ones that an old snapshot keeps. Such looks get a tenth of the time. */
constexpr int kPausePerLook = 10;

/* If a trigger rejects so many rows and lets none pass, it rejects the whole table. */
constexpr size_t kRowsThatSpeakForTable = 8;

/* Unset if the error is no fault of a row. A trigger can raise anything, so all errors count but those of connections,
 * transactions and resources. Those of privileges, names and states concern the whole table, unless a trigger raises
 * them itself. Even then they may soon end. */
std::optional<Blame> blame_of_row(const model::Error &error)
{
	constexpr std::array<std::string_view, 7> kPassing = {"", "08", "25", "40", "53", "57", "58"};
	constexpr std::array<std::string_view, 5> kOfTable = {"0A", "28", "3F", "42", "55"};
	const std::string_view error_class = std::string_view(error.sqlstate()).substr(0, 2);
	if (std::ranges::count(kPassing, error_class) > 0)
		return std::nullopt;
	if (std::ranges::count(kOfTable, error_class) == 0)
		return Blame::kCertain;
	const auto *reported = dynamic_cast<const postgres::SqlError *>(&error);
	return reported && reported->is_from_raise ? std::optional(Blame::kLikely) : std::nullopt;
}

} /* namespace */

ModelWorker::ModelWorker(const config::InferenceModel &settings, Workshop &workshop)
	: settings_(settings), workshop_(workshop), calls_(settings, workshop.embedder, workshop.registry, is_stopping_)
{
	task_.start({.name = "embed " + settings.name, .period = kPollPeriod}, [this] { step(); });
}

void ModelWorker::step()
{
	if (Clock::now() >= listed_until_)
		list_columns();
	Clock::time_point next = listed_until_;
	for (auto &[number, progress] : columns_) {
		if (Clock::now() >= progress.not_before && !is_stopping_)
			take_turn(&progress);
		next = std::min(next, progress.not_before);
	}
	if (!is_stopping_)
		task_.set_next_pause(std::max(next - Clock::now(), Clock::duration::zero()));
}

void ModelWorker::list_columns()
{
	const Clock::time_point began = Clock::now();
	std::map<int64_t, Progress> listed;
	for (EmbeddedColumn &column : workshop_.registry.columns_of(settings_.name, model::kNoDeadline))
		if (column.fault.empty()) {
			auto known = columns_.extract(column.number);
			Progress &progress = listed[column.number] = known ? std::move(known.mapped()) : Progress{};
			progress.column = std::move(column);
		}
	columns_ = std::move(listed);
	listed_until_ = Clock::now() + std::max<Clock::duration>(kPollPeriod, kPausePerLook * (Clock::now() - began));
	if (!columns_.empty() && began >= tidy_until_) {
		tidy_until_ = began + std::chrono::hours(1);
		workshop_.registry.forget_old_refusals();
	}
}

void ModelWorker::take_turn(Progress *progress)
{
	try {
		work_on(progress);
	} catch (const model::Error &error) {
		progress->after.clear();
		progress->not_before = Clock::now() + pause_after(++progress->failures);
		if (!is_stopping_)
			report(progress, model::bare_text(error));
	}
}

void ModelWorker::report(Progress *progress, const std::string &problem) const
{
	EmbeddedColumn &column = progress->column;
	if (problem.empty())
		progress->failures = 0;
	if (problem == column.problem)
		return;
	if (!problem.empty())
		spdlog::warn("the column {} of {} is not being embedded: {}", column.name, column.table, problem);
	workshop_.registry.set_problem(column, problem);
	column.problem = problem;
}

/* A key that does not advance ends the lap too: a key of several types may be compared only by its first columns. */
void ModelWorker::work_on(Progress *progress)
{
	write(progress);
	const Clock::time_point began = Clock::now();
	const size_t limit = calls_.batch_size();
	std::vector<StaleRow> rows = workshop_.rows.read(progress->column, progress->after, limit);
	const Clock::duration pause = std::max<Clock::duration>(kPollPeriod, kPausePerLook * (Clock::now() - began));
	const bool ends_lap = rows.size() < limit || rows.back().key == progress->after;
	progress->after = ends_lap ? "" : rows.back().key;
	if (!rows.empty())
		embed_and_write(progress, std::move(rows));
	if (ends_lap)
		progress->not_before = Clock::now() + pause;
	report(progress, "");
}

void ModelWorker::embed_and_write(Progress *progress, std::vector<StaleRow> rows)
{
	const EmbeddedColumn &column = progress->column;
	workshop_.require_room();
	std::vector<StaleRow> texts;
	for (StaleRow &row : rows)
		if (!row.input)
			workshop_.registry.refuse(column, row, "The text is longer than 1 MB", Blame::kCertain);
		else
			(row.input->empty() ? progress->unwritten : texts).push_back(std::move(row));
	write(progress);
	if (progress->failures > 0 && !texts.empty() && !calls_.is_rate_limited())
		calls_.probe(column);
	for (std::span rest(texts); !rest.empty();) {
		const std::optional<size_t> embedded = calls_.embed_some(column, rest);
		std::ranges::move(rest.first(embedded.value_or(0)), std::back_inserter(progress->unwritten));
		rest = rest.subspan(embedded.value_or(1));
		write(progress);
	}
}

void ModelWorker::write(Progress *progress)
{
	if (!progress->unwritten.empty())
		write_or_refuse(progress->column, progress->unwritten);
	progress->unwritten.clear();
}

void ModelWorker::write_or_refuse(const EmbeddedColumn &column, std::span<const StaleRow> rows) const
{
	std::vector<std::span<const StaleRow>> parts = {rows};
	std::vector<std::pair<const StaleRow *, model::Error>> suspects;
	while (!parts.empty()) {
		const std::span<const StaleRow> part = parts.back();
		parts.pop_back();
		try {
			for (const RowText &changed : workshop_.rows.write(column, part))
				workshop_.registry.refuse(
					column, changed, "A trigger changes the text or the vector, or skips the update", Blame::kCertain);
		} catch (const model::Error &error) {
			const std::optional<Blame> blame = blame_of_row(error);
			if (!blame)
				throw;
			if (part.size() > 1)
				parts.insert(parts.end(), {part.subspan(part.size() / 2), part.first(part.size() / 2)});
			else if (blame == Blame::kCertain)
				workshop_.registry.refuse(column, part.front(), model::bare_text(error), Blame::kCertain);
			else
				suspects.emplace_back(part.data(), error);
		}
	}
	if (suspects.size() == rows.size() && rows.size() >= kRowsThatSpeakForTable)
		throw model::Error(suspects.front().second);
	for (const auto &[row, error] : suspects)
		workshop_.registry.refuse(column, *row, model::bare_text(error), Blame::kLikely);
}

} /* namespace vecext::embedding */
