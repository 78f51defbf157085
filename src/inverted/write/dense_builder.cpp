/*
 * dense_builder.cpp: see dense_builder.h.
 */
#include <algorithm>
#include <bit>
#include <new>

#include "inverted/write/dense_builder.h"

#include "inverted/write/table_rows.h"
#include "pg/core_threads.h"

extern "C" {
#include "utils/timestamp.h"
}

namespace vecext::inverted {

namespace {

/* Lets the writer look after interrupts and flushes while the core clusters rows. An error must not jump over that
 * work, so it is kept until the work has ended. */
struct ProgressWatch {
	postings::PageWriter *writer;
	ErrorData *error = nullptr;
	TimestampTz next_look = 0;

	static bool is_due(void *context)
	{
		return InterruptPending || GetCurrentTimestamp() >= static_cast<ProgressWatch *>(context)->next_look;
	}

	static bool look(void *context)
	{
		constexpr int kMillisecondsPerLook = 20, kPagesPerLook = 64;
		auto &watch = *static_cast<ProgressWatch *>(context);
		watch.error = pg::catch_error([&] {
			for (int page = 0; page < kPagesPerLook; page++)
				watch.writer->report_progress();
		});
		watch.next_look = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), kMillisecondsPerLook);
		return watch.error != nullptr;
	}
};

} /* namespace */

DenseBuilder::DenseBuilder(Relation index, const MetaPage &meta)
	: index_(index), meta_(meta), metric_(dense_metric(meta.similarity)),
	  rows_(ivf::Builder::create(pg::context_arena(CurrentMemoryContext), {&scratch_, &scratch_})),
	  coder_(read_coders(index, meta_).current)
{
	former_rows_.init(pg::context_arena(CurrentMemoryContext), 0);
	waiting_rows_.init(pg::context_arena(CurrentMemoryContext), 0);
	waiting_values_.init(pg::context_arena(CurrentMemoryContext), 0);
}

void DenseBuilder::add(postings::Row row, const ValueContent &value, bool is_null)
{
	const DenseContent &dense = value.dense;
	if (is_null || dense.kind != ivf::RowKind::kCoded)
		rows_->add_uncoded(row, is_null ? ivf::RowKind::kNull : dense.kind);
	else if (dense.code.empty() && !dense.values.empty())
		add_values(row, dense.values);
	else if (!dense.code.empty() && dense.centre != meta_.centre.number)
		add_former_row(row, scratch_);
	else if (coder_ != nullptr && dense.code.size() == coder_->code_bytes() && coder_->is_valid_code(dense.code.data()))
		rows_->add_code(row, *coder_, dense.code.data());
	else
		raise_if_damaged(index_, Status::error(ErrorKind::kCorruption, "a pending row is no valid vector"));
}

void DenseBuilder::add_values(postings::Row row, std::span<const float> values)
{
	constexpr uint32 kMostRows = 4096, kMostValues = 1 << 21;
	if (coder_ != nullptr) {
		if (code_ == nullptr)
			code_ = static_cast<uint8 *>(palloc(coder_->code_bytes()));
		coder_->encode(values.data(), code_);
		rows_->add_code(row, *coder_, code_);
		return;
	}
	dimensions_ = values.size();
	const uint32 before = waiting_values_.size();
	waiting_values_.reserve(std::bit_ceil(before + dimensions_));
	waiting_values_.resize(before + dimensions_);
	std::ranges::copy(values, waiting_values_.begin() + before);
	waiting_rows_.push_back(row);
	if (waiting_rows_.size() == kMostRows || waiting_values_.size() + dimensions_ > kMostValues)
		code_waiting_rows();
}

void DenseBuilder::learn_centre(std::span<const float> rows, uint32 dimensions)
{
	Assert(coder_ == nullptr);
	const Size bytes = ivf::centre_bytes(dimensions);
	new_centre_ = {static_cast<uint8 *>(palloc(bytes)), bytes};
	pg::raise_if_error(ivf::learn_centre(metric_, dimensions, rows, new_centre_.data()));
	auto *coder = new (palloc(sizeof(ivf::Coder))) ivf::Coder;
	pg::raise_if_error(coder->init(pg::context_arena(CurrentMemoryContext), metric_, dimensions, new_centre_.data()));
	coder_ = coder;
}

void DenseBuilder::code_waiting_rows()
{
	learn_centre(waiting_values_, dimensions_);
	for (uint32 i = 0; i < waiting_rows_.size(); i++)
		add_values(waiting_rows_[i], waiting_values(i));
	waiting_rows_.clear();
	pfree(waiting_values_.begin());
}

void DenseBuilder::add_segment(SegmentReader &reader, const Segment &segment, postings::PageWriter &writer)
{
	const auto add_page = [&](const RowMapPage &page) {
		for (uint32 slot = 0; slot < page.count; slot++)
			if (const postings::RowEntry entry = postings::read_row(page.content, slot); !entry.is_removed())
				add_former_row(entry.row(), writer);
	};
	raise_if_damaged(index_, meta_.has_former_codes(segment) ? visit_row_map(reader, segment, add_page)
															 : rows_->add_segment(reader, segment, coder_));
}

void DenseBuilder::add_former_row(postings::Row row, postings::PageWriter &progress)
{
	constexpr Size kMemoryPerRow = 64, kMostRows = 1 << 24;
	former_rows_.push_back(row);
	if (former_rows_.size() >= std::min(memory_ / kMemoryPerRow, kMostRows))
		read_former_rows(progress);
}

/* Lists have their rows in no order, so a batch is sorted first. A row that is gone from the table needs no entry. */
void DenseBuilder::read_former_rows(postings::PageWriter &progress)
{
	constexpr uint32 kRowsPerProgress = 16;
	if (former_rows_.empty())
		return;
	std::ranges::sort(former_rows_, {}, address_of);
	TableRows table(index_);
	for (uint32 i = 0; i < former_rows_.size(); i++) {
		if (IndexedValue value = {};
			table.read(former_rows_[i], &value) && dimensions_with(meta_.dimensions, value) == meta_.dimensions)
			add(former_rows_[i], value, value.is_null());
		if (i % kRowsPerProgress == 0)
			progress.report_progress();
	}
	table.close();
	former_rows_.clear();
}

Segment DenseBuilder::write(postings::PageWriter &writer, uint64 number)
{
	/* A row is far less work than in a graph, for which the number of threads is chosen. */
	constexpr uint64 kRowsPerNode = 16;
	read_former_rows(writer);
	if (!waiting_rows_.empty())
		code_waiting_rows();
	if (!new_centre_.empty())
		written_centre_ = write_centre(writer, number, new_centre_);
	ProgressWatch watch = {&writer};
	const ivf::BuildOptions options = {
		.lists_per_row = option_lists_per_row(index_),
		.memory_limit = memory_ / 4 * 3,
		.threads = coder_ != nullptr ? pg::threads_for_rows(documents() / kRowsPerNode, coder_->dimensions()) : 1,
		.interrupts = {ProgressWatch::is_due, ProgressWatch::look, &watch},
	};
	const Result<Segment> segment = rows_->write(writer, number, options);
	if (watch.error != nullptr)
		ReThrowError(watch.error);
	scratch_.close();
	return pg::value_or_raise(segment);
}

void DenseBuilder::publish_centre(MetaPage &meta) const
{
	if (!new_centre_.empty())
		meta.centre = written_centre_;
}

} /* namespace vecext::inverted */
