/*
 * beam.h: the candidates of a search of one layer (search.h): the best ones, those that
 * fell out, and how far the beam stretches beyond ef.
 */
#pragma once

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <limits>

#include "vecext/arena.h"
#include "vecext/hnsw/node_layout.h"

namespace vecext::hnsw {

struct Candidate {
	float distance; /* exact, or an estimate */
	uint32_t id;
};

/* The ef best candidates in order, each waiting or taken. Nothing in here branches
 * on where a distance belongs: mispredictions would cost more than the work. */
class Beam {
public:
	/* Forgets memory taken before: the arena may have been emptied since. */
	void init(Arena arena)
	{
		*this = {};
		arena_ = arena;
	}
	/* With `most` above ef, it holds up to that many, until cut() takes them away. */
	void reset(uint32_t ef, uint32_t most = 0)
	{
		least_ = ef;
		capacity_ = std::max(ef, most);
		if (capacity_ + 1 > allocated_) {
			allocated_ = std::bit_ceil(capacity_ + 1);
			arena_.release(entries_);
			entries_ = arena_.allocate<Candidate>(allocated_);
		}
		size_ = next_ = 0;
		cut_at_ = std::numeric_limits<float>::infinity();
	}
	/* Distance from which on insert() refuses. */
	float threshold() const { return size_ < capacity_ ? cut_at_ : entries_[size_ - 1].distance; }
	/* The same for a beam that has at most so many places. */
	float threshold_of(uint32_t places) const { return places <= size_ ? entries_[places - 1].distance : threshold(); }
	/* Beyond the first ef candidates, keeps only those within `margin` of the k-th, for
	 * 1 <= k <= ef. Calls drop(Candidate) for each that goes while it waits. */
	template <class Drop> void cut(uint32_t k, float margin, Drop drop)
	{
		if (!is_full())
			return;
		cut_at_ = std::max(entries_[least_ - 1].distance, entries_[k - 1].distance + margin);
		while (size_ > least_ && entries_[size_ - 1].distance >= cut_at_)
			if (entries_[--size_].id != kNoNode)
				drop(entries_[size_]);
		next_ = std::min(next_, size_);
	}
	/* Puts a candidate in its place. When another falls out at the end that waits,
	 * stores it in *dropped and returns true. Requires distance < threshold(). */
	bool insert(float distance, uint32_t id, Candidate *dropped)
	{
		bool dropping = false;
		if (size_ == capacity_) {
			*dropped = entries_[--size_];
			dropping = dropped->id != kNoNode;
		}
		const uint32_t at = end_of(distance, size_);
		memmove(&entries_[at + 1], &entries_[at], (size_ - at) * sizeof(Candidate));
		entries_[at] = {distance, id};
		size_++;
		next_ = std::min(next_, at);
		return dropping;
	}
	/* Moves a waiting candidate to the place of a new distance; false when the beam
	 * does not hold it at the old one. */
	bool move(float from, uint32_t id, float to)
	{
		uint32_t old = end_of(from, size_);
		do {
			if (old == 0 || entries_[old - 1].distance < from)
				return false;
			old--;
		} while (entries_[old].id != id);
		uint32_t at;
		if (to < from) {
			at = end_of(to, old);
			memmove(&entries_[at + 1], &entries_[at], (old - at) * sizeof(Candidate));
		} else {
			at = end_of(to, size_) - 1;
			memmove(&entries_[old], &entries_[old + 1], (at - old) * sizeof(Candidate));
		}
		entries_[at] = {to, id};
		next_ = std::min({next_, old, at});
		skip_taken();
		return true;
	}
	/* Takes the best candidate that waits. Its place goes on counting. */
	bool pop(Candidate *best)
	{
		if (!peek(best))
			return false;
		entries_[next_].id = kNoNode;
		skip_taken();
		return true;
	}
	bool peek(Candidate *best) const
	{
		if (next_ >= size_)
			return false;
		*best = entries_[next_];
		return true;
	}
	/* Calls f(id) for the best `most` candidates that wait. */
	template <class F> void for_waiting(uint32_t most, F f) const
	{
		for (uint32_t i = next_; i < size_ && most > 0; i++)
			if (entries_[i].id != kNoNode) {
				f(entries_[i].id);
				most--;
			}
	}
	uint32_t size() const { return size_; }
	uint32_t capacity() const { return capacity_; }
	/* Whether it holds ef candidates. */
	bool is_full() const { return size_ >= least_; }

private:
	/* Behind the last of the first `limit` entries that is not above `distance`. */
	uint32_t end_of(float distance, uint32_t limit) const
	{
		uint32_t low = 0;
		for (; limit > 0; limit /= 2) {
			const uint32_t half = limit - limit / 2;
			low += entries_[low + half - 1].distance <= distance ? half : 0;
		}
		return low;
	}
	void skip_taken()
	{
		while (next_ < size_ && entries_[next_].id == kNoNode)
			next_++;
	}

	Arena arena_{};
	Candidate *entries_ = nullptr; /* id is kNoNode once taken */
	uint32_t allocated_ = 0, least_ = 0, capacity_ = 0, size_ = 0;
	float cut_at_ = 0;
	uint32_t next_ = 0; /* the first entry that may wait */
};

/* Candidates that fell out of the beam, kept so that a search can go on. A
 * min-heap by distance, bounded by the caller's memory limit. */
class DiscardedCandidates {
public:
	void init(Arena arena) { heap_.init(arena, 256); }
	void clear() { heap_.clear(); }
	void push(const Candidate &candidate)
	{
		heap_.push_back(candidate);
		std::push_heap(heap_.begin(), heap_.end(), farther);
	}
	bool pop(Candidate *best)
	{
		if (heap_.empty())
			return false;
		std::pop_heap(heap_.begin(), heap_.end(), farther);
		*best = heap_.back();
		heap_.pop_back();
		return true;
	}
	size_t bytes() const { return size_t{heap_.size()} * sizeof(Candidate); }

private:
	static bool farther(const Candidate &a, const Candidate &b) { return a.distance > b.distance; }
	ArenaVector<Candidate> heap_;
};

/* Lets the beam of a coded search stretch beyond ef where estimates are too coarse for it.
 * A beam measures hardly more nodes than it holds, so a near node whose estimate is too high
 * is lost. A stretched beam also holds all candidates within some errors of the k-th. The
 * error is what the search itself observes, so it follows the codes, the data and the query. */
struct BeamStretch {
	uint32_t nearest = 0; /* k, at most ef; 0: the beam does not stretch */
	uint32_t most = 0;    /* candidates */
	float errors = 0;     /* the margin, in mean errors */

	uint32_t observed = 0;
	float mean_error = 0;

	/* The first steps come from afar and err more than those that matter. */
	void observe(float estimate, float exact)
	{
		constexpr uint32_t kApproach = 5, kRemembered = 32;
		if (++observed <= kApproach)
			return;
		const auto count = static_cast<float>(std::min(observed - kApproach, kRemembered));
		mean_error += (std::fabs(exact - estimate) - mean_error) / count;
	}
};

} /* namespace vecext::hnsw */
