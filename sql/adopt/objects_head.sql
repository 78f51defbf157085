-- vecext in the place of pgvector: vecext-adopt runs this as an update from the version "pgvector"

-- complain if script is sourced in psql
\echo Use vecext-adopt to load this file. \quit

-- The parts of sql/extension form one string, which objects_end.sql runs.
SET LOCAL vecext_script.statements = $statements$

