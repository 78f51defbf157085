/*
 * matches.cpp: see matches.h and vecext/postings/condition.h.
 *
 * A first pass finds the possible documents. If it has met any doubt, a second one finds the certain ones.
 */
#include "core/postings/matches.h"

#include <algorithm>
#include <cmath>

#include "core/postings/dictionary.h"
#include "core/postings/list_cursor.h"
#include "core/postings/vocabulary.h"
#include "vecext/postings/text.h"

namespace vecext::postings {
namespace {

/* Sorted and distinct. */
bool find_prefix_keys(Arena arena, Source &source, std::string_view prefix, ArenaVector<uint32_t> &keys)
{
	keys.init(arena, 0);
	if (!for_each_word(source, prefix.substr(0, kWholeWordBytes),
					   [&](std::string_view spelling) { keys.push_back(key_of_spelling(spelling)); }))
		return false;
	std::ranges::sort(keys);
	keys.resize(static_cast<uint32_t>(std::unique(keys.begin(), keys.end()) - keys.begin()));
	return true;
}

class MatchFinder {
public:
	/* What becomes of a document that only its text can decide. */
	enum class Doubt { kKeep, kDrop };

	MatchFinder(Arena arena, Source &source)
		: arena_(arena), source_(&source), words_(words_for(source.segment().documents))
	{
	}

	bool had_doubt() const { return had_doubt_; }

	bool find(const Condition &condition, Doubt doubt, uint64_t *&bits)
	{
		bits = new_set(0);
		return add(condition, doubt, bits);
	}

private:
	static constexpr uint64_t kAllBits = UINT64_MAX;

	uint64_t *new_set(uint64_t word)
	{
		auto *bits = arena_.allocate<uint64_t>(words_);
		std::fill_n(bits, words_, word);
		return bits;
	}

	bool keeps(Doubt doubt)
	{
		had_doubt_ = true;
		return doubt == Doubt::kKeep;
	}

	bool add(const Condition &condition, Doubt doubt, uint64_t *bits)
	{
		switch (condition.kind) {
		case Condition::kKey:
			return add_keys({&condition.key, 1}, bits);
		case Condition::kToken:
			return add_token(condition, doubt, bits);
		case Condition::kPrefix:
			return add_prefix(condition.word, doubt, bits);
		case Condition::kPhrase:
			return !keeps(doubt) || add_all(condition.parts(), doubt, bits);
		case Condition::kText:
		case Condition::kUnstemmed:
		case Condition::kAbbreviation:
		case Condition::kStopPrefix:
		case Condition::kSign:
		case Condition::kSubstring:
			if (keeps(doubt))
				std::fill_n(bits, words_, kAllBits);
			return true;
		case Condition::kAll:
			/* Beside a phrase nothing is certain, so the vocabulary need not confirm any token. */
			if (std::ranges::count(condition.parts(), Condition::kPhrase, &Condition::kind) > 0 && !keeps(doubt))
				return true;
			return add_all(condition.parts(), doubt, bits);
		case Condition::kNot:
			return add_all({&condition, 1}, doubt, bits);
		default:
			return std::ranges::all_of(condition.parts(),
									   [&](const Condition &part) { return add(part, doubt, bits); });
		}
	}

	bool add_all(std::span<const Condition> parts, Doubt doubt, uint64_t *bits)
	{
		const size_t words = words_;
		const Doubt opposite = doubt == Doubt::kKeep ? Doubt::kDrop : Doubt::kKeep;
		uint64_t *const common = new_set(kAllBits), *const next = new_set(0);
		for (const Condition &part : parts) {
			const uint64_t flip = part.kind == Condition::kNot ? kAllBits : 0;
			if (!(flip != 0 ? add(*part.first, opposite, next) : add(part, doubt, next)))
				return false;
			uint64_t left = 0;
			for (size_t i = 0; i < words; i++) {
				common[i] &= next[i] ^ flip;
				left |= common[i];
				next[i] = 0;
			}
			if (left == 0)
				break;
		}
		for (size_t i = 0; i < words; i++)
			bits[i] |= common[i];
		arena_.release(next);
		arena_.release(common);
		return true;
	}

	bool add_token(const Condition &token, Doubt doubt, uint64_t *bits)
	{
		List list{};
		if (!find_lists(*source_, &token.key, 1, [&](uint32_t, const List &found) { list = found; }))
			return false;
		if (list.documents == 0 || (had_doubt_ && doubt == Doubt::kKeep))
			return add_list(list, bits);
		bool owns = false;
		return owns_key(*source_, token.word, owns) && (!(owns || keeps(doubt)) || add_list(list, bits));
	}

	bool add_prefix(std::string_view prefix, Doubt doubt, uint64_t *bits)
	{
		const bool has_vocabulary = source_->segment().has_vocabulary();
		if ((!has_vocabulary || prefix.size() > kWholeWordBytes) && !keeps(doubt))
			return true;
		if (!has_vocabulary) {
			std::fill_n(bits, words_, kAllBits);
			return true;
		}
		ArenaVector<uint32_t> keys;
		const auto doubt_key = [&](std::string_view entry) {
			uint32_t *key = std::ranges::lower_bound(keys, SharedKey::key_of(entry));
			if (key != keys.end() && *key == SharedKey::key_of(entry) && !keeps(doubt)) {
				std::copy(key + 1, keys.end(), key);
				keys.pop_back();
			}
		};
		if (!find_prefix_keys(arena_, *source_, prefix, keys) ||
			!for_each_word(*source_, SharedKey::kPrefix, doubt_key))
			return false;
		uint32_t *const own = std::ranges::partition_point(keys, may_be_pair_key);
		const bool ok = add_keys({own == keys.begin() || keeps(doubt) ? keys.begin() : own, keys.end()}, bits);
		arena_.release(keys.begin());
		return ok;
	}

	bool add_keys(std::span<const uint32_t> keys, uint64_t *bits)
	{
		return for_each_list_of(*source_, keys, [&](size_t, const List &list) { return add_list(list, bits); });
	}

	bool add_list(const List &list, uint64_t *bits)
	{
		for (ListCursor cursor(list); !cursor.is_done();)
			if (!cursor.mark(*source_, cursor.region(), bits + size_t{cursor.region()} * kRegionWords))
				return false;
		return true;
	}

	Arena arena_;
	Source *source_;
	size_t words_;
	bool had_doubt_ = false;
};

/* Takes tokens as independent, except that those which a user asks for together often stand together. */
struct ShareEstimate {
	Arena arena;
	Source *source;
	bool ok = true;

	double of(const Condition &condition)
	{
		if (!ok)
			return 0;
		if (condition.kind == Condition::kPrefix || condition.is_as_written())
			return condition.is_as_written() ? 1 : of_prefix(condition.word);
		if (condition.kind == Condition::kKey || condition.kind == Condition::kToken)
			return of_keys(&condition.key, 1);
		double all = 1, none = 1, least = 1;
		for (const Condition &part : condition.parts()) {
			const double share = of(part);
			all *= share;
			none *= 1 - share;
			least = std::min(least, share);
		}
		if (condition.kind == Condition::kAll || condition.kind == Condition::kPhrase)
			return condition.kind == Condition::kAll ? std::sqrt(all * least) : least;
		return condition.kind == Condition::kNot ? none : 1 - none;
	}

	double of_prefix(std::string_view prefix)
	{
		if (!source->segment().has_vocabulary())
			return 1;
		ArenaVector<uint32_t> keys;
		ok = find_prefix_keys(arena, *source, prefix, keys);
		return of_keys(keys.begin(), keys.size());
	}

	double of_keys(const uint32_t *keys, uint32_t count)
	{
		const double documents = source->segment().documents;
		double none = 1;
		ok = ok && find_lists(*source, keys, count,
							  [&](uint32_t, const List &list) { none *= 1 - list.documents / documents; });
		return 1 - none;
	}
};

Verdict judge_word(const Condition &condition, std::string_view words)
{
	if (words.empty() || condition.word.size() > kWholeWordBytes)
		return Verdict::kMaybe;
	while (!words.empty()) {
		const std::string_view spelling = take_spelling(&words);
		if (condition.kind == Condition::kPrefix ? spelling.starts_with(condition.word) : spelling == condition.word)
			return Verdict::kYes;
	}
	return Verdict::kNo;
}

bool visit_matching_rows(Source &source, const Matches &matches, MatchVisitor visitor)
{
	const uint32_t documents = source.segment().documents;
	uint32_t document = next_bit(matches.possible, 0, documents);
	return document >= documents || for_each_row_map_page(source, [&](uint32_t page, Block block) {
			   const uint32_t first = page * kRowsPerPage, end = first + rows_on_page(source.segment(), page);
			   if (document >= end)
				   return true;
			   Match found[kRowsPerPage];
			   size_t count = 0;
			   const bool ok = source.with_page(block, PageKind::kRowMap, [&](const uint8_t *content) {
				   for (; document < end; document = next_bit(matches.possible, document + 1, documents))
					   if (const RowEntry entry = read_row(content, document % kRowsPerPage); entry.has_elements())
						   found[count++] = {entry, has_bit(matches.certain, document)};
				   return true;
			   });
			   visitor.visit(visitor.context, {found, count});
			   return ok;
		   });
}

} /* namespace */

bool find_matches(Arena arena, Source &source, const Condition &condition, Matches &matches)
{
	MatchFinder finder(arena, source);
	if (!finder.find(condition, MatchFinder::Doubt::kKeep, matches.possible))
		return false;
	matches.certain = matches.possible;
	return !finder.had_doubt() || finder.find(condition, MatchFinder::Doubt::kDrop, matches.certain);
}

Verdict judge(const Condition &condition, VectorView document, std::string_view words) noexcept
{
	const bool has_key = condition.kind == Condition::kKey || condition.kind == Condition::kToken;
	if (document.count == 0 ||
		(has_key && !std::binary_search(document.keys, document.keys + document.count, condition.key)))
		return Verdict::kNo;
	if (has_key || condition.kind == Condition::kPrefix)
		return condition.kind == Condition::kKey ? Verdict::kYes : judge_word(condition, words);
	const bool needs_all = condition.kind == Condition::kAll || condition.kind == Condition::kPhrase;
	bool has_doubt = condition.kind == Condition::kPhrase || condition.is_as_written();
	for (const Condition &part : condition.parts()) {
		const Verdict verdict = judge(part, document, words);
		if (verdict == (needs_all ? Verdict::kNo : Verdict::kYes))
			return condition.kind == Condition::kAny ? Verdict::kYes : Verdict::kNo;
		has_doubt = has_doubt || verdict == Verdict::kMaybe;
	}
	if (has_doubt)
		return Verdict::kMaybe;
	return condition.kind == Condition::kAny ? Verdict::kNo : Verdict::kYes;
}

Status visit_matches(Arena arena, PageReader &reader, const Segment &segment, const Condition &condition,
					 MatchVisitor visitor)
{
	Status status;
	Source source(reader, segment, status);
	Matches matches;
	if (source.check_counts() && find_matches(arena, source, condition, matches))
		visit_matching_rows(source, matches, visitor);
	if (matches.certain != matches.possible)
		arena.release(matches.certain);
	arena.release(matches.possible);
	return status;
}

Status estimate_matches(Arena arena, PageReader &reader, const Segment &segment, const Condition &condition,
						double *documents)
{
	Status status;
	Source source(reader, segment, status);
	if (source.check_counts())
		*documents += ShareEstimate{arena, &source}.of(condition) * segment.documents;
	return status;
}

} /* namespace vecext::postings */
