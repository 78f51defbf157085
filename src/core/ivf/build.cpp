/*
 * build.cpp: see vecext/ivf/build.h.
 *
 * All codes go to a spool, which is read three times: to draw a sample, to find the clusters of each row, and to
 * distribute the entries. A sample that does not fit into memory takes one more pass. A bucket is a range of lists
 * that fits into memory. So no array has a place for each row.
 */
#include "vecext/ivf/build.h"

#include <algorithm>
#include <new>
#include <numeric>
#include <random>

#include "core/ivf/clusters.h"
#include "core/ivf/list_writer.h"
#include "core/ivf/spool.h"
#include "vecext/postings/build.h"

namespace vecext::ivf {
namespace {

constexpr uint32_t kRowsForMean = 512;
constexpr size_t kLeastBuildMemory = size_t{8} << 20;
/* Reading so many rows takes about as long as writing a page. */
constexpr uint64_t kRowsPerProgress = 64;

template <class T, class... Arguments> T *create_in(Arena arena, Arguments &&...arguments)
{
	return new (arena.allocate<T>(1)) T(std::forward<Arguments>(arguments)...);
}

/* Writes the coded rows of a segment, with their lists. A record of `rows` is a RowEntry and a code. */
class CodedRowsWriter {
public:
	CodedRowsWriter(Arena arena, Scratch scratch, const Coder &coder, const Spool &rows, postings::PageWriter &pages,
					const BuildOptions &options)
		: arena_(arena), scratch_(scratch), coder_(&coder), rows_(&rows), pages_(&pages), options_(options),
		  record_bytes_(sizeof(EntryRecord) + coder.code_bytes()), memberships_(arena, scratch, sizeof(Membership))
	{
		options_.memory_limit = std::max(options.memory_limit, kLeastBuildMemory);
		list_ends_.init(arena, 0);
		buckets_.init(arena, 0);
	}

	uint32_t entries() const { return entries_; }

	Status write(postings::SegmentWriter &segment, ListWriter &lists, StreamWriter &codes)
	{
		Clusters clusters(arena_, *coder_, lists.segment_mean(), rows_->size(), options_);
		draw_sample(clusters, *rows_);
		Status status = clusters.learn();
		if (status.is_ok() && clusters.sample_of_regions() > 0)
			status = learn_regions(clusters);
		clusters.end_learning();
		if (status.is_ok())
			status = assign_rows(clusters);
		if (!status.is_ok())
			return status;
		plan_lists(clusters.count_by_direction(), clusters.first_of_outliers());
		distribute();
		write_buckets(segment, lists, codes);
		return status;
	}

private:
	/* They count first. Then they give the next place and document of the cluster. */
	struct Counters {
		uint32_t entries, homes;
	};
	struct Bucket {
		uint32_t first, end; /* places */
		Spool *records;
	};

	template <class Use> void for_each_row(const Spool &rows, const Use &use)
	{
		Spool::Cursor cursor(rows);
		for (uint64_t i = 0; const uint8_t *record = cursor.next(); i++) {
			if (i % kRowsPerProgress == 0)
				pages_->report_progress();
			use(record, record + RowEntry::kBytes);
		}
	}

	/* Knuth's algorithm S. It calls use(record, rows still missing). */
	template <class Use>
	void for_random_rows(const Spool &rows, uint32_t missing, std::mt19937_64 &random, const Use &use)
	{
		uint64_t left = rows.size();
		for_each_row(rows, [&](const uint8_t *record, const uint8_t *) {
			if (random() % left-- < missing)
				use(record, --missing);
		});
	}

	/* The places are shuffled, because rows may come in a pattern. */
	void draw_sample(Clusters &clusters, const Spool &rows)
	{
		const auto size = static_cast<uint32_t>(std::min<uint64_t>(clusters.sample_size(), rows.size()));
		if (size == 0)
			return;
		auto *places = arena_.allocate<uint32_t>(size);
		std::iota(places, places + size, 0);
		std::mt19937_64 random(rows.size());
		for_random_rows(rows, size, random, [&](const uint8_t *record, uint32_t missing) {
			uint32_t &place = places[random() % (missing + 1)];
			clusters.set_sample(place, record + RowEntry::kBytes);
			place = places[missing];
		});
		arena_.release(places);
	}

	/* Outliers get no region. */
	Status learn_regions(Clusters &clusters)
	{
		constexpr size_t kRowsAtOnce = 512;
		const size_t code_bytes = coder_->code_bytes();
		const std::span regions(arena_.allocate<Spool *>(clusters.count_by_direction()), clusters.count_by_direction());
		for (Spool *&region : regions)
			region = create_in<Spool>(arena_, arena_, scratch_, RowEntry::kBytes + code_bytes);
		auto *codes = arena_.allocate<uint8_t>(kRowsAtOnce * code_bytes);
		Membership found[kRowsAtOnce];
		size_t count = 0;
		Status status;
		std::mt19937_64 random(~rows_->size());
		for_random_rows(*rows_, clusters.sample_of_regions(), random, [&](const uint8_t *record, uint32_t missing) {
			memcpy(codes + count++ * code_bytes, record + RowEntry::kBytes, code_bytes);
			if (count < kRowsAtOnce && missing > 0)
				return;
			const std::span batch(found, std::exchange(count, 0));
			if (status.is_ok())
				status = clusters.assign(codes, batch);
			for (size_t i = 0; i < batch.size() && status.is_ok(); i++)
				if (batch[i].home < regions.size()) {
					uint8_t *to = regions[batch[i].home]->append();
					memcpy(std::fill_n(to, RowEntry::kBytes, 0), codes + i * code_bytes, code_bytes);
				}
		});
		arena_.release(codes);
		for (size_t i = 0; i < regions.size() && status.is_ok(); i++) {
			draw_sample(clusters, *regions[i]);
			status = clusters.learn_region(static_cast<uint32_t>(regions[i]->size()));
		}
		return status;
	}

	Status assign_rows(const Clusters &clusters)
	{
		const size_t code_bytes = coder_->code_bytes();
		const size_t capacity = std::min<uint64_t>(rows_->size(), options_.memory_limit / 2 / (code_bytes + 4));
		auto *codes = arena_.allocate<uint8_t>(capacity * code_bytes);
		auto *found = arena_.allocate<Membership>(capacity);
		clusters_ = {arena_.allocate<Counters>(clusters.count()), clusters.count()};
		std::ranges::fill(clusters_, Counters{});
		Spool::Cursor cursor(*rows_);
		while (memberships_.size() < rows_->size()) {
			const std::span batch(found, std::min<uint64_t>(capacity, rows_->size() - memberships_.size()));
			for (size_t i = 0; i < batch.size(); i++)
				memcpy(codes + i * code_bytes, cursor.next() + RowEntry::kBytes, code_bytes);
			if (const Status status = clusters.assign(codes, batch); !status.is_ok())
				return status;
			for (const Membership &row : batch) {
				memcpy(memberships_.append(), &row, sizeof row);
				clusters_[row.home].homes++;
				clusters_[row.home].entries++;
				if (row.second != Membership::kNone)
					clusters_[row.second].entries++;
			}
		}
		arena_.release(codes);
		arena_.release(found);
		return Status::ok();
	}

	/* Copies of a row share one cluster, however many they are. A large cluster is cut into several lists. */
	void plan_lists(uint32_t by_direction, uint32_t first_of_outliers)
	{
		constexpr uint64_t kLeastCut = 1024, kMeansPerCut = 16;
		const uint64_t capacity = options_.memory_limit / 4 * 3 / record_bytes_;
		const uint64_t longest = std::min(capacity, std::max(kLeastCut, kMeansPerCut * rows_->size() / by_direction));
		uint32_t documents = 0;
		for (Counters &cluster : clusters_) {
			const Counters count = std::exchange(cluster, {entries_, documents});
			const uint64_t parts = (count.entries + longest - 1) / longest;
			for (uint64_t part = 1; part <= parts; part++)
				list_ends_.push_back(entries_ + static_cast<uint32_t>(count.entries * part / parts));
			entries_ += count.entries;
			documents += count.homes;
		}
		first_far_ = clusters_[first_of_outliers].entries;
		first_near_ = clusters_[first_of_outliers + 1].entries;
		for (const uint32_t end : list_ends_) {
			if (buckets_.empty() || end - buckets_.back().first > capacity)
				buckets_.push_back({buckets_.empty() ? 0 : buckets_.back().end, end,
									create_in<Spool>(arena_, arena_, scratch_, record_bytes_)});
			buckets_.back().end = end;
		}
	}

	void distribute()
	{
		Spool::Cursor memberships(memberships_);
		for_each_row(*rows_, [&](const uint8_t *row, const uint8_t *code) {
			const auto clusters = read_as<Membership>(memberships.next());
			EntryRecord record = {0, clusters_[clusters.home].homes++, {}, true, 0};
			memcpy(record.row, row, sizeof record.row);
			for (const uint16_t cluster : {clusters.home, clusters.second}) {
				if (cluster == Membership::kNone)
					break;
				record.place = clusters_[cluster].entries++;
				uint8_t *to = std::ranges::upper_bound(buckets_, record.place, {}, &Bucket::end)->records->append();
				memcpy(to, &record, sizeof record);
				memcpy(to + sizeof record, code, coder_->code_bytes());
				record.is_home = false;
			}
		});
	}

	ListKind kind_at(uint32_t place) const
	{
		return place >= first_near_  ? ListKind::kNearRows
			   : place >= first_far_ ? ListKind::kFarRows
									 : ListKind::kByDirection;
	}

	/* The fine codes of a bucket come before its lists. So the pages that searches read most lie together. */
	void write_buckets(postings::SegmentWriter &segment, ListWriter &lists, StreamWriter &codes)
	{
		uint32_t largest = 0;
		for (const Bucket &bucket : buckets_)
			largest = std::max(largest, bucket.end - bucket.first);
		auto *records = arena_.allocate<uint8_t>(largest * record_bytes_);
		const uint32_t *list_end = list_ends_.begin();
		for (const Bucket &bucket : buckets_) {
			const auto record_at = [&](uint32_t place) { return records + (place - bucket.first) * record_bytes_; };
			Spool::Cursor cursor(*bucket.records);
			while (const uint8_t *record = cursor.next())
				memcpy(record_at(read_as<EntryRecord>(record).place), record, record_bytes_);
			for (uint32_t place = bucket.first; place < bucket.end; place++)
				if (const auto record = read_as<EntryRecord>(record_at(place)); record.is_home) {
					segment.add_row(postings::read_row(record.row, 0));
					codes.append(record_at(place) + sizeof record, coder_->code_bytes());
				}
			for (uint32_t first = bucket.first; first < bucket.end; first = *list_end++)
				lists.add_list(record_at(first), *list_end - first, kind_at(first));
		}
		arena_.release(records);
	}

	Arena arena_;
	Scratch scratch_;
	const Coder *coder_;
	const Spool *rows_;
	postings::PageWriter *pages_;
	BuildOptions options_;
	size_t record_bytes_;
	Spool memberships_;
	std::span<Counters> clusters_;
	uint32_t entries_ = 0;
	uint32_t first_far_ = 0, first_near_ = 0; /* places */
	ArenaVector<uint32_t> list_ends_;         /* places */
	ArenaVector<Bucket> buckets_;
};

class SpoolingBuilder final : public Builder {
public:
	SpoolingBuilder(Arena arena, Scratch scratch) : arena_(arena), scratch_(scratch) {}

	void add_code(Row row, const Coder &coder, const uint8_t *code) override
	{
		add({row.block, row.offset}, coder, code);
	}

	void add_uncoded(Row row, RowKind kind) override
	{
		const uint16_t flag = kind == RowKind::kNull ? RowEntry::kNull : kind == RowKind::kZero ? RowEntry::kEmpty : 0;
		append(kind, {row.block, static_cast<uint16_t>(row.offset | flag)}, 0);
	}

	Status add_segment(postings::PageReader &reader, const Segment &segment, const Coder *coder) override
	{
		Status status;
		OpenSegment input(reader, segment, status);
		if (segment.documents == 0 || !input.read_header(coder))
			return status;
		StreamReader codes(arena_, input.source, input.header.codes);
		postings::for_each_copied_row(input.source, [&](uint32_t document, RowEntry entry) {
			if (entry.is_removed())
				return true;
			if (document >= input.coded_documents()) {
				append(entry.is_null()    ? RowKind::kNull
					   : entry.is_empty() ? RowKind::kZero
										  : RowKind::kExtreme,
					   entry, 0);
				return true;
			}
			const uint8_t *code = codes.read_ahead(document * input.sizes.code, input.sizes.code);
			if (code == nullptr)
				return false;
			if (coder == nullptr || !coder->is_valid_code(code) || !entry.has_elements())
				return input.source.corrupt("a document has a malformed code");
			add(entry, *coder, code);
			return true;
		});
		codes.close();
		return status;
	}

	uint64_t documents() const override { return documents_; }

	Result<Segment> write(postings::PageWriter &pages, uint64_t number, const BuildOptions &options) override
	{
		/* The places of two entries for each document must fit into 32 bits. */
		if (const Status status = postings::check_merged_documents(documents_ + 1); !status.is_ok())
			return status;
		postings::SegmentWriter &writer = postings::SegmentWriter::create(arena_, pages, number);
		SegmentHeader header = {{0, postings::kNoBlock, PageKind::kCentroids, 0},
								{0, postings::kNoBlock, PageKind::kLists, 0},
								{0, postings::kNoBlock, PageKind::kCodes, 0}};
		uint32_t list_count = 0, entries = 0;
		if (coder_ != nullptr) {
			ListWriter lists(arena_, *coder_, writer, {mean_codes_, coder_->code_bytes(), mean_sample_.filled()});
			StreamWriter codes(arena_, writer, PageKind::kCodes);
			CodedRowsWriter rows(arena_, scratch_, *coder_, *spool_of(RowKind::kCoded), pages, options);
			if (const Status status = rows.write(writer, lists, codes); !status.is_ok())
				return status;
			lists.finish(header);
			header.codes = codes.finish();
			list_count = lists.lists();
			entries = rows.entries();
		}
		for (const RowKind kind : {RowKind::kExtreme, RowKind::kZero, RowKind::kNull})
			if (spool_of(kind) != nullptr)
				for (Spool::Cursor cursor(*spool_of(kind)); const uint8_t *row = cursor.next();)
					writer.add_row(postings::read_row(row, 0));
		const Block block =
			documents_ > 0 ? writer.add_page(PageKind::kHeader, &header, sizeof header) : postings::kNoBlock;
		Segment segment = writer.finish(coder_ != nullptr ? static_cast<uint16_t>(coder_->dimensions()) : 0);
		segment.dictionary = block;
		segment.terms = list_count;
		segment.postings = entries;
		return segment;
	}

private:
	Spool *&spool_of(RowKind kind) { return spools_[static_cast<int>(kind)]; }

	/* Returns the room for the code. */
	uint8_t *append(RowKind kind, RowEntry entry, size_t code_bytes)
	{
		if (spool_of(kind) == nullptr)
			spool_of(kind) = create_in<Spool>(arena_, arena_, scratch_, RowEntry::kBytes + code_bytes);
		uint8_t *record = spool_of(kind)->append();
		postings::write_row(record, 0, entry);
		documents_++;
		return record + RowEntry::kBytes;
	}

	void add(RowEntry entry, const Coder &coder, const uint8_t *code)
	{
		const size_t bytes = coder.code_bytes();
		if (coder_ == nullptr)
			mean_codes_ = arena_.allocate<uint8_t>(kRowsForMean * bytes);
		coder_ = &coder;
		memcpy(append(RowKind::kCoded, entry, bytes), code, bytes);
		if (const uint32_t slot = mean_sample_.next(); slot < kRowsForMean)
			memcpy(mean_codes_ + slot * bytes, code, bytes);
	}

	Arena arena_;
	Scratch scratch_;
	const Coder *coder_ = nullptr;
	uint64_t documents_ = 0;
	Spool *spools_[4] = {}; /* by RowKind */
	ReservoirSample mean_sample_{kRowsForMean, 1};
	uint8_t *mean_codes_ = nullptr;
};

} /* namespace */

/* A spool writes only its full pages. */
uint64_t scratch_pages(uint64_t rows, uint32_t dimensions, uint32_t lists_per_row) noexcept
{
	const auto pages = [](uint64_t records, size_t bytes) { return records / (kPageBytes / bytes); };
	const size_t code = fine_code_bytes(dimensions);
	return pages(rows + Clusters::largest_sample(rows), RowEntry::kBytes + code) + pages(rows, sizeof(Membership)) +
		   pages(rows * lists_per_row, sizeof(EntryRecord) + code);
}

Builder *Builder::create(Arena arena, Scratch scratch)
{
	return create_in<SpoolingBuilder>(arena, arena, scratch);
}

} /* namespace vecext::ivf */
