-- The trigger on the tables of a search replica (docs/reference/search-replica.md).

CREATE OR REPLACE FUNCTION vecext_guard_columns() RETURNS trigger AS 'MODULE_PATHNAME', 'vecext_guard_columns' LANGUAGE C;
