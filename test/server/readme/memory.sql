-- The table that docs/operations/memory.md expects.
CREATE EXTENSION vecext;
CREATE TABLE items (id int, embedding vector(3));
INSERT INTO items VALUES (1, '[1,2,3]');
