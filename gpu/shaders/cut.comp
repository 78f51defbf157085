/*
 * cut.comp: a workgroup lists the k least entries of one strip, by radix selection.
 *
 * An entry counts as a number of eight bytes, with the key above the row. So no two are equal. Each round fixes
 * one more byte of the limit, until exactly k entries begin with at most those bytes. Only ties need the row.
 */
#version 460
#extension GL_GOOGLE_include_directive : require
#include "pass.glsl"

const uint kInvocations = 128, kDigits = 256;

layout(local_size_x = kInvocations) in;

shared uint counts[kDigits];
shared uvec2 limit, fixed_bits;
shared uint missing; /* how many are wanted of the entries that begin as the limit does */
shared bool is_exact;
shared uint listed;

/* Most entries share their first digit, so runs are added up before they take an atomic operation. */
void count_digits(uint begin, uint end, uint word, uint shift)
{
	const uvec2 mask = fixed_bits, prefix = limit;
	uint last = 0, run = 0;
	for (uint at = begin; at < end; at += kInvocations) {
		const uvec2 entry = entries[at];
		if (entry.y != kNoRow && (entry & mask) == prefix) {
			const uint digit = (entry[word] >> shift) % kDigits;
			if (digit != last && run > 0) {
				atomicAdd(counts[last], run);
				run = 0;
			}
			last = digit;
			run++;
		}
	}
	if (run > 0)
		atomicAdd(counts[last], run);
}

/* A strip with fewer than k rows gets the highest digit, and so keeps them all. */
void fix_digit(uint word, uint shift)
{
	uint digit = 0, left = missing;
	for (; digit < kDigits - 1 && counts[digit] < left; digit++)
		left -= counts[digit];
	limit[word] |= digit << shift;
	fixed_bits[word] |= (kDigits - 1) << shift;
	missing = left;
	is_exact = counts[digit] <= left;
}

void list_entries(uint begin, uint end, uint list)
{
	const uvec2 most = limit | ~fixed_bits;
	for (uint at = begin; at < end; at += kInvocations) {
		const uvec2 entry = entries[at];
		if (entry.y != kNoRow && (entry.x < most.x || (entry.x == most.x && entry.y <= most.y)))
			lists[list + min(atomicAdd(listed, 1), k - 1)] = uvec2(distance_bits(entry.x), entry.y);
	}
}

void main()
{
	const uint guest = gl_WorkGroupID.x, own = gl_LocalInvocationIndex;
	const uint begin = strips[guest] + own, end = strips[guest + 1];
	if (own == 0) {
		limit = fixed_bits = uvec2(0);
		missing = k;
		listed = 0;
	}
	for (uint byte = 0; byte < 8; byte++) {
		const uint word = byte / 4, shift = 24 - byte % 4 * 8;
		for (uint digit = own; digit < kDigits; digit += kInvocations)
			counts[digit] = 0;
		barrier();
		count_digits(begin, end, word, shift);
		barrier();
		if (own == 0)
			fix_digit(word, shift);
		barrier();
		if (is_exact)
			break;
	}
	list_entries(begin, end, guest * k);
	barrier();
	for (uint place = listed + own; place < k; place += kInvocations)
		lists[guest * k + place] = uvec2(0, kNoRow);
}
