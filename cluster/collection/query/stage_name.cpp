/*
 * stage_name.cpp: see stage_name.h.
 */
#include "collection/query/stage_name.h"

#include <fmt/core.h>

namespace vecext::collection::queries {

namespace {

/* In the order of the alternatives. */
constexpr const char *kScorerNames[] = {"nearest", "best_score", "sum_scores", "discover", "context", "feedback"};
constexpr const char *kStepNames[] = {"scroll", "order_by", "sample", "search", "mmr", "fusion", "formula", "text"};
static_assert(std::size(kScorerNames) == std::variant_size_v<shard::VectorScorer>);
static_assert(std::size(kStepNames) == std::variant_size_v<Step>);

} /* namespace */

std::string stage_name(size_t place, const Stage &stage)
{
	if (const auto *search = std::get_if<SearchStep>(&stage.step))
		return fmt::format("stage {}: {} \"{}\" limit {}", place, kScorerNames[search->scorer.index()],
						   search->vector->name, stage.limit);
	if (const auto *text = std::get_if<TextStep>(&stage.step))
		return fmt::format("stage {}: text \"{}\" limit {}", place, text->field, stage.limit);
	const char *name = kStepNames[stage.step.index()];
	if (const auto *fusion = std::get_if<model::FusionQuery>(&stage.step))
		name = fusion->kind == model::FusionQuery::kRrf ? "rrf" : "dbsf";
	return fmt::format("stage {}: {}", place, name);
}

} /* namespace vecext::collection::queries */
