/*
 * leader_statement.cpp: see leader_statement.h.
 */
#include "shard/journal/leader_statement.h"

#include "shard/journal/replica_rows.h"
#include "shard/journal/retention.h"

namespace vecext::shard {

namespace {

/* Each row of the result ends in the totals. If no row was changed, one has only those. */
constexpr char kLeaderSql[] = R"(WITH changed AS ({update}, {size} AS size, {returned}),
total AS (SELECT coalesce(sum(added), 0) AS added, count(*) > {most_ids} AS overflows,
	greatest(sum(size), (count(*) + {entry_ids}) * {id_weight}) AS weight FROM changed),
noted AS (INSERT INTO qdrant_storage.journal SELECT {key}, {operation}, {epoch}, {request}, clock_timestamp(), weight,
	ARRAY(SELECT id FROM changed WHERE NOT overflows), {missing}, {resume} FROM total),
counted AS (UPDATE qdrant_storage.shards SET epoch = {epoch}, {advance}, points = points + added,
	base_epoch = CASE WHEN overflows THEN {epoch} ELSE base_epoch END,
	base_operation = CASE WHEN overflows THEN {operation} ELSE base_operation END
	FROM total WHERE {own} RETURNING points, weight, overflows)
SELECT {returned}, counted.* FROM counted LEFT JOIN changed AS t ON {has_followers})";

enum Total : uint8_t { kTotalPoints, kTotalWeight, kTotalOverflows };

journal::Rows rows_written_by(const UpdateStatement &update, const ShardSchema &schema)
{
	using enum UpdateStatement::Effect;
	journal::Rows rows;
	rows.set_kind(update.effect == kRows       ? journal::Rows::WHOLE
				  : update.effect == kDeletion ? journal::Rows::DELETED
											   : journal::Rows::PARTIAL);
	if (update.effect == kRows || update.effect == kPayloads)
		rows.set_payloads("");
	add_vector_columns(schema, update.vectors, &rows);
	return rows;
}

std::string row_size_sql(const Columns &columns)
{
	std::string sum;
	for (const std::string &column : columns)
		sum += fmt::format("{}coalesce(pg_column_size(t.{}), 0)", sum.empty() ? "" : " + ", column);
	return sum;
}

/* Also writes the id's bytes to `field`. */
std::string add_optional_id(const std::optional<model::PointId> &id, postgres::Parameters *parameters,
							std::string *field)
{
	if (!id)
		return "NULL";
	std::string placeholder = parameters->add_point_id(*id);
	*field = parameters->value(parameters->size() - 1);
	return placeholder;
}

} /* namespace */

LeaderStatement::LeaderStatement(const ReplicaTables &tables, const ShardSchema &schema, const Operation &operation,
								 UpdateStatement update, Statements *out)
{
	journal::Entry *entry = change_.mutable_entry();
	encode_position(operation.position, entry->mutable_position());
	entry->set_request(std::string(operation.request.begin(), operation.request.end()));
	*change_.mutable_rows() = rows_written_by(update, schema);
	const Columns written = columns_of(change_.rows());
	const Columns returned = operation.has_followers ? written : Columns{"id"};
	row_columns_ = static_cast<int>(returned.size());

	using fmt::arg;
	postgres::Parameters *parameters = &update.parameters;
	const std::string number = add_unsigned(parameters, operation.position.operation);
	std::string sql =
		fmt::format(fmt::runtime(kLeaderSql), arg("update", update.sql), arg("size", row_size_sql(written)),
					arg("returned", select_list(returned)), arg("key", tables.key), arg("own", in_last_lap(tables.own)),
					arg("most_ids", operation.has_followers ? uint64_t{INT64_MAX} : Retention::kMostIds),
					arg("entry_ids", Retention::kEntryIds), arg("id_weight", operation.id_weight),
					arg("has_followers", operation.has_followers),
					arg("epoch", add_unsigned(parameters, operation.position.epoch)), arg("operation", number),
					arg("advance", assign_operation(number)), arg("request", parameters->add(entry->request(), "uuid")),
					arg("missing", add_optional_id(update.missing, parameters, entry->mutable_missing())),
					arg("resume", add_optional_id(update.resume, parameters, entry->mutable_resume())));
	out->push_back({std::move(update.parameters), std::move(sql)});
}

journal::Change LeaderStatement::change(const postgres::Result &result)
{
	change_.set_points(unsigned_at(result, 0, row_columns_ + kTotalPoints));
	change_.mutable_entry()->set_weight(unsigned_at(result, 0, row_columns_ + kTotalWeight));
	for (int row = 0; row < result.rows() && !result.is_null(row, 0); row++)
		take_row(result, row, change_.mutable_rows());
	return std::move(change_);
}

bool LeaderStatement::overflowed(const postgres::Result &result) const
{
	return result.boolean(0, row_columns_ + kTotalOverflows);
}

} /* namespace vecext::shard */
