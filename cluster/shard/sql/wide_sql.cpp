/*
 * wide_sql.cpp: see wide_sql.h. The functions of scores are those of docs/server/queries.md,
 * "Queries", as type vecquery computes them for vectors that an index can hold.
 */
#include "shard/sql/wide_sql.h"

#include <algorithm>
#include <cmath>
#include <span>

#include "postgres/own_names.h"
#include "shard/sql/vector_sql.h"

namespace vecext::shard {

namespace {

using model::Distance;
using model::Vector;
using model::VectorParams;

/* The raw one, over the pieces a and b of two vectors. */
std::string similarity_of_pieces(const VectorParams &params)
{
	const auto product = [](const char *a, const char *b) {
		return "sum(" + postgres::own_call("inner_product(vector, vector)", {a, b}) + ")";
	};
	switch (params.distance) {
	case Distance::kEuclid:
		return "-sum(" + postgres::own_call("vector_l2_squared_distance(vector, vector)", {"a", "b"}) + ")";
	case Distance::kManhattan:
		return "-sum(a" + postgres::own_operator("<+>") + "b)";
	case Distance::kDot:
		break;
	case Distance::kCosine:
		if (has_own_cosine(params)) /* that of a zero vector is 0 */
			return "coalesce(" + product("a", "b") + " / nullif(sqrt(" + product("a", "a") + " * " + product("b", "b") +
				   "), 0), 0)";
		break;
	}
	return "-sum(a" + postgres::own_operator("<#>") + "b)";
}

std::string sigmoid(const std::string &x)
{
	return "0.5 * (" + x + " / (1 + abs(" + x + ")) + 1)";
}

/* A scorer as SQL over columns r1, r2, ... of similarities(). */
class ScoreSql {
public:
	ScoreSql(const VectorParams &params, const std::string &column, postgres::Parameters *parameters)
		: params_(params), column_(column), parameters_(parameters)
	{
	}

	/* Each once, however often it stands in the score. */
	const std::string &similarities() const { return similarities_; }

	std::string operator()(const Vector &vector) { return similarity(vector); }

	std::string operator()(const BestScore &query)
	{
		const std::string positive = greatest(query.positive), negative = greatest(query.negative);
		return "CASE WHEN " + positive + " > coalesce(" + negative + ", '-Infinity') THEN " + sigmoid(positive) +
			   " ELSE -" + sigmoid(negative) + " END";
	}

	std::string operator()(const SumScores &query)
	{
		std::string sum = "0";
		for (const Vector &vector : query.positive)
			sum += " + " + similarity(vector);
		for (const Vector &vector : query.negative)
			sum += " - " + similarity(vector);
		return sum;
	}

	std::string operator()(const Discovery &query)
	{
		std::string sum = sigmoid(similarity(query.target));
		for (size_t i = 0; i < query.positive.size(); i++)
			sum += " + sign(" + gap(query.positive[i], query.negative[i]) + ")";
		return sum;
	}

	std::string operator()(const Context &query)
	{
		std::string sum = "0";
		for (size_t i = 0; i < query.positive.size(); i++) {
			const std::string x = "least(" + gap(query.positive[i], query.negative[i]) + " - 1.1920929e-07, 0)";
			sum += " + " + x + " / (1 - " + x + ")"; /* x is not positive */
		}
		return sum;
	}

	std::string operator()(const Feedback &query)
	{
		std::string sum = parameters_->add_number(query.a) + " * " + similarity(query.target);
		for (size_t i = 0; i < query.examples.size(); i++)
			sum += " + " + parameters_->add_number(weight(query, i)) + " * " + similarity(query.examples[i]);
		return sum;
	}

private:
	std::string similarity(const Vector &example)
	{
		const auto &vector = std::get<model::DenseVector>(example);
		std::vector<std::span<const float>> pieces;
		for (size_t at = 0; at < vector.size(); at += kPieceDimensions)
			pieces.emplace_back(vector.data() + at, std::min(kPieceDimensions, vector.size() - at));
		const std::string name = "r" + std::to_string(++count_);
		similarities_ += std::string(similarities_.empty() ? "" : ", ") + "(SELECT " + similarity_of_pieces(params_) +
						 " FROM unnest(" + column_ + ", " + parameters_->add_vectors(pieces) +
						 ") AS pieces (a, b)) AS " + name;
		return name;
	}

	std::string gap(const Vector &positive, const Vector &negative)
	{
		const std::string better = similarity(positive);
		return better + " - " + similarity(negative);
	}

	std::string greatest(const std::vector<Vector> &vectors)
	{
		std::string list;
		for (const Vector &vector : vectors)
			list += (list.empty() ? "" : ", ") + similarity(vector);
		return list.empty() ? "NULL::float8" : "greatest(" + list + ")";
	}

	/* Of an example in all pairs that it is the better or the worse one of. */
	static double weight(const Feedback &query, size_t example)
	{
		double sum = 0;
		for (const double other : query.scores)
			if (const double difference = query.scores[example] - other; difference != 0)
				sum += std::copysign(std::pow(std::fabs(difference), query.b), difference);
		return query.c * sum;
	}

	const VectorParams &params_;
	const std::string &column_;
	postgres::Parameters *parameters_;
	std::string similarities_;
	size_t count_ = 0;
};

std::string distance_of(const VectorParams &params, const std::string &similarity)
{
	if (params.distance == Distance::kEuclid)
		return "sqrt(-" + similarity + ")";
	return (has_own_cosine(params) ? "1 - " : "-") + similarity;
}

} /* namespace */

std::string wide_distance_sql(const VectorParams &params, const std::string &column, const VectorScorer &scorer,
							  postgres::Parameters *parameters)
{
	ScoreSql score(params, column, parameters);
	const std::string value = std::visit(score, scorer);
	const bool is_plain = std::holds_alternative<Vector>(scorer);
	/* OFFSET 0: else PostgreSQL computes each as often as it is named. */
	return "(SELECT " + (is_plain ? distance_of(params, value) : "-(" + value + ")") + " FROM (SELECT " +
		   score.similarities() + " OFFSET 0) AS similarities WHERE " + column + " IS NOT NULL)";
}

} /* namespace vecext::shard */
