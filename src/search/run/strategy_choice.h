/*
 * strategy_choice.h: how many rows a batch looks for, by which strategy, how much that may
 * cost, and what comes instead if it fails.
 *
 * regime.h has the model of costs. Here it meets the estimates of the plan, which are corrected
 * by what a search learns. A choice is a function of its arguments and of the answers that
 * Probes gives. It reads no setting and knows nothing of PostgreSQL, so it has unit tests.
 */
#pragma once

#include <cstdint>

#include "search/run/regime.h"
#include "vecext/recall_curve.h"

namespace vecext::search {

/* Rows that a batch seeks at most. */
constexpr uint32_t kMaxSought = 1u << 28;
/* And at least, if it follows another and starts anew. A smaller search would cost little less, and miss more. */
constexpr uint32_t kLeastSoughtLater = 100;
/* Drawing nodes ends at so many matches, and takes at most so many tries at a time. */
constexpr uint32_t kSampleMatches = 8, kMostDraws = 4096;

/* What the planner knew. */
struct FilterEstimates {
	double limit;     /* rows wanted, 0 when unknown */
	double ahead;     /* of these, rows that are read beyond a LIMIT */
	double read;      /* rows that are likely to be read of those wanted, 0 when unknown */
	double rows;      /* of the table */
	double nodes;     /* rows of the index: fewer where it is partial */
	double reach;     /* of these, the rows within the range; all without one */
	double matches;   /* rows that pass the filter */
	double members;   /* of the bitmap; negative without one */
	double operators; /* what the filter costs for a row, in simple operators */
};

/* What holds for a whole batch. */
struct Situation {
	SearchCosts costs;
	double pages;                   /* of the table, at least 1 */
	bool filtered;                  /* not all rows of the index pass */
	bool has_bitmap;                /* the plan can make one */
	bool has_copy;                  /* the index has a packed copy that serves this search */
	bool ranged;                    /* the filter bounds the distance */
	bool range_ends_walk;           /* and that bound is a finite graph distance */
	bool exact_only;                /* a walk would miss rows that are wanted */
	bool rows_returned;             /* by earlier batches */
	int forced;                     /* a Strategy, or kChooseStrategy */
	uint32_t least_ef;              /* by the settings */
	uint32_t planned_ef;            /* up to it, the planner has compared the graph with reading all rows */
	uint32_t look_ahead;            /* nodes looked at for each row sought, at least */
	EffortByRank target_nodes = {}; /* that a walk on pages must look at for the target of recall */
};

/* What was chosen, and what was learned on the way. Each choice of a query starts from the last. */
struct Choice {
	FilterEstimates estimates; /* corrected */
	double members = -1;       /* counted in the bitmap; negative: it is not made */
	double near_share = 0;     /* of matches, as a walk that was given up found it; 0: there was none */
	uint32_t retries = 0;      /* of walks in this batch */

	Strategy strategy = Strategy::kGraph;
	uint32_t sought = 0; /* rows that the batch is to return */
	uint32_t wanted = 0; /* matching rows to be found, so that the first `sought` are right */
	uint32_t ef = 0;

	bool has_members() const { return members >= 0; }
};

/* What an index scan or a walk came to. */
struct Attempt {
	bool ended;      /* by itself; else it was given up */
	uint32_t found;  /* matching rows */
	uint64_t met;    /* nodes */
	uint32_t within; /* walks: nodes within the range */
};

struct SampleCounts {
	uint32_t nodes, matches;
};

/* What a choice may ask about the data. Each answer takes time, so it asks only where that pays.
 * An error may jump out of any of them. */
class Probes {
public:
	/* Makes the bitmap and counts its rows. */
	virtual double make_bitmap() = 0;
	/* The same, but it may give up at a cost, and then returns a negative number. */
	virtual double try_bitmap(double /* budget */) { return make_bitmap(); }
	/* Whether the bitmap that was made applies all conditions, whatever the planner expected. */
	virtual bool bitmap_has_whole_filter() const { return false; }
	/* Draws nodes until `tries` are over, kSampleMatches match, or far fewer than `share` of them do.
	 * Returns the sums of this batch. */
	virtual SampleCounts draw(uint32_t tries, double share) = 0;
	/* The share of the index that lies within the range; negative: unknown. */
	virtual double share_in_range() = 0;

protected:
	~Probes() = default;
};

/* The rows wanted and the ef of a batch that is to return `sought` rows. */
[[nodiscard]] Choice choose_effort(const Situation &situation, Choice choice, uint32_t sought);

/* After that: the strategy that the batch begins with. */
[[nodiscard]] Choice choose_strategy(const Situation &situation, Choice choice, Probes &probes);

/* What to do after an attempt that was given up, or found too little: the cheapest of walking again
 * with what it learned, walking among the matches, and reading all. */
[[nodiscard]] Choice choose_again(const Situation &situation, Choice choice, const Attempt &attempt, Probes &probes);

/* Whether the chosen walk should go on until it has given `sought` rows. Otherwise reading all rows costs less. */
bool resuming_pays(const Situation &situation, Choice choice, uint32_t sought);

/* What is known by now, with the share of matches that the chosen strategy will meet. */
Outlook outlook_of_walk(const Situation &situation, const Choice &choice);

/* What a walk may cost, in the unit of SearchCosts; infinite: anything. */
double effort_limit(const Situation &situation, const Choice &choice);

/* Whether Situation::forced says which strategy a search with a filter takes. */
bool is_forced(const Situation &situation);

} /* namespace vecext::search */
