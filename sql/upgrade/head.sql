-- vecext as extension @NAME@: an update

-- complain if script is sourced in psql, rather than via ALTER EXTENSION
\echo Use "ALTER EXTENSION @NAME@ UPDATE" to load this file. \quit

-- The parts up to end.sql form one string, which is skipped if our other name owns the objects.
SET LOCAL vecext_script.statements = $statements$

