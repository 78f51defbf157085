-- complain if script is sourced in psql, rather than via ALTER EXTENSION
\echo Use "ALTER EXTENSION vecext_fdw UPDATE" to load this file. \quit

-- Both versions have the same objects.
