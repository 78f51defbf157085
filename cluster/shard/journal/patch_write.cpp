/*
 * patch_write.cpp: a target applies a patch.
 *
 * The patch may have been made for an older backlog and cursor. So what stays outdated is
 * computed here, from the present ones.
 */
#include "shard/journal/journal.h"
#include "postgres/own_names.h"
#include "shard/journal/patch.h"
#include "shard/journal/replica_rows.h"

namespace vecext::shard {

using postgres::Statement;

namespace {

/* Deletes the entries after the common position. Their ids and those of the source's entries join
 * the backlog, unless the patch covers them or the copy has yet to reach them. Covered ids are
 * looked up one by one: a join that was planned for an empty backlog would take quadratic time. */
Statement rewind_journal(const ReplicaTables &tables, const journal::Patch &patch, std::string_view copy_from)
{
	std::string touched;
	for (const journal::Entry &entry : patch.entries())
		touched += entry.ids();
	Statement rewind;
	const std::string common = add_unsigned(&rewind.parameters, patch.common().operation());
	const std::string theirs = add_list(&rewind.parameters, touched, "point_id");
	const std::string covered = add_list(&rewind.parameters, patch.covered(), "point_id");
	const std::string is_copied =
		copy_from.empty() ? "true" : "id" + postgres::own_operator("<") + add_id(&rewind.parameters, copy_from);
	rewind.sql = fmt::format(
		"WITH undone AS (DELETE FROM qdrant_storage.journal WHERE {0} AND operation > {2} RETURNING ids),"
		" repaired AS (DELETE FROM qdrant_storage.backlog WHERE ctid = ANY (ARRAY("
		"SELECT (SELECT ctid FROM qdrant_storage.backlog WHERE {0} AND id{6}u.id) FROM unnest({4}) AS u (id))))"
		" INSERT INTO qdrant_storage.backlog SELECT {1}, id FROM (SELECT unnest(ids) FROM undone"
		" UNION ALL SELECT unnest({3}) EXCEPT SELECT unnest({4})) AS outdated (id) WHERE {5} ON CONFLICT DO NOTHING",
		tables.own, tables.key, common, theirs, covered, is_copied, postgres::own_operator("="));
	return rewind;
}

Statement restart_journal(const ReplicaTables &tables, const journal::Position &base)
{
	Statement restart;
	const std::string epoch = add_unsigned(&restart.parameters, base.epoch());
	restart.sql = fmt::format("WITH undone AS (DELETE FROM qdrant_storage.journal WHERE {0})"
							  " UPDATE qdrant_storage.shards SET base_epoch = {1}, base_operation = {2} WHERE {0}",
							  tables.own, epoch, add_unsigned(&restart.parameters, base.operation()));
	return restart;
}

void write_range(const ReplicaTables &tables, const AdoptedSchema &adopted, const journal::Patch::Range &range,
				 Statements *out)
{
	Statement scope;
	scope.sql = "id" + postgres::own_operator(">=") + add_id(&scope.parameters, range.from());
	if (!range.before().empty())
		scope.sql += " AND id" + postgres::own_operator("<") + add_id(&scope.parameters, range.before());
	replace_rows(tables, adopted, std::move(scope), range.rows(), out);
}

/* At the table's end, the cursor waits at the highest id until the backlog is empty. */
Statement move_copy_cursor(const ReplicaTables &tables, const journal::Patch::Range &range)
{
	Statement cursor;
	cursor.sql =
		fmt::format("UPDATE qdrant_storage.shards SET copy_from = {} WHERE {}",
					add_id(&cursor.parameters, range.before().empty() ? kHighestId : range.before()), tables.own);
	return cursor;
}

/* The count is copied too, since a wrong one may have been the reason for the copy. */
Statement end_full_copy(const ReplicaTables &tables, uint64_t points)
{
	Statement end;
	end.sql = fmt::format("UPDATE qdrant_storage.shards SET copy_from = NULL, points = {1} WHERE {0}"
						  " AND NOT EXISTS (SELECT FROM qdrant_storage.backlog WHERE {0})",
						  tables.own, add_unsigned(&end.parameters, points));
	return end;
}

} /* namespace */

void write_patch(const ReplicaTables &tables, const AdoptedSchema &adopted, const replica::Status &status,
				 const journal::Patch &patch, Statements *out)
{
	std::string copy_from(kLowestId);
	if (patch.has_common()) {
		copy_from = decode_wanted(status.wanted).copy_from();
		out->push_back(rewind_journal(tables, patch, copy_from));
	} else {
		out->push_back(restart_journal(tables, patch.position()));
		out->push_back(begin_full_copy(tables));
	}
	out->push_back(insert_entries(tables, {patch.entries().data(), static_cast<size_t>(patch.entries_size())}));

	Statement covered;
	covered.sql =
		"id" + postgres::own_operator("=") + "ANY (" + add_list(&covered.parameters, patch.covered(), "point_id") + ")";
	replace_rows(tables, adopted, std::move(covered), patch.rows(), out);
	if (patch.has_range() && patch.rewrites() && copy_from.empty()) {
		write_range(tables, adopted, patch.range(), out);
		out->push_back(end_full_copy(tables, patch.points()));
	} else if (patch.has_range() && patch.range().from() == copy_from) {
		write_range(tables, adopted, patch.range(), out);
		out->push_back(move_copy_cursor(tables, patch.range()));
		if (patch.range().before().empty())
			out->push_back(end_full_copy(tables, patch.points()));
	}
	out->push_back(arrive_at(tables, decode_position(patch.position()), patch.points()));
}

Statement begin_full_copy(const ReplicaTables &tables)
{
	return {.sql = fmt::format("WITH cleared AS (DELETE FROM qdrant_storage.backlog WHERE {0})"
							   " UPDATE qdrant_storage.shards SET copy_from = '0' WHERE {0}",
							   tables.own)};
}

} /* namespace vecext::shard */
