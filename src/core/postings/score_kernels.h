/*
 * score_kernels.h: the loops that add postings to scores, one table for each instruction set.
 *
 * Scores are integers modulo 2^16, so all sets give the same bits. Files compiled for an
 * instruction set must keep to "The trap" in src/core/kernels/README.md.
 */
#pragma once

#include <cstddef>
#include <cstdint>

namespace vecext::postings {

inline constexpr uint32_t kWordBits = 64;
/* A kernel compares with codes_end only once for each word, so it may read this far beyond it. */
inline constexpr size_t kCodeOverread = 64;

/* A place is the number of a document within its region. */
struct Run {
	const uint16_t *places;
	const uint8_t *codes;
	uint32_t count;
};

/* `count` words with a bit for each document, and a code for each bit that is set. */
struct ColumnSlice {
	const uint64_t *words;
	const uint8_t *codes, *codes_end;
	uint32_t count;
	bool is_full = false; /* the page has a code for each of its documents */
};

/* A set of places. `ranks` has, for each word with a bit, the number of bits in earlier words. */
struct RankedMarks {
	const uint64_t *words;
	const uint16_t *ranks;
};

struct ScoreKernels {
	/* Adds floor(code * weight / 256). Returns the end of the codes that it used. If the bits ask
	 * for too many codes, it stops early and returns a pointer beyond codes_end. */
	const uint8_t *(*add_column)(const ColumnSlice &slice, uint16_t weight, uint16_t *scores) noexcept;
	/* The same, but subtracts floor((code - 1) * weight / 256). */
	const uint8_t *(*subtract_column)(const ColumnSlice &slice, uint16_t weight, uint16_t *scores) noexcept;

	/* Adds floor(code * weight / 256) + 1. */
	void (*add_run)(const Run &run, uint16_t weight, uint16_t *scores) noexcept;
	/* Subtracts floor((code - 1) * weight / 256). */
	void (*subtract_run)(const Run &run, uint16_t weight, uint16_t *scores) noexcept;

	/* Writes the places from `first` to before `end` whose score is at least `least`, in order, and
	 * returns their number. Both limits are multiples of kWordBits. */
	uint32_t (*find_scores)(const uint16_t *scores, uint32_t first, uint32_t end, uint16_t least,
							uint16_t *places) noexcept;

	/* Writes rank << 8 | code for each posting whose place is marked, and returns their number. */
	uint32_t (*match_run)(const Run &run, RankedMarks marks, uint32_t *matches) noexcept;
	/* The same for marks that begin at the slice's first word. It returns what add_column returns. */
	const uint8_t *(*match_column)(const ColumnSlice &slice, RankedMarks marks, uint32_t *matches,
								   uint32_t *count) noexcept;
	uint32_t (*count_bits)(const uint64_t *words, uint32_t count) noexcept;
};

/* The table that belongs to kernels().set. */
const ScoreKernels &score_kernels() noexcept;

extern const ScoreKernels kPortableScoreKernels;
#if defined(__x86_64__)
extern const ScoreKernels kAvx2ScoreKernels;
extern const ScoreKernels kAvx512ScoreKernels;
#elif defined(__aarch64__)
extern const ScoreKernels kNeonScoreKernels;
#endif

} /* namespace vecext::postings */
