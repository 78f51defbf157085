-- The tables of docs/sql/text-search.md are made by its examples.
CREATE EXTENSION vecext;
