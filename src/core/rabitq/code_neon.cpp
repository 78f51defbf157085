/*
 * code_neon.cpp: code loops for 64-bit ARM.
 *
 * A scan of a block looks up, for each four bits of a code, the sum of the query's integers at them, as
 * code_avx2.cpp does. The tables have the same order, but their bytes are signed. A scan of one code
 * counts bits. Dot products would need more instructions for either.
 */
#include "core/kernels/neon_bytes.h"
#include "core/rabitq/code_loops.h"
#include "core/rabitq/code_tables.h"

namespace vecext {
namespace {

/* Sixteen floats; members as in code_portable.cpp. */
struct Lanes {
	float32x4_t v[4];

	template <class Part> static Lanes of(Part part) { return {{part(0), part(1), part(2), part(3)}}; }

	static Lanes load(const float *p)
	{
		return of([=](int i) { return vld1q_f32(p + 4 * i); });
	}
	static Lanes set1(float x)
	{
		return of([=](int) { return vdupq_n_f32(x); });
	}
	void store(float *p) const
	{
		for (int i = 0; i < 4; i++)
			vst1q_f32(p + 4 * i, v[i]);
	}

	friend Lanes operator+(Lanes a, Lanes b)
	{
		return of([&](int i) { return a.v[i] + b.v[i]; });
	}
	friend Lanes operator-(Lanes a, Lanes b)
	{
		return of([&](int i) { return a.v[i] - b.v[i]; });
	}
	friend Lanes operator*(Lanes a, Lanes b)
	{
		return of([&](int i) { return a.v[i] * b.v[i]; });
	}
	/* The instructions for minimum and maximum would treat NaN differently from the other sets. */
	static Lanes min(Lanes a, Lanes b)
	{
		return of([&](int i) { return vbslq_f32(vcltq_f32(a.v[i], b.v[i]), a.v[i], b.v[i]); });
	}
	static Lanes max(Lanes a, Lanes b)
	{
		return of([&](int i) { return vbslq_f32(vcgtq_f32(a.v[i], b.v[i]), a.v[i], b.v[i]); });
	}

	Lanes flip(const uint32_t *signs) const
	{
		return of([&](int i) { return vreinterpretq_f32_u32(words(i) ^ vld1q_u32(signs + 4 * i)); });
	}
	Lanes abs() const
	{
		return of([&](int i) { return vabsq_f32(v[i]); });
	}
	Lanes times_sign_of(Lanes other) const
	{
		return of([&](int i) { return vreinterpretq_f32_u32(words(i) ^ (other.words(i) & 0x80000000U)); });
	}
	uint16_t not_negative() const
	{
		const auto positive = [&](int i) { return vcgezq_s32(vreinterpretq_s32_f32(v[i])); };
		return bits_of_mask(low_bytes(positive(0), positive(1), positive(2), positive(3)));
	}
	uint8x16_t bytes() const { return low_bytes(words(0), words(1), words(2), words(3)); }
	/* `bit` is below 8. */
	uint16_t bit_of_each(int bit) const
	{
		return bits_of_mask(vtstq_u8(bytes(), vdupq_n_u8(static_cast<uint8_t>(1 << bit))));
	}
	/* A product with 1 or -1 is exact, so fusing changes no bit. */
	template <int h> Lanes butterfly() const
	{
		if constexpr (h == 1)
			return of([&](int i) { return vfmaq_f32(vrev64q_f32(v[i]), v[i], float32x4_t{1, -1, 1, -1}); });
		else if constexpr (h == 2)
			return of([&](int i) { return vfmaq_f32(vextq_f32(v[i], v[i], 2), v[i], float32x4_t{1, 1, -1, -1}); });
		else if constexpr (h == 4)
			return {{v[0] + v[1], v[0] - v[1], v[2] + v[3], v[2] - v[3]}};
		else
			return {{v[0] + v[2], v[1] + v[3], v[0] - v[2], v[1] - v[3]}};
	}

private:
	uint32x4_t words(int i) const { return vreinterpretq_u32_f32(v[i]); }
};

constexpr int kTableBits = 6; /* four integers of so many bits add up to a byte */
constexpr size_t kWordTableBytes = 256;
constexpr uint32_t kWordsPerFlush = 16; /* 16 words * 16 lookups * -128 fit 16 bits */
constexpr uint32_t kHalfSlots = kBlockSlots / 2;

/* Wider integers are split, and their low bits get a second array of tables. */
int low_bits_of(int query_bits)
{
	return query_bits > kTableBits ? query_bits - kTableBits : 0;
}

size_t table_bytes(uint32_t padded, int query_bits) noexcept
{
	return padded / 64 * kWordTableBytes * (low_bits_of(query_bits) > 0 ? 2 : 1);
}

/* Writes four tables for 16 integers. An entry is the sum of the integers that the bits of its number name. */
void put_tables(int8x16_t integers, uint8_t *tables)
{
	const uint8x16_t entries = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
	for (int first = 0; first < 16; first += 4, tables += 16) {
		int8x16_t sums = {};
		for (int i = 0; i < 4; i++) {
			/* A place beyond the register gives 0. */
			const uint8x16_t unnamed = ~vtstq_u8(entries, vdupq_n_u8(static_cast<uint8_t>(1 << i)));
			sums += vqtbl1q_s8(integers, unnamed | vdupq_n_u8(static_cast<uint8_t>(first + i)));
		}
		vst1q_u8(tables, vreinterpretq_u8_s8(sums));
	}
}

void prepare(CodeQuery &query, const float *rotated) noexcept
{
	const Lanes inverse = Lanes::set1(prepare_planes<Lanes>(query, rotated)), shift = Lanes::set1(kRoundingShift);
	const int low_bits = low_bits_of(query.query_bits);
	uint8_t *tables = query.tables;
	const size_t low_offset = query.padded / 64 * kWordTableBytes;
	for (uint32_t i = 0; i < query.padded; i += 16, tables += 64) {
		const int8x16_t integers = vreinterpretq_s8_u8((Lanes::load(rotated + i) * inverse + shift).bytes());
		put_tables(vshlq_s8(integers, vdupq_n_s8(static_cast<int8_t>(-low_bits))), tables);
		if (low_bits > 0)
			put_tables(integers & vdupq_n_s8(static_cast<int8_t>((1 << low_bits) - 1)), tables + low_offset);
	}
}

/* bytes[k] gets byte k of 16 words. Each round moves the even bytes to the front. */
void transpose(const uint64_t *words, uint8x16_t *bytes)
{
	for (int i = 0; i < 8; i++)
		bytes[i] = vreinterpretq_u8_u64(vld1q_u64(words + 2 * i));
#pragma GCC unroll 3
	for (int round = 0; round < 3; round++) {
		uint8x16_t next[8];
		for (int i = 0; i < 4; i++) {
			next[i] = vuzp1q_u8(bytes[2 * i], bytes[2 * i + 1]);
			next[4 + i] = vuzp2q_u8(bytes[2 * i], bytes[2 * i + 1]);
		}
		for (int i = 0; i < 8; i++)
			bytes[i] = next[i];
	}
}

/* The sums of 16 slots. */
struct SlotSums {
	int16x8_t first = {}, second = {};

	void look_up(const uint8_t *tables, const uint8x16_t *bytes)
	{
#pragma GCC unroll 8
		for (int k = 0; k < 8; k++, tables += 32) {
			const int8x16_t low = vqtbl1q_s8(vreinterpretq_s8_u8(vld1q_u8(tables)), bytes[k] & 15);
			const int8x16_t high = vqtbl1q_s8(vreinterpretq_s8_u8(vld1q_u8(tables + 16)), bytes[k] >> 4);
			first += vaddl_s8(vget_low_s8(low), vget_low_s8(high));
			second += vaddl_high_s8(low, high);
		}
	}
	void flush(int weight, int32x4_t *sums) const
	{
		const auto factor = static_cast<int16_t>(weight);
		sums[0] = vmlal_n_s16(sums[0], vget_low_s16(first), factor);
		sums[1] = vmlal_high_n_s16(sums[1], first, factor);
		sums[2] = vmlal_n_s16(sums[2], vget_low_s16(second), factor);
		sums[3] = vmlal_high_n_s16(sums[3], second, factor);
	}
};

/* Adds the sums of 16 slots, for a query with or without low tables. */
template <bool kIsSplit> void scan_half(const CodeQuery &query, const uint64_t *codes, int32x4_t *sums)
{
	const uint32_t words = query.padded / 64;
	for (int plane = 0; plane < query.bits; plane++)
		for (uint32_t w = 0; w < words;) {
			const uint32_t end = words - w < kWordsPerFlush ? words : w + kWordsPerFlush;
			SlotSums high, low;
			for (; w < end; w++, codes += kBlockSlots) {
				uint8x16_t bytes[8];
				transpose(codes, bytes);
				high.look_up(query.tables + w * kWordTableBytes, bytes);
				if constexpr (kIsSplit)
					low.look_up(query.tables + (words + w) * kWordTableBytes, bytes);
			}
			high.flush(1 << (plane + low_bits_of(query.query_bits)), sums);
			if constexpr (kIsSplit)
				low.flush(1 << plane, sums);
		}
}

void scan_block(const CodeQuery &query, const uint64_t *codes, const float *add, const float *scale, uint32_t count,
				float *out) noexcept
{
	for (uint32_t slot = 0; slot < count; slot += kHalfSlots) {
		int32x4_t sums[4] = {};
		if (low_bits_of(query.query_bits) > 0)
			scan_half<true>(query, codes + slot, sums);
		else
			scan_half<false>(query, codes + slot, sums);
		const Lanes products = Lanes::of([&](int i) { return vcvtq_f32_s32(sums[i]) * query.step + query.offset; });
		(Lanes::load(add + slot) + Lanes::load(scale + slot) * products).store(out + slot);
	}
}

/* The sum of the query's integers at the bits of one plane of a code. A register holds two planes of the
 * query. Its lanes gain at most 16 from each of at most 1,024 words. */
template <int kPlanes> int32_t count_plane(const uint64_t *planes, const uint8_t *code, uint32_t words)
{
	uint16x8_t counts[(kPlanes + 1) / 2] = {};
	for (uint32_t w = 0; w < words; w++, planes += kPlanes, code += sizeof(uint64_t)) {
		const uint8x8_t word = vld1_u8(code);
		for (int b = 0; b < kPlanes; b += 2) {
			const uint64x2_t two =
				b + 1 < kPlanes ? vld1q_u64(planes + b) : vcombine_u64(vld1_u64(planes + b), vdup_n_u64(0));
			counts[b / 2] = vpadalq_u8(counts[b / 2], vcntq_u8(vcombine_u8(word, word) & vreinterpretq_u8_u64(two)));
		}
	}
	const auto weight = [](int b) { return static_cast<int16_t>(b == kPlanes - 1 ? -(1 << b) : 1 << b); };
	int32x4_t sums = {};
	for (int b = 0; b < kPlanes; b += 2) {
		const int16x8_t two = vreinterpretq_s16_u16(counts[b / 2]);
		sums = vmlal_high_n_s16(vmlal_n_s16(sums, vget_low_s16(two), weight(b)), two, weight(b + 1));
	}
	return vaddvq_s32(sums);
}

template <int kPlanes> int64_t count_code(const CodeQuery &query, const uint8_t *code)
{
	int64_t sum = 0;
	for (int plane = 0; plane < query.bits; plane++, code += query.padded / 8)
		sum += int64_t{count_plane<kPlanes>(query.planes, code, query.padded / 64)} << plane;
	return sum;
}

int64_t scan_row(const CodeQuery &query, const uint8_t *code) noexcept
{
	switch (query.query_bits) {
	case 5:
		return count_code<5>(query, code);
	case 6:
		return count_code<6>(query, code);
	default:
		return count_code<7>(query, code);
	}
}

} /* namespace */

constinit const CodeKernels kNeonCodeKernels = {
	rotate<Lanes>, rotate_back<Lanes>, prepare, scan_block, scan_row, encode<Lanes>, table_bytes,
};

} /* namespace vecext */
