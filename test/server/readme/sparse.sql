-- The tables of docs/sql/sparse.md are made by its examples.
CREATE EXTENSION vecext;
