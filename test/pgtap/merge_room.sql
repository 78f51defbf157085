-- merge_room.sql: with too little free disk space, rows stay pending and are still found.
SELECT plan(6);

CREATE TABLE item (id int, v vector(2), s sparsevec(2));
CREATE INDEX item_v ON item USING hnsw (v vector_l2_ops);
CREATE INDEX item_s ON item USING inverted (s);
INSERT INTO item SELECT i, ARRAY[i, 1], ARRAY[i, 1]::vector::sparsevec FROM generate_series(1, 50) i;

SET vecext.merge_min_free_space = '2000TB';
SET enable_seqscan = off;
DELETE FROM item WHERE id = 50;
VACUUM (INDEX_CLEANUP on) item;
SELECT is(hnsw_merge('item_v'), 0::bigint, 'hnsw merges nothing');
SELECT is(inverted_merge('item_s'), 0::bigint, 'inverted merges nothing');
SELECT is((SELECT id FROM item ORDER BY v <-> '[50,1]' LIMIT 1), 49, 'hnsw finds the rows');
SELECT is((SELECT id FROM item ORDER BY s <#> '{1:1}/2' LIMIT 1), 49, 'inverted finds the rows');

SET vecext.merge_min_free_space = '1MB';
SELECT is(hnsw_merge('item_v'), 49::bigint, 'hnsw merges when there is room');
SELECT is(inverted_merge('item_s'), 49::bigint, 'inverted merges when there is room');
SELECT * FROM finish();
