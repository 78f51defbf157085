-- The tables of docs/sparse.md are made by its examples.
CREATE EXTENSION vecext;
