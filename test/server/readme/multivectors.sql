-- The table of docs/sql/multivectors.md is made by its examples.
CREATE EXTENSION vecext;
