-- recall.sql: what docs/sql/recall.md expects: an installed extension.
CREATE EXTENSION vecext;
