/*
 * read_results.cpp: see read_results.h.
 */
#include "shard/sql/read_results.h"

#include <simdjson.h>

#include <algorithm>
#include <tuple>

#include "base/scheduling/memory_account.h"
#include "model/rows.h"
#include "postgres/nul_escape.h"

namespace vecext::shard {

using postgres::Result;

namespace {

model::FacetHit facet_hit(simdjson::dom::element hit)
{
	model::FacetHit read;
	read.count = hit["count"].get_uint64();
	const simdjson::dom::element value = hit["value"];
	if (value.is_string())
		read.value = std::string(std::string_view(value.get_string()));
	else if (value.is_bool())
		read.value = bool(value.get_bool());
	else
		read.value = int64_t(value.get_int64());
	return read;
}

std::vector<model::FacetHit> facet_hits(const Result &result, int column)
{
	std::vector<model::FacetHit> hits;
	if (result.is_null(0, column))
		return hits;
	constexpr uint64_t kValuesPerHit = 5;
	scheduling::charge_answer(scheduling::count_json_values(result.bytes(0, column)) / kValuesPerHit *
							  scheduling::kFoundRowBytes);
	simdjson::dom::parser parser;
	const simdjson::dom::array list = parser.parse(postgres::unescape_json(result.text(0, column)));
	for (const simdjson::dom::element hit : list)
		hits.push_back(facet_hit(hit));
	return hits;
}

std::vector<model::FacetHit> subtract_hits(std::vector<model::FacetHit> hits, std::vector<model::FacetHit> surplus,
										   uint64_t limit)
{
	using model::FacetHit;
	if (surplus.empty())
		return hits;
	std::ranges::sort(surplus, {}, &FacetHit::value);
	for (FacetHit &hit : hits)
		for (const FacetHit &same : std::ranges::equal_range(surplus, hit.value, {}, &FacetHit::value))
			hit.count -= same.count;
	std::erase_if(hits, [](const FacetHit &hit) { return hit.count == 0; });
	std::ranges::sort(hits, [](const FacetHit &a, const FacetHit &b) {
		return std::tie(b.count, a.value) < std::tie(a.count, b.value);
	});
	hits.resize(std::min<uint64_t>(hits.size(), limit));
	return hits;
}

} /* namespace */

std::vector<model::ScoredPoint> read_scored(const Result &result, const PointColumns &columns,
											const std::function<float(double)> &score)
{
	std::vector<model::ScoredPoint> points;
	points.reserve(static_cast<size_t>(result.rows()));
	for (int row = 0; row < result.rows() && !result.is_null(row, 2); row++) {
		model::ScoredPoint &point = points.emplace_back();
		point.id = postgres::read_point_id(result.bytes(row, 0));
		point.version = static_cast<uint64_t>(result.integer(row, 1));
		point.score = score(postgres::read_float8(result.bytes(row, 2)));
		point.payload = columns.payload(result, row, 3);
		point.vectors = columns.vectors(result, row, 3);
	}
	return points;
}

std::vector<model::Record> read_ordered(const Result &result, const PointColumns &columns, model::PayloadFieldType type)
{
	std::vector<model::Record> records = columns.records(result);
	const int last = PQnfields(result.get()) - 1;
	for (int row = 0; row < result.rows(); row++) {
		model::Record &record = records[static_cast<size_t>(row)];
		if (type == model::PayloadFieldType::kFloat)
			record.order_value = postgres::read_float8(result.bytes(row, last));
		else
			record.order_value = result.integer(row, last);
	}
	return records;
}

std::vector<PointFacts> read_facts(const Result &result, const PointColumns &columns, const FactsRead &read)
{
	const int first = PQnfields(result.get()) - static_cast<int>(read.conditions.size());
	std::vector<PointFacts> facts(static_cast<size_t>(result.rows()));
	for (int row = 0; row < result.rows(); row++) {
		PointFacts &point = facts[static_cast<size_t>(row)];
		point.id = postgres::read_point_id(result.bytes(row, 0));
		point.payload = columns.payload(result, row, 1);
		for (int i = 0; i < static_cast<int>(read.conditions.size()); i++)
			point.conditions.push_back(!result.is_null(row, first + i) && result.boolean(row, first + i));
	}
	return facts;
}

std::vector<model::FacetHit> read_facet(const Result &result, uint64_t limit)
{
	if (PQnfields(result.get()) == 1)
		return facet_hits(result, 0);
	return subtract_hits(facet_hits(result, 0), facet_hits(result, 1), limit);
}

std::vector<Row> rows_of_result(const Result &result)
{
	std::vector<Row> found(static_cast<size_t>(result.rows()));
	for (int i = 0; i < result.rows(); i++) {
		Row &row = found[static_cast<size_t>(i)];
		row.id = postgres::read_point_id(result.bytes(i, 0));
		for (int column = 1; column < PQnfields(result.get()); column++)
			rows::put_field(row.fields, result.is_null(i, column) ? rows::Field() : result.bytes(i, column));
	}
	return found;
}

bool lacks_an_id(const Result &result)
{
	for (int row = 0; row < result.rows(); row++)
		if (result.is_null(row, 0))
			return true;
	return false;
}

} /* namespace vecext::shard */
