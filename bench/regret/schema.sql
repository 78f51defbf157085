-- schema.sql: the application's tables, made from the table raw. Each kind of dense index gets them in its own schema.
SELECT setseed(0.5);

CREATE TABLE tenants AS SELECT n AS id, 'org' || n AS slug FROM generate_series(0, 199) n;
ALTER TABLE tenants ADD PRIMARY KEY (id), ADD UNIQUE (slug);

CREATE TABLE documents WITH (autovacuum_enabled = off) AS
SELECT id, tenant_id, topic, md5(id::text) AS title, random() < 0.03 AS is_public,
    timestamptz '2026-01-01' - interval '1000 days' * (1 - id::float / max(id) OVER ()) AS created_at,
    jsonb_build_object('source', floor(30 * random() ^ 4), 'lang', 'l' || floor(6 * random() ^ 6)) AS meta
FROM (SELECT DISTINCT document_id AS id, tenant_id, topic FROM raw ORDER BY 1) d;
ALTER TABLE documents ADD PRIMARY KEY (id);
CREATE INDEX ON documents (tenant_id);
CREATE INDEX ON documents (topic);
CREATE INDEX ON documents USING gin (meta);

CREATE TABLE chunks WITH (autovacuum_enabled = off) AS
SELECT r.id, document_id, r.tenant_id, r.topic, is_public, created_at, random() < 0.05 AS deleted, meta,
    ARRAY['t' || r.topic, 't' || floor(40 + 200 * random() ^ 4), 'all'] AS tags, body, embedding
FROM raw r JOIN documents d ON d.id = document_id ORDER BY r.id;
ALTER TABLE chunks ADD PRIMARY KEY (id), ADD FOREIGN KEY (document_id) REFERENCES documents, ENABLE ROW LEVEL SECURITY;
CREATE INDEX ON chunks (document_id);
CREATE INDEX ON chunks (tenant_id);
CREATE INDEX ON chunks (topic);
CREATE INDEX ON chunks (created_at);
CREATE INDEX ON chunks (is_public);
CREATE INDEX ON chunks USING gin (tags);
CREATE INDEX ON chunks USING gin (meta jsonb_path_ops);
CREATE POLICY visible ON chunks USING (true);
CREATE VIEW passages AS SELECT * FROM chunks;

-- User 0 may read most, and user 199 least. Every server draws the same pairs, whichever way it joins.
CREATE TABLE memberships AS
SELECT * FROM (SELECT u AS user_id, id AS tenant_id FROM generate_series(0, 199) u, tenants) pairs
WHERE tenant_id = user_id OR hashint4(tenant_id * 200 + user_id) & 65535 < 65536 / (1 + user_id) ORDER BY 1, 2;
ALTER TABLE memberships ADD PRIMARY KEY (user_id, tenant_id);

CREATE TABLE shares AS
SELECT * FROM (SELECT u AS user_id, id AS document_id FROM generate_series(0, 199) u, documents) pairs
WHERE hashint4(document_id * 200 + user_id) & 65535 < 52429 / (1 + user_id) ORDER BY 1, 2;
ALTER TABLE shares ADD PRIMARY KEY (user_id, document_id);
