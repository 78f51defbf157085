-- merge_room.sql: with too little free disk space, rows stay pending and are still found.
SELECT plan(18);

CREATE TABLE item (id int, v vector(2), s sparsevec(2));
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
CREATE INDEX item_s ON item USING inverted (s);
INSERT INTO item SELECT i, ARRAY[i, 1], ARRAY[i, 1]::vector::sparsevec FROM generate_series(1, 50) i;

SET vecext.merge_min_free_space = '2000TB';
SET enable_seqscan = off;
DELETE FROM item WHERE id = 50;
VACUUM (INDEX_CLEANUP on) item;
SELECT ok(NOT vecext_has_room('item'), 'a table has no room');
SELECT throws_ok($$SET LOCAL ROLE pg_monitor; SELECT vecext_has_room('item')$$, '42501');
SELECT is(hnsw_merge('item_v'), 0::bigint, 'hnsw merges nothing');
SELECT is(inverted_merge('item_s'), 0::bigint, 'inverted merges nothing');
SELECT is((SELECT id FROM item ORDER BY v <-> '[50,1]' LIMIT 1), 49, 'hnsw finds the rows');
SELECT is((SELECT id FROM item ORDER BY s <#> '{1:1}/2' LIMIT 1), 49, 'inverted finds the rows');

SET vecext.merge_min_free_space = '1MB';
SELECT ok(vecext_has_room('item'), 'a table has room');
SELECT is(hnsw_merge('item_v'), 49::bigint, 'hnsw merges when there is room');
SELECT is(inverted_merge('item_s'), 49::bigint, 'inverted merges when there is room');

-- New rows take the room of dead ones, wherever those lay in the chain. The three sizes keep a value on a shared page,
-- on a page of its own, and on several pages.
SET vecext.merge_min_free_space = '2000TB';
SELECT FROM setseed(0.3);
CREATE TABLE shared_page (id int, v vector(1024));
CREATE TABLE own_page (id int, v vector(600));
CREATE TABLE several_pages (id int, v vector(4096));
CREATE INDEX shared_page_v ON shared_page USING hnsw (v vector_l2_ops);
CREATE INDEX own_page_v ON own_page USING hnsw (v vector_l2_ops) WITH (layout = inline);
CREATE INDEX several_pages_v ON several_pages USING hnsw (v vector_l2_ops);
CREATE VIEW sized AS
	VALUES ('shared_page', 1024), ('own_page', 600), ('several_pages', 4096);
CREATE FUNCTION refill(name text, dimensions int) RETURNS text LANGUAGE sql RETURN format(
	'INSERT INTO %1$I SELECT i, (SELECT array_agg(random()) FROM generate_series(1, %2$s) WHERE i > 0) '
	'FROM generate_series(1, 200) i WHERE i NOT IN (SELECT id FROM %1$I)', name, dimensions);
CREATE FUNCTION finds_itself(name text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	found_all boolean;
BEGIN
	EXECUTE format('SELECT bool_and(id = (SELECT id FROM %1$I ORDER BY v <-> q.v LIMIT 1)) FROM %1$I q', name)
		INTO found_all;
	RETURN found_all;
END $$;
SELECT refill(column1, column2) FROM sized \gexec
CREATE TABLE first_size AS SELECT column1 AS name, pg_relation_size(column1 || '_v') AS bytes FROM sized;
SELECT command FROM sized,
	unnest(ARRAY['id BETWEEN 2 AND 160', 'id > 40', 'id > 1 AND random() < 0.8']) WITH ORDINALITY AS r (doomed, round),
	unnest(ARRAY[format('DELETE FROM %I WHERE %s', column1, doomed), format('VACUUM (INDEX_CLEANUP on) %I', column1),
		refill(column1, column2)]) WITH ORDINALITY AS s (command, step)
ORDER BY column1, round, step \gexec
SELECT cmp_ok(round(pg_relation_size(name || '_v')::numeric / bytes, 2), '<', 1.6, name || ': the room is used again')
FROM first_size;
SELECT ok(finds_itself(name), name || ': each row is found') FROM first_size;
SELECT is_empty(format('SELECT * FROM hnsw_check(%L)', name || '_v'), name || ': the index is whole') FROM first_size;
SELECT * FROM finish();
