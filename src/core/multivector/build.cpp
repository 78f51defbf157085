/*
 * build.cpp: see vecext/multivector/build.h.
 *
 * Builder and merge both offer their documents as a function that visits them in order. A first
 * visit samples rows for the codebook, and a second one writes the streams.
 */
#include "vecext/multivector/build.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <new>
#include <random>

#include "core/multivector/codebook.h"
#include "core/multivector/documents.h"

namespace vecext::multivector {
namespace {

using postings::RowEntry;

constexpr uint32_t kSampleRowsPerCentroid = 32, kLeastRowsPerCentroid = 8;

/* Upper bounds, since a merge drops rows. */
struct Totals {
	uint64_t points = 0, rows = 0;
	uint32_t dimensions = 0;
};

/* ColBERTv2 also takes a multiple of the root of the number of rows. */
uint32_t centroids_for(uint64_t rows)
{
	const auto count = static_cast<uint64_t>(8 * std::sqrt(static_cast<double>(rows)));
	return static_cast<uint32_t>(std::min<uint64_t>(count, kMostPlannedCentroids));
}

/* A uniform sample of rows, by Vitter's algorithm R. */
class RowSample {
public:
	RowSample(Arena arena, const Totals &totals, size_t memory_limit)
		: dimensions_(totals.dimensions), row_bytes_(coded_row_bytes(dimensions_))
	{
		/* The codebook takes up to 6 bytes for each element of a centroid, and 8 for each row of the sample. */
		const uint64_t affordable = memory_limit / (row_bytes_ + 6 * row_bytes_ / kLeastRowsPerCentroid + 8);
		const uint64_t useful = uint64_t{centroids_for(totals.rows)} * kSampleRowsPerCentroid;
		capacity_ = std::min({totals.rows, useful, std::max<uint64_t>(affordable, kLeastClusteredPoints)});
		bytes_ = arena.allocate<uint8_t>(capacity_ * row_bytes_);
	}

	void add(const CodedRows &codes)
	{
		points_ += codes.rows > 0 ? 1 : 0;
		for (uint32_t row = 0; row < codes.rows; row++, seen_++) {
			const uint64_t place = seen_ < capacity_ ? seen_ : random_() % (seen_ + 1);
			if (place < capacity_)
				memcpy(bytes_ + place * row_bytes_, codes.row(row), row_bytes_);
		}
	}

	/* Null if there are too few points. It ends the use of the sample. */
	Codebook *learn(Arena arena, postings::PageWriter &pages)
	{
		const CodedRows sample = {bytes_, static_cast<uint32_t>(std::min(seen_, capacity_)), dimensions_};
		const uint32_t centroids = std::min(centroids_for(seen_), sample.rows / kLeastRowsPerCentroid);
		Codebook *codebook = nullptr;
		if (points_ >= kLeastClusteredPoints && centroids > 0)
			codebook = new (arena.allocate<Codebook>(1)) Codebook(arena, sample, centroids, pages);
		arena.release(bytes_);
		return codebook;
	}

private:
	uint32_t dimensions_;
	size_t row_bytes_;
	uint64_t capacity_, seen_ = 0, points_ = 0;
	uint8_t *bytes_;
	std::mt19937_64 random_{1}; /* equal rows must give equal segments */
};

class DocumentWriter {
public:
	DocumentWriter(Arena arena, const SegmentTarget &target, Codebook *codebook)
		: arena_(arena), pages_(&target.pages), codebook_(codebook),
		  segment_(&postings::SegmentWriter::create(arena, target.pages, target.number)),
		  extents_(arena, *segment_, PageKind::kExtents), sets_(arena, *segment_, PageKind::kSets),
		  codes_(arena, *segment_, PageKind::kCodes)
	{
		set_.init(arena, 0);
	}

	void add(RowEntry entry, const CodedRows &codes)
	{
		segment_->add_row(entry);
		extents_.append(&next_, sizeof next_);
		codes_.append(codes.bytes, codes.size());
		next_.row += codes.rows;
		if (codebook_ != nullptr)
			add_set(codes);
	}

	Segment finish(uint32_t dimensions)
	{
		const Block header = segment_->documents() > 0 ? write_header() : postings::kNoBlock;
		Segment segment = segment_->finish(static_cast<uint16_t>(dimensions));
		segment.dictionary = header;
		segment.postings = next_.row;
		segment.terms = codebook_ != nullptr ? codebook_->size() : 0;
		segment.centroid_cosine = codebook_ != nullptr ? cosines_ / static_cast<double>(next_.row) : 0;
		return segment;
	}

private:
	void add_set(const CodedRows &codes)
	{
		constexpr uint32_t kRowsBetweenChecks = 256;
		set_.clear();
		for (uint32_t row = 0; row < codes.rows; row++) {
			if (row % kRowsBetweenChecks == 0)
				pages_->check_interrupts();
			const Assignment nearest = codebook_->assign(codes.row(row));
			set_.push_back(nearest.centroid);
			cosines_ += nearest.cosine;
		}
		std::sort(set_.begin(), set_.end());
		const auto size = static_cast<size_t>(std::unique(set_.begin(), set_.end()) - set_.begin());
		sets_.append(set_.begin(), size * sizeof(uint16_t));
		next_.member += size;
	}

	Block write_header()
	{
		const Codebook::Stored stored = codebook_ != nullptr ? codebook_->store(arena_) : Codebook::Stored{};
		StreamWriter centroids(arena_, *segment_, PageKind::kCentroids);
		centroids.append(stored.centroids.bytes, stored.centroids.size());
		extents_.append(&next_, sizeof next_);
		const SegmentHeader header = {extents_.finish(),  sets_.finish(), codes_.finish(),
									  centroids.finish(), stored.radius,  0};
		return segment_->add_page(PageKind::kHeader, &header, sizeof header);
	}

	Arena arena_;
	postings::PageWriter *pages_;
	Codebook *codebook_;
	postings::SegmentWriter *segment_;
	StreamWriter extents_, sets_, codes_;
	Extent next_ = {};
	ArenaVector<uint16_t> set_;
	double cosines_ = 0;
};

/* visit(use) calls use(entry, codes) for each document. Both return false after a failure. */
template <class Visit>
bool write_documents(Arena arena, const Totals &totals, const SegmentTarget &target, const Visit &visit,
					 Segment &written)
{
	Codebook *codebook = nullptr;
	if (target.memory_limit > 0 && totals.points >= kLeastClusteredPoints) {
		RowSample sample(arena, totals, target.memory_limit);
		const auto add_to_sample = [&](RowEntry, const CodedRows &codes) {
			sample.add(codes);
			target.pages.report_progress();
		};
		if (!visit(add_to_sample))
			return false;
		codebook = sample.learn(arena, target.pages);
	}
	DocumentWriter writer(arena, target, codebook);
	if (!visit([&](RowEntry entry, const CodedRows &codes) { writer.add(entry, codes); }))
		return false;
	written = writer.finish(totals.dimensions);
	return true;
}

/* Damaged codes must not reach the codebook. */
template <class Use>
bool visit_kept_documents(Arena arena, postings::Source &source, uint32_t dimensions, const Use &use)
{
	SegmentHeader header = {};
	if (source.segment().documents == 0)
		return true;
	if (!read_header(source, header))
		return false;
	DocumentReader documents(arena, source, header);
	const bool ok = for_each_copied_row(source, [&](uint32_t document, RowEntry entry) {
		CodedRows codes = {};
		if (entry.is_removed())
			return true;
		if (!documents.read_codes(document, codes))
			return false;
		if ((codes.rows > 0 && codes.dimensions != dimensions) || !are_valid_codes(codes))
			return source.corrupt("a document has malformed codes");
		use(entry, codes);
		return true;
	});
	documents.close();
	return ok;
}

} /* namespace */

Builder::Builder(Arena arena, size_t memory_limit) : arena_(arena), memory_limit_(memory_limit)
{
	documents_.init(arena, 0);
}

void Builder::add(Row row, const CodedRows &codes)
{
	CodedRows copy = codes;
	if (codes.rows > 0)
		copy.bytes = static_cast<uint8_t *>(memcpy(arena_.allocate<uint8_t>(codes.size()), codes.bytes, codes.size()));
	documents_.push_back({row, copy});
	/* An array that doubles needs three times its content while it is copied. */
	bytes_ += codes.size() + 3 * sizeof(Document);
}

Segment Builder::write(const SegmentTarget &target) const
{
	Totals totals;
	for (const Document &document : documents_) {
		totals.points += document.codes.rows > 0 ? 1 : 0;
		totals.rows += document.codes.rows;
		totals.dimensions = std::max(totals.dimensions, document.codes.dimensions);
	}
	const auto visit = [&](const auto &use) {
		for (const Document &document : documents_) {
			const auto bits =
				static_cast<uint16_t>(document.row.offset | (document.codes.rows == 0 ? RowEntry::kNull : 0));
			use(RowEntry{document.row.block, bits}, document.codes);
		}
		return true;
	};
	Segment written = {};
	write_documents(arena_, totals, target, visit, written);
	return written;
}

Result<Segment> merge_segments(Arena arena, std::span<const postings::MergeInput> inputs, const SegmentTarget &target)
{
	Totals totals;
	for (const postings::MergeInput &input : inputs) {
		totals.points += input.segment.documents;
		totals.rows += input.segment.postings;
		totals.dimensions = std::max<uint32_t>(totals.dimensions, input.segment.longest);
	}
	Status status = postings::check_merged_documents(totals.points);
	const auto visit = [&](const auto &use) {
		return std::ranges::all_of(inputs, [&](const postings::MergeInput &input) {
			postings::Source source(*input.reader, input.segment, status);
			return visit_kept_documents(arena, source, totals.dimensions, use);
		});
	};
	Segment written = {};
	if (!status.is_ok() || !write_documents(arena, totals, target, visit, written))
		return status;
	return written;
}

} /* namespace vecext::multivector */
