/*
 * replica_rows.h: rows on their way from one replica's table to another's.
 *
 * Values stay in PostgreSQL's binary format, so they arrive exactly, whatever their type is.
 */
#pragma once

#include <span>
#include <string>
#include <vector>

#include "shard/journal/replica_sql.h"

namespace vecext::shard {

/* Gives rows that are still empty these vector columns. */
void add_vector_columns(const ShardSchema &schema, const Columns &columns, journal::Rows *rows);

/* The columns that the rows carry, beginning with "id". */
Columns columns_of(const journal::Rows &rows);
std::string select_list(const Columns &columns); /* "t.id, t.version" */

/* Adds a row of a result that begins with columns_of(). Returns its bytes. */
size_t take_row(const postgres::Result &result, int row, journal::Rows *rows);

/* Both keep shards.points right. They skip dropped columns, and throw replica_busy() for columns
 * that are not adopted yet. */

/* Takes the rows out of the changes, and arrives at the last one. Raises kRowsDiverged if a row that must exist does
 * not. */
void write_changes(const ReplicaTables &tables, const AdoptedSchema &adopted, std::span<journal::Change> changes,
				   Statements *out);

/* Makes the rows that meet the condition in `scope` equal to `rows`. Equal ones are not written. */
void replace_rows(const ReplicaTables &tables, const AdoptedSchema &adopted, postgres::Statement scope,
				  const journal::Rows &rows, Statements *out);

/* Sets the position. Raises kRowsDiverged if the replica is whole and has another number of points. */
postgres::Statement arrive_at(const ReplicaTables &tables, replica::Position position, uint64_t points);

} /* namespace vecext::shard */
