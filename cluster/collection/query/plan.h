/*
 * plan.h: what is to be done for the queries of one call: a forest of stages.
 *
 * A request and each of its prefetches, at every depth, become one stage. A stage
 * without sources asks the shards; one with sources works on the points that these
 * found. Planning checks the requests, turns ids into vectors, pushes the root's
 * filter down and excludes the points that served as examples; what is left to the
 * execution cannot be a caller's mistake, but for payloads and indexes.
 *
 * Stages share the filters of the levels above them, so that a plan takes no more than
 * a few times the memory of the requests.
 */
#pragma once

#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "collection/query/formula/formula.h"
#include "collection/query/filters.h"
#include "collection/query/inputs.h"
#include "collection/query/text_step.h"
#include "model/query.h"
#include "shard/read_request.h"
#include "shard/shard_schema.h"

namespace vecext::collection::queries {

/* No query: points by ascending id, score 1. */
struct ScrollStep {};

struct SearchStep {
	const shard::VectorColumn *vector;
	shard::VectorScorer scorer;
};

/* A nearest search for candidates, of which diverse ones are chosen. */
struct MmrStep {
	SearchStep search; /* its scorer is one vector */
	double diversity;
	uint64_t candidates_limit;
};

/* Works on the results of the stage's sources. */
struct FormulaStep {
	std::shared_ptr<const Formula> formula;
};

using Step = std::variant<ScrollStep, model::OrderByQuery, model::SampleQuery, SearchStep, MmrStep, model::FusionQuery,
						  FormulaStep, TextStep>;

struct Stage {
	Step step;
	std::vector<size_t> sources; /* places in Plan::stages, in the order of the prefetches */
	size_t height = 0;           /* 0 without sources, else one above the highest source */
	SharedFilters filters;       /* merged() when the shards are asked */
	model::SearchParams params;
	std::optional<float> score_threshold;
	uint64_t limit = 0, offset = 0;
	shard::Selection selection; /* nothing but at a root */
	/* Of what a SearchStep finds: fewer points than the limit, though there are more.
	 * For callers that put together answers of their own. */
	shard::Sieve sieve;
	bool with_prefetch_scores = false; /* the request's, at all of its stages */
};

struct Plan {
	std::vector<Stage> stages; /* sources before those that use them */
	std::vector<size_t> roots; /* of each request */
};

/* Of a call: its requests and all their prefetches. */
inline constexpr size_t kMaxStages = 16'384;

/* Throws wrong_input beyond kMaxStages. plan_queries() calls it too. */
void check_number_of_stages(const std::vector<model::QueryRequest> &requests);

/* `schema` outlives the plan. Throws bad_request or wrong_input for requests that say
 * nothing sensible, and what the vectors deserve: unknown_vector, wrong_dimension,
 * not_found, unsupported. What the inputs lack has been reported before, as Qdrant does. */
Plan plan_queries(const std::vector<model::QueryRequest> &requests, const QueryInputs &inputs,
				  const shard::ShardSchema &schema);

} /* namespace vecext::collection::queries */
