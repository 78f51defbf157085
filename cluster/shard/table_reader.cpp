/*
 * table_reader.cpp: see table_reader.h.
 */
#include "shard/table_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>

#include "model/rows.h"
#include "shard/attached/status.h"
#include "shard/attached/table.h"
#include "shard/journal/changed_ids.h"
#include "shard/row_reader.h"
#include "shard/sql/column_bytes.h"
#include "shard/sql/read_results.h"
#include "shard/sql/read_statements.h"
#include "shard/sql/search_settings.h"
#include "shard/sql/vector_sql.h"
#include "tracing/recorder.h"
#include "tracing/span.h"

namespace vecext::shard {

using model::Deadline;
using postgres::Result;

namespace {

template <class Read>
concept PageRead = std::same_as<Read, ScrollPage> || std::same_as<Read, OrderedPage> || std::same_as<Read, Sample>;

void describe_search(const VectorColumn &vector, const VectorSearch &search, const postgres::Extension &extension)
{
	const tracing::SpanRef span = tracing::own_span();
	span.set_flag(tracing::kExactKey, search.exact);
	if (!search.exact && !vector.sparse)
		span.set_number(tracing::kEfKey, static_cast<int64_t>(least_ef(search, extension)));
}

/* It has an answer() for each request, or two where the kinds of table differ. */
class TableReader {
public:
	using Records = std::vector<model::Record>;

	TableReader(postgres::Pool &pool, Deadline deadline) : pool_(pool), deadline_(deadline) {}

	Records answer(const OwnTarget &target, const Retrieval &read) { return retrieve(target, read); }

	/* The plan of a lookup from another collection would count the rows that a policy hides. */
	Records answer(const AttachedTarget &target, const Retrieval &read)
	{
		const tracing::SpanRef span = tracing::current();
		std::optional<tracing::Within> hidden;
		if (target.schema.shape.attached->hides_rows && span && span.recorder->wants_plans())
			hidden.emplace(tracing::SpanRef());
		return retrieve(target, read);
	}

	FactsRead::Answer answer(const ReadTarget &target, const FactsRead &read)
	{
		const PointStatement statement = facts_statement(target, read);
		return read_facts(execute(statement), statement.columns, read);
	}

	VectorSearch::Answer answer(const OwnTarget &target, const VectorSearch &search)
	{
		return run_search(target, search, Sorting::kAllowed);
	}

	/* A generic plan expects 0.5 % of the rows in any range of a column, and would sort them however many they are.
 * Vector Search chooses its strategy when it knows the values. */
	VectorSearch::Answer answer(const AttachedTarget &target, const VectorSearch &search)
	{
		const bool is_filtered_walk = search.filter && !search.exact && !target.schema.vector(search.vector).sparse;
		return run_search(target, search, is_filtered_walk ? Sorting::kDisabled : Sorting::kAllowed);
	}

	template <class Target> TextSearch::Answer answer(const Target &target, const TextSearch &search)
	{
		const PointStatement statement = search_statement(target, search);
		return read_scored(execute(statement), statement.columns,
						   [](double distance) { return static_cast<float>(-distance); });
	}

	/* A page that comes out short is tried again among more matches, and at last with an ordinary plan. */
	template <PageRead Page> Records answer(const OwnTarget &target, const Page &page)
	{
		constexpr uint64_t kGrowth = 4, kTries = 3;
		SplitFilter split = page.filter ? split_off_wide_conditions(*page.filter) : SplitFilter{};
		const bool can_split = !split.wide.must.empty() && direct_query(target, split.rest);
		for (uint64_t i = 0; can_split && i < kTries && page.limit < target.points / split.one_in / 4; i++) {
			if (auto found = try_page(page_statement(target, page, split), page))
				return *std::move(found);
			split.one_in *= kGrowth;
		}
		return try_page(page_statement(target, page, {page.filter}), page).value();
	}

	template <PageRead Page> Records answer(const AttachedTarget &target, const Page &page)
	{
		return try_page(page_statement(target, page), page).value();
	}

	uint64_t answer(const OwnTarget &target, const PointCount &count)
	{
		if (!count.filter && target.schema.shape.takes_sql_writes)
			return select_number(total_points_statement(target));
		const uint64_t points = select_number(count_statement(target, count, cheapest_form(target, count.filter)));
		return count.exact ? points : std::min(points, target.points);
	}

	uint64_t answer(const AttachedTarget &target, const PointCount &count)
	{
		return select_number(count_statement(target, count));
	}

	FacetCount::Answer answer(const OwnTarget &target, const FacetCount &facet)
	{
		return read_facet(execute(facet_statement(target, facet, cheapest_form(target, facet.filter))), facet.limit);
	}

	FacetCount::Answer answer(const AttachedTarget &target, const FacetCount &facet)
	{
		return read_facet(execute(facet_statement(target, facet)), facet.limit);
	}

	ShardStatus answer(const OwnTarget &target, const StatusRead &)
	{
		ShardStatus status;
		status.points = target.points;
		status.table_bytes = select_number(table_bytes_statement(target));
		add_column_bytes(target, &status);
		return status;
	}

	ShardStatus answer(const AttachedTarget &target, const StatusRead &read)
	{
		ShardStatus status = attached_status(pool_, target.schema.shape, target.points, read, deadline_);
		if (read.with_bytes)
			add_column_bytes(target, &status);
		return status;
	}

	ChangedIds answer(const ReadTarget &target, const ChangesRead &read)
	{
		return read_changed_ids(pool_, target.collection, target.shard, read, deadline_);
	}

	Rows answer(const OwnTarget &target, const RowRead &read)
	{
		if (read.query->kind == rows::Read::kCount && read.query->conditions.empty() && !read.filter)
			return {{}, target.schema.shape.takes_sql_writes ? answer(target, PointCount()) : target.points};
		return read_shard_rows(pool_, target, read, deadline_);
	}

	static Rows answer(const AttachedTarget &, const RowRead &)
	{
		throw model::bad_request("SQL reads an attached table directly");
	}

private:
	enum class Sorting : uint8_t { kAllowed, kDisabled };

	Result execute(const postgres::Statement &statement)
	{
		return pool_.execute(deadline_, statement.sql, statement.parameters);
	}

	uint64_t select_number(const postgres::Statement &statement)
	{
		return std::max<int64_t>(execute(statement).integer(0, 0), 0);
	}

	Records retrieve(const ReadTarget &target, const Retrieval &read)
	{
		const PointStatement statement = retrieval_statement(target, read);
		return statement.columns.records(execute(statement));
	}

	template <class Target>
	VectorSearch::Answer run_search(const Target &target, const VectorSearch &search, Sorting sorting)
	{
		const VectorColumn &vector = target.schema.vector(search.vector);
		const PointStatement statement = search_statement(target, search);
		describe_search(vector, search, target.extension);
		const Result result = pool_.run(deadline_, [&](postgres::Connection &connection) {
			apply_search_settings(vector, search, &connection);
			if (sorting == Sorting::kAllowed)
				return connection.execute(statement.sql, statement.parameters, deadline_);
			connection.set("enable_sort", "off");
			Result found = connection.execute(statement.sql, statement.parameters, deadline_);
			connection.set("enable_sort", "on");
			return found;
		});
		return read_scored(result, statement.columns,
						   [&](double distance) { return score_of(vector.params, search.scorer, distance); });
	}

	template <PageRead Page> std::optional<Records> try_page(const PointStatement &statement, const Page &page)
	{
		const Result result = execute(statement);
		if (lacks_an_id(result))
			return std::nullopt;
		if constexpr (std::same_as<Page, OrderedPage>)
			return read_ordered(result, statement.columns, page.type);
		return statement.columns.records(result);
	}

	/* Payload indexes know neither vectors nor ids. But if those rule out few points, these can be subtracted. */
	FilterDifference cheapest_form(const OwnTarget &target, const SharedFilter &filter)
	{
		if (!filter || target.points <= kFewPoints)
			return {filter};
		FilterDifference difference = as_difference(*filter);
		if (!difference.surplus || !is_whole_filter(direct_query(target, difference.whole)))
			return {filter};
		const uint64_t many = std::bit_floor(target.points / 4);
		const bool are_few = execute(more_than_statement(target, *difference.surplus, many)).rows() == 0;
		return are_few ? difference : FilterDifference{filter};
	}

	void add_column_bytes(const ReadTarget &target, ShardStatus *status)
	{
		const ColumnBytes bytes = sampled_column_bytes(pool_, target.table, target.schema, status->points, deadline_);
		status->live = LiveBytes{bytes.elements, bytes.payloads};
		for (const VectorColumn &vector : target.schema.vectors)
			if (vector.varies_in_size())
				status->sampled_bytes += bytes.stored.at(vector.name);
	}

	postgres::Pool &pool_;
	const Deadline deadline_;
};

} /* namespace */

ReadAnswer read_table(postgres::Pool &pool, const OwnTarget &target, const ReadRequest &request, Deadline deadline)
{
	TableReader reader(pool, deadline);
	return std::visit([&](const auto &read) -> ReadAnswer { return reader.answer(target, read); }, request);
}

ReadAnswer read_table(postgres::Pool &pool, const AttachedTarget &target, const ReadRequest &request, Deadline deadline)
{
	TableReader reader(pool, deadline);
	return std::visit([&](const auto &read) -> ReadAnswer { return reader.answer(target, read); }, request);
}

} /* namespace vecext::shard */
