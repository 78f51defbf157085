/*
 * builder.cpp: inverts vectors in memory.
 *
 * Elements are kept in the order they came, and a hash table counts them by list. write() then
 * knows each list's size and step, so one counting sort encodes and places all postings.
 */
#include <algorithm>
#include <chrono>
#include <new>

#include "core/postings/elements.h"
#include "core/postings/segment_writer.h"
#include "vecext/postings/build.h"

namespace vecext::postings {
namespace {

class CountingBuilder final : public Builder {
public:
	CountingBuilder(Arena arena, Similarity similarity, size_t memory_limit)
		: arena_(arena), similarity_(similarity), memory_limit_(std::min(memory_limit, kMaxBytes)), words_(arena)
	{
		documents_.init(arena, 0);
		chunks_.init(arena, 0);
		lists_.init(arena, 0);
		rehash(256);
	}

	void add(Row row, VectorView vector) override
	{
		const Elements elements(similarity_, vector);
		for (uint32_t i = 0; i < vector.count; i++)
			add_element(find_list(vector.keys[i], elements.sign(i)), elements.magnitude(i));
		add_document(row, vector.count == 0 ? RowEntry::kEmpty : 0, static_cast<uint16_t>(vector.count));
	}

	void add_null(Row row) override { add_document(row, RowEntry::kNull, 0); }

	void add_words(std::string_view packed) override
	{
		while (!packed.empty())
			if (const std::string_view spelling = take_spelling(&packed); !spelling.empty())
				words_.add(spelling, 1);
	}

	uint32_t documents() const override { return documents_.size(); }

	bool is_full() const override
	{
		/* An array that doubles needs three times its content while it is copied. */
		const size_t bytes = elements_ * (sizeof(Element) + sizeof(Packed)) + 3 * sizeof(Document) * documents() +
							 3 * (sizeof(OpenList) + 2 * sizeof *table_) * lists_.size();
		return bytes + 2 * words_.memory() > memory_limit_ || words_.packed().size() > kMaxWordBytes ||
			   documents() == kMaxPackedDocuments;
	}

	Segment write(PageWriter &pages, uint64_t number) override
	{
		const Packed *postings = sort_postings(pages);
		sort_lists(pages);
		SegmentWriter &writer = SegmentWriter::create(arena_, pages, number);
		VocabularyWriter *vocabulary = words_.entries().empty() ? nullptr : &writer.begin_vocabulary(arena_);
		/* No older version can open an index that has stopwords, so it may use a newer layout. */
		if (std::ranges::any_of(words_.entries(), [this](const WordSet::Entry &entry) {
				return words_.spelling(entry).starts_with(kStopwordMark);
			}))
			writer.allow_bare_runs();
		for (const Document &document : documents_)
			writer.add_row({document.block, document.bits});
		for (const OpenList &list : lists_) {
			writer.begin_list(list.key, list.sign, list.greatest, list.documents);
			for (uint32_t i = list.end - list.documents; i < list.end; i++)
				writer.add_posting(postings[i] >> 8, static_cast<uint8_t>(postings[i]));
			writer.end_list();
		}
		if (vocabulary != nullptr)
			write_words(pages, *vocabulary);
		return writer.finish(longest_, similarity_);
	}

private:
	using Packed = uint32_t; /* document << 8 | code */
	static constexpr uint32_t kMaxPackedDocuments = 1 << 24;
	static constexpr size_t kMaxBytes = size_t{16} << 30; /* keeps every count within 32 bits */
	static constexpr size_t kMaxWordBytes = size_t{1} << 30;
	static constexpr uint32_t kChunkElements = 4096;
	static constexpr uint32_t kFreeSlot = UINT32_MAX;
	static constexpr uint32_t kMaxProbes = 32;

	struct Document {
		uint32_t block;
		uint16_t bits, elements;
	};
	struct Element {
		uint32_t list;
		float magnitude;
	};
	struct OpenList {
		uint32_t key;
		Sign sign;
		float greatest;
		uint32_t documents;
		uint32_t end; /* of its sorted postings */

		uint64_t id() const { return list_id(key, sign); }
	};

	void add_document(Row row, uint16_t flags, uint16_t elements)
	{
		documents_.push_back({row.block, static_cast<uint16_t>(row.offset | flags), elements});
		longest_ = std::max(longest_, elements);
	}

	void add_element(uint32_t list, float magnitude)
	{
		lists_[list].documents++;
		lists_[list].greatest = std::max(lists_[list].greatest, magnitude);
		if (elements_ % kChunkElements == 0)
			chunks_.push_back({arena_.allocate<Element>(kChunkElements)});
		chunks_.back().elements[elements_++ % kChunkElements] = {list, magnitude};
	}

	uint32_t find_list(uint32_t key, Sign sign)
	{
		uint32_t &slot = slot_of(list_id(key, sign));
		if (slot != kFreeSlot)
			return slot;
		slot = lists_.size();
		lists_.push_back({key, sign, 0, 0, 0});
		if (lists_.size() > table_size_ / 2)
			rehash(2 * table_size_);
		else if (probes_ > kMaxProbes && seed_ == 0)
			seed_hash();
		return lists_.size() - 1;
	}

	uint32_t &slot_of(uint64_t id)
	{
		uint64_t slot = (hash_of(id >> 8) >> 32) * table_size_ >> 32;
		for (probes_ = 0; table_[slot] != kFreeSlot && lists_[table_[slot]].id() != id; probes_++)
			slot = (slot + 1) & (table_size_ - 1);
		return table_[slot];
	}

	/* Fibonacci hashing spreads a dense vocabulary almost without collisions. But users choose the
	 * keys, so a long probe switches to a seeded hash. The pages do not depend on it. */
	uint64_t hash_of(uint64_t key) const
	{
		const uint64_t hash = (key ^ seed_) * 0x9e3779b97f4a7c15;
		return seed_ == 0 ? hash : (hash ^ hash >> 32) * seed_;
	}

	void seed_hash()
	{
		const auto time = static_cast<uint64_t>(std::chrono::steady_clock::now().time_since_epoch().count());
		seed_ = hash_of(time ^ reinterpret_cast<uintptr_t>(this)) | 1;
		rehash(table_size_);
	}

	void rehash(uint32_t size)
	{
		arena_.release(table_);
		table_size_ = size;
		table_ = arena_.allocate<uint32_t>(table_size_);
		std::fill_n(table_, table_size_, kFreeSlot);
		for (uint32_t i = 0; i < lists_.size(); i++)
			slot_of(lists_[i].id()) = i;
	}

	const Packed *sort_postings(PageWriter &pages)
	{
		if (elements_ == 0)
			return nullptr;
		auto *inverse_steps = arena_.allocate<double>(lists_.size());
		for (uint32_t i = 0, start = 0; i < lists_.size(); start += lists_[i++].documents) {
			lists_[i].end = start;
			inverse_steps[i] = 1 / step_of(lists_[i].greatest);
		}
		auto *postings = arena_.allocate<Packed>(elements_);
		for (uint32_t document = 0, i = 0; document < documents(); document++) {
			pages.check_interrupts();
			for (const uint32_t end = i + documents_[document].elements; i < end; i++) {
				const Element element = chunks_[i / kChunkElements].elements[i % kChunkElements];
				postings[lists_[element.list].end++] =
					document << 8 | code_of(element.magnitude, inverse_steps[element.list]);
			}
		}
		return postings;
	}

	void sort_lists(PageWriter &pages)
	{
		uint16_t comparisons = 0;
		std::sort(lists_.begin(), lists_.end(), [&](const OpenList &a, const OpenList &b) {
			if (++comparisons == 0)
				pages.check_interrupts();
			return a.id() < b.id();
		});
	}

	void write_words(PageWriter &pages, VocabularyWriter &vocabulary)
	{
		uint16_t comparisons = 0;
		std::ranges::sort(words_.entries(), [&](const WordSet::Entry &a, const WordSet::Entry &b) {
			if (++comparisons == 0)
				pages.check_interrupts();
			return words_.spelling(a) < words_.spelling(b);
		});
		for (const WordSet::Entry &entry : words_.entries())
			vocabulary.add_spelling(words_.spelling(entry));
	}

	struct Chunk {
		Element *elements;
	};

	Arena arena_;
	Similarity similarity_;
	size_t memory_limit_;
	WordSet words_;
	ArenaVector<Document> documents_;
	uint16_t longest_ = 0;
	ArenaVector<Chunk> chunks_;
	uint32_t elements_ = 0;
	ArenaVector<OpenList> lists_;
	uint32_t *table_ = nullptr; /* positions in lists_, with linear probing */
	uint32_t table_size_ = 0;
	uint32_t probes_ = 0; /* of the latest lookup */
	uint64_t seed_ = 0;
};

} /* namespace */

Builder *Builder::create(Arena arena, Similarity similarity, size_t memory_limit)
{
	return new (arena.allocate<CountingBuilder>(1)) CountingBuilder(arena, similarity, memory_limit);
}

} /* namespace vecext::postings */
