-- settings.sql: the table, the role and the database that docs/reference/settings.md speaks of.
CREATE EXTENSION vecext;
CREATE TABLE items (id int PRIMARY KEY, embedding vector(3));
INSERT INTO items SELECT i, ARRAY[i, i % 7, 1] FROM generate_series(1, 100) i;
CREATE ROLE app;
CREATE DATABASE shop;
