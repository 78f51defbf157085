-- The tables of docs/text-search.md are made by its examples.
CREATE EXTENSION vecext;
