-- inherited_statistics.sql: the index of an inheritance parent counts the rows of its children.
SELECT no_plan();

CREATE TABLE parent (gone int, body text, tags sparsevec(9));
ALTER TABLE parent DROP gone;
CREATE TABLE child (tags sparsevec(9), title text, body text);
ALTER TABLE child INHERIT parent;
CREATE TABLE grandchild () INHERITS (parent, child);
INSERT INTO parent VALUES ('hunting season', '{1:1}/9');
INSERT INTO child SELECT '{1:1,2:1}/9', 'zebra', 'hunting w' || i FROM generate_series(1, 50) i;
INSERT INTO grandchild VALUES ('a zebra', '{3:1}/9');

-- None of these is like the parent's index.
CREATE INDEX ON child (body);
CREATE INDEX ON child USING inverted (title);
CREATE INDEX ON child USING inverted (body) WHERE title = '';
CREATE INDEX ON child USING inverted (body text_bm25_ops (parameters = '{"language": "en"}'));

CREATE TABLE flat AS TABLE parent;
SELECT format('CREATE INDEX %1$s_%2$s ON %1$s USING inverted (%2$s)', relation, field)
FROM unnest('{parent, child, grandchild, flat}'::text[]) relation, unnest('{body, tags}'::text[]) field \gexec

CREATE FUNCTION q(regclass) RETURNS text RETURN websearch_to_textquery('hunting zebre seas*', $1, typos => true)::text;
SELECT matches(q('parent_body'), 'zebra', 'a typo finds a word of a child');
SELECT is(q('parent_body'), q('flat_body'), 'each text counts once');
SELECT is(sparsevec_idf('{1:1,3:1}/9', 'parent_tags'), sparsevec_idf('{1:1,3:1}/9', 'flat_tags'), 'so does each sparse vector');

CREATE ROLE parent_reader;
GRANT SELECT ON parent, flat TO parent_reader;
CREATE FUNCTION readers_q(regclass) RETURNS text SET role = parent_reader RETURN q($1);
SELECT is(readers_q('parent_body'), q('flat_body'), 'privileges on the parent cover its children');

DROP INDEX grandchild_body;
SELECT doesnt_match(q('parent_body'), 'zebra', 'a child without the index is left out');

SELECT * FROM finish();
