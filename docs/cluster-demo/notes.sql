-- notes.sql: the body of the upsert that the demo sends while a peer is down. The time tells its runs apart.
SELECT json_build_object('points', json_agg(json_build_object(
	'id', 1000000 + number,
	'vector', hash_embed(description, 384)::real[],
	'payload', json_build_object('name', 'note', 'description', description))))
FROM generate_series(1, 20) AS number,
	format('number %s, written at %s while peer 3 was down', number, localtime(0)) AS description;
