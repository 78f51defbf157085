/*
 * scorer_sql.h: a scorer as the right operand of a distance operator. That is a vector, or
 * a call of one of vecquery's constructors.
 */
#pragma once

#include <string>

#include "postgres/binary.h"
#include "shard/vector_scorer.h"

namespace vecext::shard {

/* A visitor of VectorScorer. `vectors` writes one() vector and a list() of them as SQL. */
template <class Vectors> struct ScorerSql {
	Vectors vectors;
	postgres::Parameters *parameters;

	static std::string open_call(const std::string &kind) { return Vectors::kConstructorPrefix + kind + "("; }

	std::string operator()(const model::Vector &vector) const { return vectors.one(vector); }

	std::string operator()(const BestScore &query) const
	{
		const std::string positive = vectors.list(query.positive);
		return open_call("best_score") + positive + ", " + vectors.list(query.negative) + ")";
	}

	std::string operator()(const SumScores &query) const
	{
		const std::string positive = vectors.list(query.positive);
		return open_call("sum_scores") + positive + ", " + vectors.list(query.negative) + ")";
	}

	std::string operator()(const Discovery &query) const
	{
		const std::string target = vectors.one(query.target), positive = vectors.list(query.positive);
		return open_call("discover") + target + ", " + positive + ", " + vectors.list(query.negative) + ")";
	}

	std::string operator()(const Context &query) const
	{
		const std::string positive = vectors.list(query.positive);
		return open_call("context") + positive + ", " + vectors.list(query.negative) + ")";
	}

	std::string operator()(const Feedback &query) const
	{
		std::string sql = open_call("feedback") + vectors.one(query.target);
		sql += ", " + vectors.list(query.examples);
		sql += ", " + parameters->add_numbers(query.scores);
		for (const double coefficient : {query.a, query.b, query.c})
			sql += ", " + parameters->add_number(coefficient);
		return sql + ")";
	}
};

} /* namespace vecext::shard */
