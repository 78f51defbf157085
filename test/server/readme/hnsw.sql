-- hnsw.sql: what docs/sql/hnsw.md expects: an installed extension.
CREATE EXTENSION vecext;
