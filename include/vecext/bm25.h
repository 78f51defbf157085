/*
 * bm25.h: turns a text into a sparse vector of BM25 term weights, without a trained model.
 * It also has the parts that textquery.h shares: parameters, steps and counts.
 *
 * The tokens are those of payload filters (filter/text.h). A term's index is the absolute
 * value of the token's MurmurHash3 (x86, 32 bits, seed 0, read as a signed number). Tokens
 * with the same index count as one term.
 *
 * In a query each term weighs 1. In a document of `length` tokens, a term that occurs n
 * times weighs
 *
 *     n (k + 1) / (n + k (1 - b + b length / avg_len))
 *
 * The BM25 score is the inner product of the two, once the query is weighted by inverse
 * document frequency. Indices and weights are those of Qdrant's model Qdrant/bm25. Users
 * store them, so they must never change.
 *
 * Texts are UTF-8. Functions may throw std::bad_alloc.
 */
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "vecext/arena.h"
#include "vecext/filter/text.h"
#include "vecext/status.h"

namespace vecext::bm25 {

struct Options {
	double k = 1.2;
	double b = 0.75;
	double avg_len = 256;
	filter::TextOptions tokens;
};

enum class UnknownOptions : uint8_t { kRefuse, kIgnore };

/* Reads a JSON object, in which null stands for a default. The result points into the arena
 * but not into `json`. The message of error 22023 names the option, its value and the rule. */
Status read_options(std::string_view json, UnknownOptions unknown, Arena arena, Options *options);

/* Reads the parameters of a text index, and "language", which is "none" by default. Otherwise as above. */
Status read_parameters(std::string_view json, Arena arena, filter::TextOptions *tokens);

/* Removes some 256 kB from the front of a text and returns them. No token is cut. */
std::string_view take_step(std::string_view *text, filter::Tokenizer tokenizer) noexcept;

/* Counts the terms of one text. It takes at most 2 MB from the arena for up to 65,536 distinct ones. */
class TermCounts {
public:
	struct Term {
		uint32_t index;
		uint32_t count;
	};

	TermCounts(Arena arena, uint32_t most_terms) noexcept : most_terms_(most_terms) { terms_.init(arena, 0); }

	/* Both return false if there are too many distinct terms. */
	bool add(uint32_t index);
	bool merge() noexcept;

	/* After merge(): each term once, in ascending order. */
	std::span<const Term> terms() const noexcept { return {terms_.begin(), terms_.size()}; }
	uint64_t length() const noexcept { return length_; }

private:
	ArenaVector<Term> terms_;
	uint32_t most_terms_;
	uint64_t length_ = 0;
};

/* The prefixes of a word take quadratic time to hash. */
inline constexpr size_t kMaxPrefixBytes = 1024;

enum class Role : uint8_t { kDocument, kQuery };

/*
 * Encodes one text: call advance() until done(), then write(). The steps are short, so that
 * the caller can handle interrupts between them. An encoder needs no destructor. It takes at
 * most 2 MB from the arena. The options and the text must outlive it.
 */
class Encoder {
public:
	Encoder(const Options &options, Role role, std::string_view text, Arena arena) noexcept;

	bool done() const noexcept { return rest_.empty(); }

	/* 54000 for more than kMaxSparseElements terms, and for a prefix beyond kMaxPrefixBytes. */
	Status advance();

	uint32_t size() const noexcept { return static_cast<uint32_t>(counts_.terms().size()); }

	/* Writes size() elements in ascending order. 22003 if the options are so extreme that a
	 * weight is zero or infinite. */
	Status write(uint32_t *indices, float *weights) const noexcept;

private:
	Status refusal() const noexcept;
	bool add(std::string_view token);
	double weight_of(TermCounts::Term term) const noexcept;

	const Options &options_;
	Role role_;
	std::string_view rest_;
	TermCounts counts_;
	bool has_long_prefix_ = false;
};

} /* namespace vecext::bm25 */
