/*
 * row_digests.cpp: see row_digests.h. Peers of different versions compare digests, so their formula
 * is part of the peer protocol.
 */
#include "shard/row_digests.h"

#include <algorithm>

#include "postgres/own_names.h"
#include "shard/journal/replica_sql.h"
#include "shard/sql/vector_sql.h"

namespace vecext::shard {

namespace {

constexpr char kDigestsSql[] = R"(SELECT s.epoch, s.operation, s.stamp,
	s.copy_from IS NULL AND NOT EXISTS (SELECT FROM qdrant_storage.backlog WHERE {own}),
	(SELECT string_agg({id} || substr(sha256({row}), 1, 8), ''::bytea ORDER BY id)
		FROM (SELECT * FROM {table} WHERE {chosen} ORDER BY id LIMIT {most}) AS t),
	{touched}
FROM qdrant_storage.shards s WHERE {own})";

/* If the journal does not lead back to the position, any id may have been touched. */
constexpr char kTouchedSql[] =
	R"(CASE WHEN ({epoch}, {operation}) IN ((s.epoch, s.operation), (s.base_epoch, s.base_operation))
		OR {operation} > s.base_operation AND EXISTS (
			SELECT FROM qdrant_storage.journal WHERE {own} AND operation = {operation} AND epoch = {epoch})
	THEN ARRAY(SELECT unnest({ids})
		INTERSECT SELECT unnest(ids) FROM qdrant_storage.journal WHERE {own} AND operation > {operation})
	ELSE {ids} END)";

/* The binary form of an array names the type of its elements, whose number differs between databases. */
std::string sent_vector_sql(const VectorColumn &vector)
{
	const std::string type = column_type(vector);
	if (type.ends_with("[]"))
		return fmt::format("(SELECT string_agg({}, ''::bytea ORDER BY place)"
						   " FROM unnest({}) WITH ORDINALITY AS u (piece, place))",
						   postgres::own_call("vector_send(vector)", {"piece"}), vector.column);
	return postgres::own_call(fmt::format("{0}_send({0})", type.substr(0, type.find('('))), {vector.column});
}

std::string sent_id_sql()
{
	return postgres::own_call("point_id_send(point_id)", {"id"});
}

std::string digested_row_sql(const ShardSchema &schema, const Columns &columns)
{
	std::string sql = sent_id_sql() + " || int8send(version) || sha256(jsonb_send(payload))";
	for (const std::string &column : columns) {
		const auto vector = std::ranges::find(schema.vectors, column, &VectorColumn::column);
		if (vector == schema.vectors.end())
			throw replica_busy("the collection's vectors are being changed");
		sql += fmt::format(" || sha256(coalesce({}, ''::bytea))", sent_vector_sql(*vector));
	}
	return sql;
}

model::RowDigests row_digests_in(const postgres::Result &result)
{
	enum { kEpoch, kOperation, kStamp, kIsWhole, kRows, kTouched };
	constexpr size_t kId = postgres::kPointIdBytes, kDigest = sizeof(uint64_t);
	if (result.rows() == 0 || !result.boolean(0, kIsWhole))
		throw replica_busy("the replica is being repaired or dropped");
	model::RowDigests digests{{unsigned_at(result, 0, kEpoch), unsigned_at(result, 0, kOperation)},
							  unsigned_at(result, 0, kStamp)};
	for (std::string_view rows = result.bytes(0, kRows); !rows.empty(); rows.remove_prefix(kId + kDigest))
		digests.rows.emplace_hint(digests.rows.end(), postgres::read_point_id(rows.substr(0, kId)),
								  static_cast<uint64_t>(postgres::read_int64(rows.substr(kId, kDigest))));
	for (const std::string_view id : values_of(list_of(result.bytes(0, kTouched))))
		digests.touched.push_back(postgres::read_point_id(id));
	return digests;
}

} /* namespace */

model::RowDigests read_row_digests(postgres::Pool &pool, uint64_t collection, const LocalShard &shard,
								   const ShardSchema &schema, const model::DigestRequest &request,
								   model::Deadline deadline)
{
	postgres::Parameters parameters(pool.types());
	const std::string own = fmt::format("collection = {} AND shard = {}", collection, shard.id());
	std::string chosen = "true", touched = "'{}'::" + postgres::type_sql("point_id[]");
	if (!request.ids.empty()) {
		const std::string ids = parameters.add_point_ids(request.ids),
						  epoch = add_unsigned(&parameters, request.since.epoch),
						  operation = add_unsigned(&parameters, request.since.operation);
		chosen = "id" + postgres::own_operator("=") + "ANY (" + ids + ")";
		touched = fmt::format(fmt::runtime(kTouchedSql), fmt::arg("own", own), fmt::arg("ids", ids),
							  fmt::arg("epoch", epoch), fmt::arg("operation", operation));
	} else if (request.after) {
		chosen = "id" + postgres::own_operator(">") + parameters.add_point_id(*request.after);
	}
	const std::string sql = fmt::format(
		fmt::runtime(kDigestsSql), fmt::arg("own", own), fmt::arg("table", shard.table()),
		fmt::arg("row", digested_row_sql(schema, request.columns)), fmt::arg("chosen", chosen),
		fmt::arg("id", sent_id_sql()), fmt::arg("most", model::DigestRequest::kPage), fmt::arg("touched", touched));
	return row_digests_in(pool.execute(deadline, sql, parameters));
}

} /* namespace vecext::shard */
