/*
 * candidates.cpp: see candidates.h.
 */
#include <algorithm>
#include <new>
#include <utility>

#include "inverted/search/candidates.h"

extern "C" {
#include "access/xact.h"
}

#include "inverted/pages/hints.h"
#include "inverted/search/retry.h"
#include "pg/arena.h"
#include "pg/snapshot_age.h"

namespace vecext::inverted {

namespace {

static_assert(std::is_trivially_destructible_v<CandidateStream>);

constexpr auto kHasGreaterBound = [](const Candidate &a, const Candidate &b) { return b.bound < a.bound; };

candidates::Distance bound_in_order(bool is_null, bool has_bounds, double bound)
{
	return is_null ? candidates::kLastDistance
				   : candidates::NullOrder{}.of(has_bounds ? bound : -candidates::kInfinity);
}

HTAB *create_address_set(MemoryContext context)
{
	HASHCTL control = {};
	control.keysize = control.entrysize = sizeof(uint64);
	control.hcxt = context;
	return hash_create("rows taken", 64, &control, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
}

} /* namespace */

void kill_candidate(Relation index, const Candidate &candidate)
{
	if (TransactionStartedDuringRecovery())
		return;
	if (candidate.is_pending)
		kill_pending_row(index, {candidate.number, candidate.block, candidate.position});
	else
		kill_segment_row(index, candidate.number, candidate.block, candidate.position);
}

CandidateStream *CandidateStream::open(Relation index, Snapshot snapshot, NullableDatum query, const Datum *operand,
									   candidates::SearchStats &stats, bool hides_rows)
{
	check_search_snapshot(snapshot);
	auto *stream = new (palloc(sizeof(CandidateStream))) CandidateStream(index, snapshot, query, stats);
	if (operand != nullptr)
		stream->restrict_to(*operand, hides_rows);
	retry_after_merges(index, stream->meta_, stream->open_segments(), [stream] { return stream->open_segments(); });
	return stream;
}

/* The snapshot sees no row that comes later, so has_bounds_ outlasts restarts. */
CandidateStream::CandidateStream(Relation index, Snapshot snapshot, NullableDatum query, candidates::SearchStats &stats)
	: index_(index), snapshot_(snapshot), stats_(stats), query_(index, query), meta_(read_meta(index)),
	  has_bounds_(query_.has_bounds(meta_))
{
	context_ = AllocSetContextCreate(CurrentMemoryContext, "inverted search", ALLOCSET_DEFAULT_SIZES);
	taken_.init(pg::context_arena(CurrentMemoryContext), 64);
}

void CandidateStream::restrict_to(Datum operand, bool hides_rows)
{
	if (has_bounds_ && !query_.is_null())
		operand_ = query_.relate(operand);
	const bm25::TextQuery *parsed = query_.text_query_if(operand);
	if (operand_ != OverlapOperand::kAllTerms && (!hides_rows || option_sharing(index_) != Sharing::kOff))
		condition_ = parsed != nullptr ? overlap_condition(index_, *parsed) : overlap_condition(index_, operand);
	if (condition_ != nullptr && query_.repeats_rows()) {
		matches_ = new (palloc(sizeof(MatchingRows))) MatchingRows;
		matches_->collect(index_, std::exchange(condition_, nullptr));
	}
}

Status CandidateStream::open_segments()
{
	MemoryContextReset(context_);
	const Arena arena = pg::context_arena(context_);
	auto *reader = new (arena.allocate<SegmentReader>(1)) SegmentReader(index_, meta_);
	pending_.init(arena, 0);
	search_ = query_.open_search(arena, *reader, meta_.segments.all());
	if (condition_ != nullptr)
		search_->restrict_to(*condition_);
	return search_->status();
}

void CandidateStream::start(const postings::SearchOptions &options)
{
	options_ = options;
	options_.only_common = operand_ != OverlapOperand::kOther;
	options_.include_killed = TransactionStartedDuringRecovery();
	options_.memory_limit = std::max(options.memory_limit, Size{1024} * work_mem);
	taken_.clear();
	taken_before_ = 0;
	if (query_.repeats_rows()) {
		hash_destroy(std::exchange(taken_set_, nullptr));
		taken_set_ = create_address_set(GetMemoryChunkContext(this));
	}
	recover(start_sources());
}

Status CandidateStream::start_sources()
{
	postings::SearchOptions options = options_;
	if (taken_before_ > 0 || matches_ != nullptr) {
		/* Batches keep growing, or a cursor beside merges would take quadratic time. */
		options.wanted = std::max<uint64>(options.wanted, taken_before_);
		options.accept = [](void *self, postings::Row row) {
			return static_cast<CandidateStream *>(self)->accepts(row);
		};
		options.context = this;
	}
	search_->start(options);
	state_ = Document::kUnread;
	return score_pending();
}

bool CandidateStream::accepts(postings::Row row) const
{
	return (options_.accept == nullptr || options_.accept(options_.context, row)) &&
		   (matches_ == nullptr || matches_->judge(row) != postings::Verdict::kNo) &&
		   !std::binary_search(taken_.begin(), taken_.begin() + taken_before_, address_of(row));
}

Status CandidateStream::score_pending()
{
	pending_.clear();
	pending_null_ = pending_nan_ = false;
	MemoryContext caller = MemoryContextSwitchTo(context_);
	PendingReader reader(index_, meta_);
	for (PendingRow row = {}; reader.next(&row); stats_.pending_rows++) {
		CHECK_FOR_INTERRUPTS();
		if ((options_.include_killed ? !row.entry.is_removed() : row.entry.is_live()) && accepts(row.entry.row()))
			add_pending(row);
	}
	MemoryContextSwitchTo(caller);
	std::make_heap(pending_.begin(), pending_.end(), kHasGreaterBound);
	return reader.status();
}

void CandidateStream::add_pending(const PendingRow &row)
{
	const bool is_null = row.entry.is_null() || query_.is_null();
	const Comparison comparison = is_null ? Comparison{} : query_.estimate(row.vector);
	if (options_.only_common && !comparison.overlaps)
		return;
	const auto verdict =
		condition_ != nullptr ? postings::judge(*condition_, row.vector, row.words) : postings::Verdict::kMaybe;
	if (verdict == postings::Verdict::kNo)
		return;
	pending_null_ |= is_null;
	pending_nan_ |= std::isnan(comparison.distance);
	const bool is_exact = is_null || (has_bounds_ && query_.is_estimate_exact());
	const candidates::Distance bound = bound_in_order(is_null, has_bounds_, comparison.distance);
	if (options_.max_distance >= bound.value)
		pending_.push_back({bound, row.entry.row(), is_exact, true, row.place.number, row.place.block, row.place.offset,
							verdict == postings::Verdict::kYes});
}

const Status &CandidateStream::read_document()
{
	postings::Candidate found = {};
	const postings::SearchCounters before = search_->counters();
	const bool has_next = search_->next(&found);
	const postings::SearchCounters after = search_->counters();
	stats_.postings += (after.passes - before.passes) * search_->postings();
	stats_.codes += after.texts_scored - before.texts_scored;
	if (!has_next) {
		state_ = Document::kEnd;
		return search_->status();
	}
	const bool is_null = found.overlap == postings::Overlap::kNull || query_.is_null();
	const bool is_nan = has_bounds_ && query_.is_empty() && meta_.similarity == postings::Similarity::kCosine;
	if (is_nan)
		found.bound = std::numeric_limits<double>::quiet_NaN();
	const candidates::Distance bound = bound_in_order(is_null, has_bounds_, found.bound);
	const bool is_match = operand_ == OverlapOperand::kAllTerms ? found.is_exact : found.is_match;
	document_ = {bound,          found.row,     is_null || is_nan || (has_bounds_ && found.is_exact),
				 false,          found.segment, found.map_block,
				 found.map_slot, is_match};
	state_ = Document::kReady;
	return search_->status();
}

void CandidateStream::recover(const Status &status)
{
	if (likely(status.is_ok()))
		return;
	std::sort(taken_.begin(), taken_.end());
	taken_before_ = taken_.size();
	retry_after_merges(index_, meta_, status, [this] {
		Status step = open_segments();
		if (step.is_ok())
			step = start_sources();
		return step.is_ok() ? read_document() : step;
	});
}

bool CandidateStream::pending_is_next() const
{
	return !pending_.empty() && (state_ == Document::kEnd || !(document_.bound < pending_[0].bound));
}

const Candidate *CandidateStream::peek()
{
	for (;; take_entry()) {
		CHECK_FOR_INTERRUPTS();
		const Candidate *next = peek_entry();
		if (next == nullptr || taken_set_ == nullptr)
			return next;
		const uint64 address = address_of(next->row);
		if (hash_search(taken_set_, &address, HASH_FIND, nullptr) == nullptr)
			return next;
	}
}

const Candidate *CandidateStream::peek_entry()
{
	if (state_ == Document::kUnread)
		recover(read_document());
	pg::check_snapshot_age(index_, kMetaBlock, snapshot_);
	if (pending_is_next())
		return pending_.begin();
	return state_ == Document::kReady ? &document_ : nullptr;
}

Candidate CandidateStream::take()
{
	Candidate candidate = take_entry();
	if (matches_ != nullptr)
		candidate.is_match = matches_->judge(candidate.row) == postings::Verdict::kYes;
	taken_.push_back(address_of(candidate.row));
	if (taken_set_ != nullptr)
		hash_search(taken_set_, &taken_.back(), HASH_ENTER, nullptr);
	return candidate;
}

Candidate CandidateStream::take_entry()
{
	Assert(state_ != Document::kUnread);
	Candidate candidate = document_;
	if (pending_is_next()) {
		std::pop_heap(pending_.begin(), pending_.end(), kHasGreaterBound);
		candidate = pending_.back();
		pending_.pop_back();
	} else {
		state_ = Document::kUnread;
	}
	return candidate;
}

bool CandidateStream::may_have_null() const
{
	const auto has_nulls = [](const Segment &segment) { return segment.nulls > 0; };
	return pending_null_ || (!needs_elements() && std::ranges::any_of(meta_.segments.all(), has_nulls));
}

bool CandidateStream::may_have_nan() const
{
	const auto has_empties = [](const Segment &segment) { return segment.empties > 0; };
	const bool empties_count = meta_.similarity == postings::Similarity::kCosine && !needs_elements();
	return pending_nan_ || search_->may_be_nan() ||
		   (empties_count && std::ranges::any_of(meta_.segments.all(), has_empties));
}

double CandidateStream::measuring_cost() const
{
	constexpr double kVector = 700, kToken = 100;
	if (!is_text(meta_.kind()))
		return kVector;
	double tokens = 0, texts = 1;
	for (const Segment &segment : meta_.segments.all()) {
		tokens += static_cast<double>(segment.tokens);
		texts += segment.documents;
	}
	return kVector + kToken * tokens / texts;
}

Comparison CandidateStream::measure(Datum value) const
{
	stats_.distances++;
	return query_.measure(value);
}

} /* namespace vecext::inverted */
