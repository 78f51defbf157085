/* vocabulary_writer.cpp: see vocabulary_writer.h. */
#include "core/postings/vocabulary_writer.h"

#include <algorithm>
#include <cstring>

namespace vecext::postings {

VocabularyWriter::VocabularyWriter(Arena arena, PageWriter &pages, Segment &segment)
	: pages_(&pages), segment_(&segment)
{
	keys_.init(arena, 0);
	starts_.init(arena, 0);
}

void VocabularyWriter::add_spelling(std::string_view spelling)
{
	const uint32_t key = key_of_spelling(spelling);
	Key *found = std::ranges::lower_bound(keys_, key, {}, &Key::key);
	if (found == keys_.end() || found->key != key)
		return;
	found->spellings += is_inflection(spelling) ? 0 : 1;
	append(spelling, 0, kNoBlock);
}

Block VocabularyWriter::finish()
{
	if (starts_.empty())
		return kNoBlock;
	for (const Key &key : keys_)
		if (key.spellings > 1)
			append(SharedKey(key.key).entry(), 0, kNoBlock);
	uint32_t next = 0;
	for (uint16_t height = 1; next + 1 < starts_.size(); height++)
		for (const uint32_t end = starts_.size(); next < end; next++) {
			const PageStart child = starts_[next];
			append({child.word, child.size}, height, child.block);
		}
	write_page(kNoBlock);
	return starts_.back().block;
}

void VocabularyWriter::append(std::string_view word, uint16_t height, Block child)
{
	const size_t link = height > 0 ? sizeof child : 0;
	const size_t needed = sizeof header_ + (header_.count + 1) * sizeof *ends_ + size_ + word.size() + link;
	if (starts_.empty() || height != header_.height || needed > kPageBytes) {
		PageStart start = {pages_->allocate(), static_cast<uint8_t>(word.size()), {}};
		word.copy(start.word, sizeof start.word);
		if (!starts_.empty())
			write_page(start.block);
		starts_.push_back(start);
		header_ = {kNoBlock, 0, height};
		size_ = 0;
	}
	word.copy(bytes_ + size_, word.size());
	memcpy(bytes_ + size_ + word.size(), &child, link);
	size_ = static_cast<uint16_t>(size_ + word.size() + link);
	ends_[header_.count++] = size_;
}

void VocabularyWriter::write_page(Block next)
{
	uint8_t page[kPageBytes];
	const size_t ends = header_.count * sizeof *ends_;
	header_.next = next;
	memcpy(page, &header_, sizeof header_);
	memcpy(page + sizeof header_, ends_, ends);
	memcpy(page + sizeof header_ + ends, bytes_, size_);
	pages_->check_interrupts();
	pages_->write(starts_.back().block, PageKind::kWords, page, sizeof header_ + ends + size_);
	segment_->pages++;
}

} /* namespace vecext::postings */
