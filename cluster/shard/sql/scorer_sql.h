/*
 * scorer_sql.h: a scorer as the right operand of a distance operator. That is a vector, or
 * a call of one of vecquery's constructors.
 */
#pragma once

#include <fmt/core.h>

#include <string>

#include "postgres/binary.h"
#include "postgres/own_names.h"
#include "shard/vector_scorer.h"

namespace vecext::shard {

/* A visitor of VectorScorer. `vectors` writes one() vector and a list() of them as SQL. */
template <class Vectors> struct ScorerSql {
	Vectors vectors;
	postgres::Parameters *parameters;

	/* In `types`, {0} stands for the type of the vectors. */
	static std::string call(const char *kind, std::string_view types, const std::vector<std::string> &arguments)
	{
		return postgres::own_call(fmt::format("{}{}({})", Vectors::kConstructorPrefix, kind,
											  fmt::format(fmt::runtime(types), Vectors::kType)),
								  arguments);
	}

	std::string operator()(const model::Vector &vector) const { return vectors.one(vector); }

	std::string operator()(const BestScore &query) const
	{
		return call("best_score", "{0}[], {0}[]", {vectors.list(query.positive), vectors.list(query.negative)});
	}

	std::string operator()(const SumScores &query) const
	{
		return call("sum_scores", "{0}[], {0}[]", {vectors.list(query.positive), vectors.list(query.negative)});
	}

	std::string operator()(const Discovery &query) const
	{
		return call("discover", "{0}, {0}[], {0}[]",
					{vectors.one(query.target), vectors.list(query.positive), vectors.list(query.negative)});
	}

	std::string operator()(const Context &query) const
	{
		return call("context", "{0}[], {0}[]", {vectors.list(query.positive), vectors.list(query.negative)});
	}

	std::string operator()(const Feedback &query) const
	{
		return call("feedback", "{0}, {0}[], double precision[], double precision, double precision, double precision",
					{vectors.one(query.target), vectors.list(query.examples), parameters->add_numbers(query.scores),
					 parameters->add_number(query.a), parameters->add_number(query.b),
					 parameters->add_number(query.c)});
	}
};

} /* namespace vecext::shard */
