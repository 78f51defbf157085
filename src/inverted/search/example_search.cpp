/*
 * example_search.cpp: see example_search.h.
 */
#include <algorithm>
#include <cmath>
#include <numeric>

#include "inverted/search/example_search.h"

#include "inverted/search/dense_search.h"

namespace vecext::inverted {

namespace {

template <class T> std::span<T> zeros(size_t count)
{
	return {static_cast<T *>(palloc0(sizeof(T) * count)), count};
}

template <class Element> Datum datum_of(std::span<const float> values)
{
	types::DenseVector<Element> *vector = types::new_dense<Element>(static_cast<int>(values.size()));
	types::ElementTraits<Element>::narrow(values.data(), vector->x, values.size());
	return PointerGetDatum(vector);
}

template <class Number> double length_of(const Number *values, size_t count)
{
	return std::sqrt(
		std::transform_reduce(values, values + count, 0.0, std::plus(), [](double value) { return value * value; }));
}

} /* namespace */

ExampleSearch::ExampleSearch(Relation index, OpclassTraits traits, NullableDatum query, const ShortlistOptions &options,
							 candidates::Table &table, candidates::SearchStats &stats)
	: ShortlistSearch(index, options, table, stats), traits_(traits), query_(query)
{
	fmgr_info(options.by_examples, &operator_);
	options_.by_examples = InvalidOid;
	probes_.init(arena, 0);
	if (query.isnull)
		return;
	query_.value = PointerGetDatum(PG_DETOAST_DATUM_COPY(query.value));
	/* Examples of another type make the operator raise its error at the first row. */
	const types::VecQuery *examples = types::vecquery_from(query_.value);
	if (examples->type == types::ExampleType::kDense && !std::isinf(search_effort(index)))
		choose_probes(examples);
}

void ExampleSearch::choose_probes(const types::VecQuery *query)
{
	constexpr double kContextSlack = 1e-6;
	const Scorer scorer = types::weighted_scorer_of(query);
	dimensions_ = query->dim;
	const std::span examples = zeros<const float *>(scorer.examples());
	types::ExampleCursor cursor(query);
	std::ranges::generate(examples, [&] { return cursor.next_dense(); });

	const std::span weights = zeros<double>(examples.size());
	for (uint32 i = 0; i < weights.size(); i++)
		weights[i] = scorer.is_weighted_sum() ? scorer.weight(i) : scorer.grows_with(i) ? 1 : -1;
	if (scorer.is_weighted_sum())
		return add_weighted_sum(examples, weights);

	const auto add_example = [&](uint32 i) {
		const double one = 1;
		add_weighted_sum(examples.subspan(i, 1), {&one, 1});
	};
	const uint32 first = scorer.has_target() ? 1 : 0;
	if (scorer.has_target())
		add_example(0);
	if (scorer.is_paired() ? scorer.positives > 0 : scorer.positives == 0)
		add_weighted_sum(examples, weights);
	for (uint32 i = first; i < first + scorer.positives; i++)
		add_example(i);

	needs_each_probe_ = scorer.kind == ScorerKind::kBestScore;
	good_distance_ = scorer.kind == ScorerKind::kDiscover  ? -static_cast<double>(scorer.positives)
					 : scorer.kind == ScorerKind::kContext ? kContextSlack
														   : 0;
}

/* A sum of squared distances with a positive total weight ranks as the distance to the weighted mean does. With a
 * total of 0 it ranks by a direction, as a far point in that direction does. With a negative one, it ranks the other way round. */
void ExampleSearch::add_weighted_sum(std::span<const float *const> examples, std::span<const double> weights)
{
	constexpr double kLeastTotal = 0.01;
	const Metric metric = dense_metric(traits_.similarity);
	const std::span sum = zeros<double>(dimensions_);
	double total = 0, scale = 0;
	for (size_t i = 0; i < examples.size(); i++) {
		const double length = metric == Metric::kCosine ? length_of(examples[i], sum.size()) : 1;
		for (size_t j = 0; length > 0 && j < sum.size(); j++)
			sum[j] += weights[i] * examples[i][j] / length;
		total += weights[i];
		scale = std::max(scale, std::fabs(weights[i]));
	}
	if (metric == Metric::kL2 && std::fabs(total) < kLeastTotal * scale) {
		for (size_t j = 0; j < sum.size(); j++)
			sum[j] += (kLeastTotal * scale - total) * examples[0][j];
		total = kLeastTotal * scale;
	}
	const double divisor = metric == Metric::kL2 ? total : length_of(sum.data(), sum.size());
	for (double &value : sum)
		value = divisor != 0 ? value / divisor : 0;
	add_probe(sum, divisor < 0);
	pfree(sum.data());
}

void ExampleSearch::add_probe(std::span<const double> values, bool repels)
{
	constexpr double kLargestHalf = 65504;
	const bool is_half = traits_.kind == ValueKind::kHalfDense;
	const double most = is_half ? kLargestHalf : std::numeric_limits<float>::max();
	const std::span floats = zeros<float>(values.size());
	std::ranges::transform(values, floats.begin(), [&](double value) {
		return std::isnan(value) ? 0 : static_cast<float>(std::clamp(value, -most, most));
	});
	probes_.push_back({{is_half ? datum_of<uint16_t>(floats) : datum_of<float>(floats), false}, repels});
	pfree(floats.data());
}

candidates::Stop ExampleSearch::find_nearest(uint64 k)
{
	measured_.clear();
	Outcome outcome = probes_.empty() ? follow({{0, true}, false}, k) : Outcome::kLimit;
	for (const Probe &probe : probes_) {
		outcome = follow(probe, k);
		if (outcome != Outcome::kLimit && !(outcome == Outcome::kEnough && needs_each_probe_))
			break;
	}
	const auto address = [](const candidates::Candidate &found) { return address_of(row_of(found.tid)); };
	std::ranges::sort(measured_, {}, address);
	measured_.resize(std::ranges::unique(measured_, {}, address).begin() - measured_.begin());
	return outcome == Outcome::kOverBudget ? candidates::Stop::kOverBudget : candidates::Stop::kComplete;
}

ExampleSearch::Outcome ExampleSearch::follow(Probe probe, uint64 k)
{
	constexpr double kRowsPerEffort = 2;
	const bool scores_all = probe.vector.isnull && !query_.isnull;
	const double limit = scores_all ? HUGE_VAL : std::max(kRowsPerEffort * search_effort(index_), 1.0) * k;
	MemoryContextReset(work_context_);
	MemoryContext caller = MemoryContextSwitchTo(work_context_);
	ShortlistOptions options = options_;
	options.wanted = k + taken_.size();
	options.seeks_farthest = probe.repels;
	DenseSearch *search = candidates::create<DenseSearch>(index_, traits_, probe.vector, options, *table_, *stats_);
	ArenaVector<candidates::Candidate> batch;
	batch.init(search->arena, 0);
	candidates::Stop stop = candidates::Stop::kNone;
	uint64 good = 0;
	for (double scored = 0; stop == candidates::Stop::kNone && good < k && scored < limit; batch.clear()) {
		stop = search->next_batch({}, batch).stop;
		for (const candidates::Candidate &found : batch) {
			if (!may_pass(row_of(found.tid)))
				continue;
			const candidates::Distance distance = add_measured(row_of(found.tid), &operator_, query_);
			scored++;
			good +=
				!scores_all && (distance.rank != candidates::DistanceRank::kNumber || distance.value <= good_distance_);
		}
	}
	MemoryContextSwitchTo(caller);
	if (stop != candidates::Stop::kNone)
		return stop == candidates::Stop::kOverBudget ? Outcome::kOverBudget : Outcome::kAllRows;
	return good < k ? Outcome::kLimit : Outcome::kEnough;
}

} /* namespace vecext::inverted */
