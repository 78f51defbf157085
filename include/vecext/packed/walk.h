/*
 * walk.h: best-first search of a packed graph (graph.h).
 *
 * A step measures one node by its int8 vector. If the node is near enough, the step expands it:
 * it estimates the new neighbours by their codes. There is no beam. Instead the walk has an end rule:
 * it stops when the best estimate that waits lies a margin beyond the rank-th measured score. So easy
 * queries end early, and hard ones go on up to a ceiling. A walk can be resumed with a greater rank.
 *
 * A Walk keeps no pointer into the graph between calls, and is trivially destructible.
 */
#pragma once

#include "vecext/packed/candidates.h"
#include "vecext/packed/query.h"

namespace vecext::packed {

struct EndRule {
	uint32_t rank;        /* at least 1 */
	float slack;          /* the margin, as a share of the squared distance at that rank */
	uint32_t least_nodes; /* so many are measured even beyond the margin */
	uint32_t most_steps;  /* that expand; a walk that still gets nearer to the query may take more */
};

/* The rule that has about the recall of a beam of `ef` on pages, or more. */
EndRule end_rule(uint32_t rank, uint32_t ef) noexcept;

/* A live node of level 0. */
struct Measured {
	float score;
	Bounds bounds; /* likely ones */
	uint32_t node;
	RowId row; /* as in Head */
	uint8_t row_count;
	uint32_t twins; /* nodes with the same vector that were measured before */
};

/* A rank needs no more nodes with one vector. */
inline bool is_needed_twin(uint32_t twins, uint64_t rank)
{
	constexpr uint32_t kTwinsPerRank = 2;
	return twins / kTwinsPerRank < rank;
}

enum class WalkEnd {
	kSettled,
	kPaused,    /* after many steps, so that the caller can look for interrupts; call again */
	kTooCoarse, /* the nearest nodes are too close together for int8, or the codes tell nothing about this query */
	kBroken,    /* a record kept changing, or the way down is gone */
};

/* Measures the nodes of a lean graph, once each. It returns a graph distance, or NaN for a node that is gone.
 * `next` is likely to follow. `peek` returns the same for any node, which does not become a result by that. */
struct NodeMeasure {
	float (*distance)(void *state, uint32_t node, uint32_t next);
	float (*peek)(void *state, uint32_t node);
	void *state;
};

class Walk {
public:
	/* Descends to level 0. False means what kBroken does. The nodes in `hidden` seem to be free. They and `query` must
	 * outlive the walk. */
	[[nodiscard]] bool begin(Arena arena, const Graph &graph, const Query *query, NodeMeasure measure = {},
							 std::span<const uint32_t> hidden = {});

	/* Walks until the rule holds. Its rank must be no less than in the call before. */
	[[nodiscard]] WalkEnd settle(const Graph &graph, const EndRule &rule);

	/* Lets the next settle() go on from this record too, as if an edge had led to it. */
	void enter(const Graph &graph, uint32_t record);

	/* Grows with each call of settle(). The caller may reorder it. */
	std::span<Measured> measured() { return {measured_.begin(), measured_.size()}; }
	uint32_t steps() const { return steps_; }
	uint32_t expanded() const { return expanded_; }
	uint64_t estimates() const { return candidates_.estimated(); }

private:
	struct Reading {
		Head head;
		float score;
		uint32_t targets[kMostSlots];
	};
	/* A record that was measured beyond the margin. A greater rank may still expand it. */
	struct Deferred {
		float score;
		uint32_t record;
	};
	/* Nodes with one vector. They take one rank together, so that they cannot end the walk early. */
	struct Twins {
		float score, bias;
		uint32_t met;
	};
	static constexpr uint32_t kTwinSlots = 61;

	bool read(const Graph &graph, uint32_t record, uint32_t next, Reading *reading);
	uint32_t descend_level(const Graph &graph, uint32_t record, uint32_t level);
	WalkEnd walk_on(const Graph &graph, uint32_t pause);
	bool step(const Graph &graph, uint32_t record, uint32_t next);
	uint32_t count_twin(const Reading &reading);
	bool note(const Reading &reading, uint32_t twins);
	void rank_node(const Reading &reading);
	void raise_rank();
	void expand_deferred(const Graph &graph);
	float code_error(float norm_squared, float spread) const;
	bool codes_are_blind(const Graph &graph);
	bool measures_are_blind() const;
	float peek(const Graph &graph, uint32_t record, Reading *reading);
	void set_limits();
	bool keep_score(float score);
	float spread() const;
	bool at_ceiling() const;
	uint32_t take_and_fetch(const Graph &graph);

	const Query *query_ = nullptr;
	const WalkKernels *kernels_ = nullptr;
	NodeMeasure measure_{};
	std::span<const uint32_t> hidden_;
	EndRule rule_{};
	Candidates candidates_;
	ArenaVector<Deferred> deferred_;
	ArenaVector<Measured> measured_;
	ArenaVector<float> nearest_;   /* a max-heap of the `rank` best scores */
	Twins twins_[kTwinSlots] = {}; /* by score; a collision only starts the count again */
	float best_ = 0;
	float recent_spread_ = 0, recent_error_ = 0,
		  recent_norm_ = 0;                   /* means over the nodes that last became one of those */
	float expand_below_ = 0, take_below_ = 0; /* scores, estimates */
	uint32_t steps_ = 0, expanded_ = 0, last_nearer_ = 0;
	uint32_t last_ranked_ = 0; /* the step that last found one of the `rank` best */
	bool fills_up_ = false;    /* the margin has ended the walk before least_nodes */
};

} /* namespace vecext::packed */
