-- the values that an index of a field holds
SELECT payload_distinct_integers(p, 'a'), payload_distinct_floats(p, 'a'), payload_distinct_datetimes(p, 'a')
FROM (VALUES ('{"a": [7, 5.0, 5, 5.5, 1e30, "5", [6], null]}'::jsonb),
	('{"a": ["1970-01-01T01:00:01+01", "1970-01-01 00:00:01.0000009", "1970-01-01", "1970-01-01T00:01Z"]}'), ('{}')) AS v (p);
SELECT value, ARRAY(SELECT type FROM unnest('{keyword,integer,float,bool,datetime,uuid,geo,text}'::text[]) AS type
	WHERE payload_has_value(jsonb_build_object('a', value), 'a', type)) AS types
FROM jsonb_array_elements('[5.0, 5.5, false, "", "2024-05-17", "0123456789ABCDEF0123456789abcdef", {"lon": 1, "lat": 2}, {"lon": 200, "lat": 2}, [null]]');
SELECT payload_has_value('{}', 'a', 'number');
SELECT payload_distinct_integers('{}', 'a b');

-- a row with 5 and 5.0 counts once, also from the index
CREATE TABLE counted (id int, payload jsonb);
INSERT INTO counted VALUES (1, '{"n": [5, 5.0]}'), (2, '{"n": 5.0}'), (3, '{"n": 5.5}'), (4, '{"n": 1e30}');
CREATE INDEX counted_n ON counted USING gin (payload payload_integer_ops (path = 'n'));
SELECT payload_facet(payload, 'n', 'integer', 10), payload_facet('counted_n', 10) FROM counted;

-- the schema says what a test means, the index does not
SET enable_seqscan = off;
SELECT array_agg(id) FROM counted WHERE payload_test(payload, 'n', 'match_integer', '5');
SELECT array_agg(id) FROM counted WHERE payload_test(payload, 'n', 'match_integer', '5', '{"n": "integer"}');
SELECT array_agg(id) FROM counted WHERE payload_test(payload, 'n', 'any_integer', '[1, 2, 3, 5, 9000]', '{"n": "integer"}');
SELECT array_agg(id) FROM counted WHERE payload_test(payload, 'n', 'any_integer', '[3, 4, 6, 7]', '{"n": "integer"}');
SELECT array_agg(id) FROM counted WHERE payload_test(payload, 'n', 'range', '{"gt": 1}');
SELECT array_agg(id) FROM counted WHERE payload_test(payload, 'n', 'range', '{"gt": 1}', '{"n": "integer"}');

-- a partial index of one filter does not serve another
DROP INDEX counted_n;
CREATE INDEX ON counted (id) WHERE payload @~@ '{"must": {"key": "n", "match": {"value": 5}}}';
CREATE INDEX ON counted (id) WHERE payload ~@ '{"must_not": {"key": "n", "range": {"gt": 5}}}';
SELECT count(*) FROM counted WHERE payload @~@ '{"must_not": {"key": "k", "match": {"value": 3}}}' AND id < 10;
SELECT count(*) FROM counted WHERE payload ~@ '{"must_not": {"key": "k", "match": {"value": 3}}}' AND id < 10;
DROP TABLE counted;
