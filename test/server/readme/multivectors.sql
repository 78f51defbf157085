-- The table of docs/multivectors.md is made by its examples.
CREATE EXTENSION vecext;
