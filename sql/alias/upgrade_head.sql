-- vecext as extension vector: an update by way of the version "latest"

-- complain if script is sourced in psql, rather than via ALTER EXTENSION
\echo Use "ALTER EXTENSION vector UPDATE" to load this file. \quit

-- The parts up to upgrade_end.sql form one string, which is skipped if vecext owns the objects.
SET LOCAL vecext_script.statements = $statements$

