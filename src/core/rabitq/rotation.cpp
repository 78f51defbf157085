/*
 * rotation.cpp: signs from a seed; the transform itself is one of the loops per
 * instruction set (code_loops.h).
 */
#include "vecext/rotation.h"

#include <cmath>
#include <cstring>

#include "core/rabitq/code_kernels.h"

namespace vecext {

namespace {

/* splitmix64 (Steele, Lea & Flood, OOPSLA 2014). */
uint64_t next_random(uint64_t &state)
{
	uint64_t z = state += 0x9e3779b97f4a7c15u;
	z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9u;
	z = (z ^ z >> 27) * 0x94d049bb133111ebu;
	return z ^ z >> 31;
}

/* The window of a round, and its transform, as code_loops.h has them. */
uint32_t window_size(uint32_t padded)
{
	uint32_t size = 64;
	while (size * 2 <= padded)
		size *= 2;
	return size;
}

/* Four floats, which every instruction set has registers for. */
using Four = float __attribute__((vector_size(16)));
using FourWords = uint32_t __attribute__((vector_size(16)));

template <class Vector = Four> Vector load_four(const void *from)
{
	Vector four;
	memcpy(&four, from, sizeof four);
	return four;
}

void store_four(float *to, Four four)
{
	memcpy(to, &four, sizeof four);
}

/* Stages 1 and 2 of a Hadamard transform. */
Four hadamard_of_four(Four v)
{
	v = Four{v[1], v[0], v[3], v[2]} + v * Four{1, -1, 1, -1};
	return Four{v[2], v[3], v[0], v[1]} + v * Four{1, 1, -1, -1};
}

/* Stages h and 2h of four values from each quarter of x[4h]. */
void store_two_stages(float *x, size_t h, Four p, Four q, Four r, Four s)
{
	store_four(x, (p + q) + (r + s));
	store_four(x + h, (p - q) + (r - s));
	store_four(x + 2 * h, (p + q) - (r + s));
	store_four(x + 3 * h, (p - q) - (r - s));
}

void butterfly(float *x, size_t n)
{
	for (size_t i = 0; i < n / 2; i += 4) {
		const Four p = load_four(x + i), q = load_four(x + i + n / 2);
		store_four(x + i, p + q);
		store_four(x + i + n / 2, p - q);
	}
}

void hadamard(float *x, size_t n)
{
	for (float *at = x; at < x + n; at += 16)
		store_two_stages(at, 4, hadamard_of_four(load_four(at)), hadamard_of_four(load_four(at + 4)),
						 hadamard_of_four(load_four(at + 8)), hadamard_of_four(load_four(at + 12)));
	size_t h = 16;
	for (; 4 * h <= n; h *= 4)
		for (float *start = x; start < x + n; start += 4 * h)
			for (float *at = start; at < start + h; at += 4)
				store_two_stages(at, h, load_four(at), load_four(at + h), load_four(at + 2 * h), load_four(at + 3 * h));
	if (h < n)
		butterfly(x, n);
}

void flip_and_scale(float *x, const uint32_t *signs, uint32_t begin, uint32_t end, float scale)
{
	for (size_t i = begin; i < end; i += 4) {
		const FourWords flipped = load_four<FourWords>(x + i) ^ load_four<FourWords>(signs + i);
		store_four(x + i, load_four(&flipped) * scale);
	}
}

} /* namespace */

/* Every step is its own inverse up to a factor. */
void Rotation::undo(float *x) const noexcept
{
	const uint32_t size = window_size(padded_), outside = padded_ - size;
	const float factor = 1 / std::sqrt(static_cast<float>(size)), half_root = outside ? std::sqrt(0.5f) : 1;
	for (int round = kRounds - 1; round >= 0; round--) {
		const uint32_t *signs = signs_ + size_t{padded_} * static_cast<uint32_t>(round);
		if (outside)
			butterfly(x, padded_);
		const uint32_t start = round % 2 ? outside : 0, rest = round % 2 ? 0 : size;
		hadamard(x + start, size);
		flip_and_scale(x, signs, start, start + size, factor * half_root);
		flip_and_scale(x, signs, rest, rest + outside, half_root);
	}
}

void Rotation::init(Arena arena, uint32_t dims, uint64_t seed)
{
	dims_ = dims;
	padded_ = padded_dims(dims);
	const size_t count = size_t{kRounds} * padded_;
	uint32_t *signs = arena.allocate<uint32_t>(count);
	uint64_t random = 0;
	for (size_t i = 0; i < count; i++, random >>= 1) {
		if (i % 64 == 0)
			random = next_random(seed);
		signs[i] = random & 1 ? 0x80000000u : 0;
	}
	signs_ = signs;
}

void Rotation::apply(const float *in, float *out) const noexcept
{
	if (in != out)
		memcpy(out, in, sizeof(float) * dims_);
	memset(out + dims_, 0, sizeof(float) * (padded_ - dims_));
	code_kernels().rotate(signs_, padded_, out);
}

} /* namespace vecext */
