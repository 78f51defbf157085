# write_costs.py: vecextd writes unchanged vectors and texts only once, and gives its log's space back.

import random

import tap
from peers import Cluster, wait_until
from tap import same

SETTINGS = {"postgres.settings.autovacuum": "off", "postgres.settings.full_page_writes": "off"}
C = "/collections/c"
POINTS, DIMENSIONS = 100, 768


def point(i, **fields):
    lots = random.Random(i)
    text = " ".join([f"word{i}", *(lots.randbytes(3).hex() for _ in range(150))])
    return {"id": i, "vector": [lots.randrange(100) for _ in range(DIMENSIONS)], "payload": {"text": text} | fields}


def upsert(node, **fields):
    node.put(f"{C}/points?wait=true", {"points": [point(i, **fields) for i in range(POINTS)]})


def set_payload(node, **fields):
    node.post(f"{C}/points/payload?wait=true", {"filter": {}, "payload": fields})


def found_by(node, word):
    query = {"query": point(7)["vector"], "filter": {"must": [{"key": "text", "match": {"text": word}}]}}
    return node.post(f"{C}/points/query", query | {"with_payload": True})["points"]


def logs_less_than_a_vector(node, change):
    node.psql("VACUUM qdrant_storage.c1_s0")
    start = node.psql("SELECT pg_current_wal_insert_lsn()")
    change(node, by=change.__name__)
    each = int(node.psql(f"SELECT pg_current_wal_insert_lsn() - '{start}'")) // POINTS
    assert 0 < each < 4 * DIMENSIONS, f"{each} bytes for each point"
    same(
        [(hit["id"], hit["score"], hit["payload"]["by"]) for hit in found_by(node, "word7")], [(7, 0, change.__name__)]
    )


def changed_text_is_indexed(node):
    set_payload(node, text="other")
    same(found_by(node, "word7"), [])
    same(found_by(node, "other")[0]["id"], 7)


def log_shrinks(node):
    node.psql("SELECT pg_logical_emit_message(true, 'ballast', repeat('x', 1 << 20)) FROM generate_series(1, 150)")
    wait_until(lambda: int(node.psql("SELECT sum(size) FROM pg_ls_waldir()")) <= 80 << 20, "a short log")


def main():
    with Cluster(SETTINGS) as cluster:
        node = cluster.single().start()
        node.put(C, {"vectors": {"size": DIMENSIONS, "distance": "Euclid"}})
        node.put(f"{C}/index?wait=true", {"field_name": "text", "field_schema": "text"})
        node.psql("ALTER TABLE qdrant_storage.c1_s0 SET (fillfactor = 40)")  # room for a new version of each row
        upsert(node)
        for change in (set_payload, upsert):
            cluster.case(
                f"{change.__name__} of another key logs less than a vector", logs_less_than_a_vector, node, change
            )
        cluster.case("a changed text is indexed", changed_text_is_indexed, node)
        cluster.case("a long log is removed when writes pause", log_shrinks, node)
    tap.finish()


if __name__ == "__main__":
    main()
