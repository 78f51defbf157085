/*
 * dense_search.cpp: see dense_search.h.
 */
#include <algorithm>
#include <cmath>

#include "inverted/search/dense_search.h"

#include "inverted/pages/options.h"
#include "inverted/pages/segment_reader.h"
#include "inverted/search/retry.h"
#include "pages/merge_job.h"
#include "types/dense_distances.h"

namespace vecext::inverted {

static_assert(kMaxSegments <= ivf::kMostSearchedSegments);

namespace {

/* If a filter rejects the query's own topic, the nearest rows that pass are spread over more lists than a scan expects. */
constexpr double kEffortUnderFilter = 1.5;

template <class Element> Datum negative_l2_distance(PG_FUNCTION_ARGS)
{
	return Float8GetDatum(-DatumGetFloat8(types::dense_l2_distance<Element>(fcinfo)));
}

template <class Element> PGFunction dense_operator(Metric metric, bool is_negated)
{
	if (metric == Metric::kL2)
		return is_negated ? negative_l2_distance<Element> : types::dense_l2_distance<Element>;
	return metric == Metric::kCosine ? types::dense_cosine_distance<Element>
									 : types::dense_negative_inner_product<Element>;
}

PGFunction dense_operator(ValueKind kind, Metric metric, bool is_negated)
{
	return kind == ValueKind::kHalfDense ? dense_operator<uint16_t>(metric, is_negated)
										 : dense_operator<float>(metric, is_negated);
}

/* The last rows of a new model may be too few for a flush, and the centre would keep its part of the former one. An
 * explicit limit decides by itself. */
void ask_for_survey(Relation index, const MetaPage &meta, uint64 appended)
{
	if (meta.has_centre() && is_survey_due(meta, appended) && !option_pending_limit(index))
		pages::remind_of_merge(index);
}

} /* namespace */

/* One scan of one copy of the metapage. Its memory is that of the search's work. */
class DenseSearch::Pass final : ivf::RowTest {
public:
	Pass(DenseSearch &owner, const MetaPage &meta, Coders coders, uint64 k, float measured_limit)
		: owner_(&owner), meta_(&meta), reader_(owner.index_, meta), nearest_(owner.work_context_, k)
	{
		const Arena work = pg::context_arena(owner.work_context_);
		pending_places_.init(work, 0);
		reader_.expect_reads();
		/* With other dimensions, the first row that is measured raises the error. */
		if (!owner.values_.empty() && std::cmp_equal(meta.dimensions, owner.values_.size()))
			prepare_queries(work, coders);
		const ivf::SearchOptions options = {
			.query = query_,
			.gives_all = owner.measures_all_,
			.wanted = k,
			.effort = owner.effort_,
			.care = owner.care_,
			.tests_are_dear = owner.options_.tests_are_dear,
			.measured_limit = measured_limit,
			.max_distance = graph_distance(owner.options_.max_distance),
			.nulls_first = owner.options_.order.nulls_first,
			.nan_first = owner.options_.order.nan_first,
			.include_killed = owner.include_killed_,
		};
		search_ = ivf::Search::create(work, options, *this, counters_);
	}

	/* Both return false after a failure, or if the budget is spent. */
	bool scan()
	{
		owner_->effort.is_ending = false;
		if (!add_pending_rows())
			return false;
		for (const Segment &segment : meta_->segments.all()) {
			owner_->has_zero_rows_ |= segment.empties > 0;
			if (!search_->add_segment(reader_, segment, meta_->has_former_codes(segment) ? former_query_ : query_))
				return false;
		}
		while (search_->scan_lists())
			if (is_spent())
				return false;
		return search_->status().is_ok();
	}

	bool measure()
	{
		constexpr uint32 kMostAhead = candidates::Table::kMostValuesAhead;
		ivf::FoundRow rows[kMostAhead];
		owner_->effort.is_ending = true;
		for (uint32 count = 1; count > 0;) {
			const uint32 most = nearest_.is_known() || !reader_.waits_for_disk()
									? 1
									: std::min<uint64>(owner_->options_.wanted, kMostAhead);
			for (count = 0; count < most && search_->next(limit(), rows[count]);)
				count++;
			read_ahead({rows, count});
			for (const ivf::FoundRow &found : std::span(rows, count))
				if (found.has_passed || (may_pass(found.row) && passes(found.row, found.place))) {
					const candidates::Distance distance =
						owner_->add_measured(found.row, &owner_->distance_, owner_->query_);
					nearest_.add(distance);
					search_->tell_distance(found, distance.value);
				}
			if (is_spent())
				return false;
		}
		return search_->status().is_ok();
	}

	float limit() const { return graph_distance(nearest_.value().value); }

	bool is_settled() const { return search_->is_settled(limit()); }
	/* NULL and NaN may sort after all rows that were measured. */
	bool measure_last_rows()
	{
		return nearest_.value().rank <= candidates::DistanceRank::kNumber ||
			   std::isfinite(owner_->options_.max_distance) || (search_->add_last_rows() && measure());
	}
	const Status &status() const { return pending_status_.is_ok() ? search_->status() : pending_status_; }

private:
	void prepare_queries(Arena work, Coders coders)
	{
		query_ = candidates::create<ivf::Query>(work, owner_->metric_, owner_->values_, coders.current,
												owner_->options_.seeks_farthest);
		former_query_ =
			coders.former != nullptr ? candidates::create<ivf::Query>(work, *query_, *coders.former) : query_;
	}

	float graph_distance(double distance) const
	{
		if (query_ == nullptr)
			return HUGE_VALF;
		return query_->graph_distance(owner_->options_.by_cosine ? (distance - 1) * owner_->query_length_ : distance);
	}

	bool may_pass(postings::Row row) override { return owner_->may_pass(row); }

	bool passes(postings::Row row, const ivf::RowPlace &place) override
	{
		CHECK_FOR_INTERRUPTS();
		const bool has_passed = place.segment != 0 ? owner_->passes(row, place.segment, place.map_block, place.slot)
												   : owner_->passes(row, pending_places_[place.slot]);
		owner_->effort.found += has_passed ? 1 : 0;
		return has_passed;
	}

	bool add_pending_rows()
	{
		PendingReader reader(owner_->index_, *meta_);
		for (PendingRow row = {}; reader.next(&row); owner_->stats_->pending_rows++) {
			if (!owner_->is_listed(row.entry))
				continue;
			ivf::RowKind kind = row.entry.is_null() ? ivf::RowKind::kNull : row.dense.kind;
			ivf::Estimate estimate = {};
			if (kind == ivf::RowKind::kCoded && query_ != nullptr) {
				const ivf::Query *of_centre = row.dense.centre == meta_->centre.number ? query_ : former_query_;
				if (!row.dense.values.empty())
					estimate = query_->of_values(row.dense.values.data());
				else if (!row.dense.code.empty() && of_centre->coder() != nullptr)
					estimate = of_centre->of_code(row.dense.code.data());
				else
					kind = ivf::RowKind::kExtreme; /* it came after the centre, which our metapage lacks */
			}
			owner_->has_zero_rows_ |= kind == ivf::RowKind::kZero;
			search_->add_pending(row.entry.row(), pending_places_.size(), kind, estimate);
			pending_places_.push_back(row.place);
		}
		pending_status_ = reader.status();
		if (pending_status_.is_ok())
			ask_for_survey(owner_->index_, *meta_, reader.rows_appended());
		return pending_status_.is_ok();
	}

	void read_ahead(std::span<const ivf::FoundRow> rows) const
	{
		if (rows.size() < 2)
			return;
		ItemPointerData tids[candidates::Table::kMostValuesAhead];
		std::ranges::transform(rows, tids, [](const ivf::FoundRow &found) { return tid_of(found.row); });
		owner_->table_->prefetch_values({tids, rows.size()});
	}

	/* It also moves our counts to those of the plan. */
	bool is_spent()
	{
		candidates::SearchStats &stats = *owner_->stats_;
		stats.lists += counters_.lists;
		stats.codes += counters_.coarse_codes;
		stats.fine_codes += counters_.fine_codes;
		counters_ = {};
		return owner_->is_spent();
	}

	DenseSearch *owner_;
	const MetaPage *meta_;
	SegmentReader reader_;
	KthNearest nearest_;
	const ivf::Query *query_ = nullptr, *former_query_ = nullptr; /* by the centre of the codes */
	ivf::SearchCounters counters_ = {};
	ivf::Search *search_;
	ArenaVector<PendingPlace> pending_places_;
	Status pending_status_;
};

DenseSearch::DenseSearch(Relation index, OpclassTraits traits, NullableDatum query, const ShortlistOptions &options,
						 candidates::Table &table, candidates::SearchStats &stats)
	: ShortlistSearch(index, options, table, stats), metric_(dense_metric(traits.similarity)), query_(query),
	  effort_(search_effort(index) * (options.is_filtered ? kEffortUnderFilter : 1)),
	  care_(options.many_fail ? ivf::Care::kRows : ivf::Care::kNone)
{
	distance_.fn_addr =
		dense_operator(traits.kind, options.by_cosine ? Metric::kCosine : metric_, options.seeks_farthest);
	distance_.fn_mcxt = CurrentMemoryContext;
	if (query.isnull)
		return;
	query_.value = PointerGetDatum(PG_DETOAST_DATUM_COPY(query.value));
	const DenseContent content = dense_content(traits, query_.value);
	const bool all_tie =
		metric_ != Metric::kL2 && std::ranges::all_of(content.values, [](float value) { return value == 0; });
	measures_all_ = !all_tie && (content.kind == ivf::RowKind::kExtreme || std::isinf(effort_));
	if (!all_tie && !measures_all_)
		values_ = content.values;
	query_length_ = std::sqrt(kernels().norm_squared_f32(values_.data(), values_.size()));
}

candidates::Stop DenseSearch::find_nearest(uint64 k)
{
	MetaPage meta = read_meta(index_);
	bool is_done = false;
	const auto search = [&] {
		for (float measured_limit = HUGE_VALF;; care_ = ivf::Care::kCodes) {
			measured_.clear();
			MemoryContextReset(work_context_);
			MemoryContext caller = MemoryContextSwitchTo(work_context_);
			const Coders coders = read_coders(index_, meta);
			Pass pass(*this, meta, coders, k, measured_limit);
			const bool is_measured = pass.scan() && pass.measure();
			is_done = is_measured && pass.is_settled() && pass.measure_last_rows();
			MemoryContextSwitchTo(caller);
			if (!is_measured || pass.is_settled())
				return pass.status();
			measured_limit = pass.limit();
		}
	};
	retry_after_merges(index_, meta, search(), search);
	return is_done ? candidates::Stop::kComplete : candidates::Stop::kOverBudget;
}

} /* namespace vecext::inverted */
