# upgrade.py: the peers are restarted one at a time, as docs/cluster/setup.md says, while clients work.
#
# usage: upgrade.py                    each peer returns as the same build
#        upgrade.py VECEXTD STAGE_BIN  the cluster begins as that older build, is upgraded, and goes back
#
# A request that is repeated once must never fail.
# In test/suites.tsv, c87227bd is 0.2.0, e31dddcc is 0.3.0 and 1c1f61aa is 0.4.0.

import os
import sys
from typing import NamedTuple

import tap
from application import Application
from peers import Cluster, wait_for_agreement, wait_until
from replicated import Crowd, Replicated
from tap import same

LOCK = {"write": True, "error_message": "maintenance"}


class Build(NamedTuple):
    program: str
    bin_dir: str

    def install(self, peer):
        peer.program, peer.settings["postgres.bin_dir"] = self
        return peer


def roll(application, peers, build):
    """The next peer stops as soon as the last one is ready."""
    with application.working():
        for peer in peers:
            application.away = peer
            peer.stop()
            try:
                application.wait_for_progress()
            finally:
                build.install(peer).start()
    wait_for_agreement(application.peers)
    application.check()


def lock_is_refused(application, old_peer):
    answer = application.peers[0].request("POST", "/locks", LOCK)
    same(answer.status, 400, answer)
    assert str(old_peer.id) in answer.error, answer
    with application.working():
        pass
    application.check()


def tokenizer_is_refused(application, old_peer):
    request = {"field_name": "news", "field_schema": {"type": "text", "tokenizer_version": 2}}
    answer = application.peers[0].request("PUT", f"{application.collection.path}/index", request)
    assert answer.status == 400 and str(old_peer.id) in answer.error, answer


def websearch_is_refused(application):
    query = {"query": {"text": {"query": '"red wine"', "websearch": True}}, "using": "news"}
    index = {"field_name": "news", "field_schema": {"type": "text", "tokenizer_version": 3}}
    for method, route, body, naming in (("POST", "points/query", query, "0.4.0"), ("PUT", "index", index, "level 7")):
        answer = application.peers[0].request(method, f"{application.collection.path}/{route}", body)
        assert answer.status == 400 and naming in answer.error, answer


def rewrite_is_refused(application, old_peer):
    source, target, *_ = application.collection.roles()
    request = {"replicate_shard": {"shard_id": 0, "from_peer_id": source.id, "to_peer_id": target.id}}
    answer = application.peers[0].request("POST", f"{application.collection.path}/cluster", request)
    assert answer.status == 400 and f"first upgrade peer {old_peer.id}" in answer.error, answer


def peer_is_given_up(peers):
    """The upgraded first peer leads a shard that the older last one follows."""
    first, lost, old_peer = peers
    crowd, quiet = Crowd(peers), Replicated(peers, "quiet", shard_number=3)
    upsert = f"{quiet.path}/points?wait=true&timeout=100"
    first.put(upsert, {"points": [{"id": i, "vector": {}} for i in range(30)]})
    lost.kill()
    crowd.update_all(old_peer)
    wait_until(lambda: quiet.events()["evictions"] > 0, "an early failover")
    old_peer.put(upsert, {"points": [{"id": i, "vector": {}} for i in range(60)]})
    lost.start()
    for collection in (crowd, quiet):
        collection.wait_until_equal()
        collection.drop()


def lock_ends_the_way_back(application, old, new):
    first, *_, last = application.peers
    first.post("/locks", LOCK)
    same(
        last.request("PUT", f"{application.collection.path}/points", {"points": [{"id": 1, "vector": {}}]}).status, 403
    )
    first.post("/locks", {"write": False})
    old.install(last.stop()).launch().wait_ready("/livez")
    wait_until(lambda: "cannot work with version" in last.log(), "the refusal of the older version")
    new.install(last.stop()).start()
    application.check()


def attach_views(peers):
    """Every peer has all of one collection, and a third of the other."""
    for name, config in (("whole", {"replication_factor": 3}), ("spread", {"shard_number": 3})):
        peers[0].put(f"/collections/{name}?timeout=60", {"vectors": {"size": 1, "distance": "Cosine"}} | config)
        peers[0].put(f"/collections/{name}/points?wait=true", {"points": [{"id": i, "vector": [1]} for i in range(30)]})
    peers[
        0
    ].psql("""CREATE ROLE reader; CREATE VIEW spread AS TABLE qdrant.spread; GRANT USAGE ON SCHEMA qdrant TO reader;
        GRANT SELECT ON qdrant.whole, spread TO reader""")


def views_answer(peer, spread_error=None):
    read = "SET ROLE reader; SELECT count(*) FROM "
    same(wait_until(lambda: peer.psql(read + "qdrant.whole")), "30")
    if spread_error:
        error = peer.psql_error(read + "spread")
        assert spread_error in error, error
    else:
        same(peer.psql(read + "spread"), "30")
        peer.psql("UPDATE spread SET payload = '{}'")


def count_is_whole(peer):
    same(wait_until(lambda: peer.psql("SELECT count(*) FROM qdrant.spread")), "30")


def reports_need_no_new_peer(peer, must_group_locally):
    """The session does what an older peer cannot."""
    report = "SELECT lower(payload ->> 'a'), count(*), sum(version * 0) FROM qdrant.spread GROUP BY 1 ORDER BY 1"
    latest = "SELECT id FROM qdrant.spread WHERE id > 5 ORDER BY id DESC LIMIT 2"
    changes = "".join(f"""UPDATE qdrant.spread SET payload = '{{"a": "{a}"}}' WHERE id < 3;""" for a in "XY")
    same(peer.psql(f"{changes} {report}; {latest}").splitlines()[-4:], ["y|3|0", "|27|0", "29", "28"])
    if must_group_locally:
        assert "Remote Group Key" not in peer.psql(f"EXPLAIN {report}")


def targets_are_accepted(peers):
    """The last peer is older, and searches with its usual ef."""
    indexed = {"optimizers_config": {"indexing_threshold": 1}, "hnsw_config": {"full_scan_threshold": 10}}
    path, query = "/collections/aimed", [0] * 64
    peers[0].put(f"{path}?timeout=60", {"vectors": {"size": 64, "distance": "Euclid"}, "shard_number": 3} | indexed)
    peers[0].put(f"{path}/points?wait=true", {"points": [{"id": i, "vector": [i] * 64} for i in range(300)]})
    search = f"SELECT id FROM qdrant.aimed ORDER BY vector <-> '{query}' LIMIT 3"
    for peer in peers:
        found = peer.post(f"{path}/points/query", {"query": query, "limit": 3, "params": {"target_recall": 0.99}})
        same([point["id"] for point in found["points"]], [0, 1, 2])
        same([replica["error"] for replica in peer.get(f"{path}/inspect/indexes")["replicas"]], [None] * 3)
        same(peer.psql(search), "0\n1\n2")
    same(peers[0].psql(f"SET hnsw.target_recall = 0.99; {search}"), "0\n1\n2")
    peers[0].delete(path)


def lists_wait_for_all_peers(peers):
    cold = {"vectors": {"size": 64, "distance": "Dot", "on_disk": True}, "hnsw_config": {"on_disk": True}}
    peers[0].put("/collections/cold?timeout=60", cold | {"shard_number": 1, "replication_factor": 3})
    for peer in peers:
        same(peer.psql("SELECT count(*) FROM pg_indexes WHERE indexdef ~ 'USING hnsw.*exact=heap'"), "1")
    peers[0].delete("/collections/cold")


def main():
    with Cluster() as cluster:
        first = cluster.peer()
        new = Build(first.program, os.environ["STAGE_BIN"])
        old = Build(*sys.argv[1:]) if sys.argv[1:] else new
        peers = [old.install(first).start(), *(old.install(cluster.peer(bootstrap=first)).start() for _ in range(2))]
        wait_for_agreement(peers)
        app = Application(peers)
        if sys.argv[1:] and first.psql("SELECT to_regnamespace('qdrant_remote')"):  # 0.3.0 or later
            attach_views(peers)
            is_0_3 = first.psql("SELECT extversion FROM pg_extension WHERE extname = 'vecext'") == "0.3.0"
            cluster.case("two peers are upgraded", roll, app, peers[:2], new)
            for peer in (first, peers[2]):
                cluster.case(f"SQL on {peer} reaches both versions", count_is_whole, peer)
            cluster.case("reports and transactions work beside an older peer", reports_need_no_new_peer, first, is_0_3)
            cluster.case("a search with a target recall reaches both versions", targets_are_accepted, peers)
            if is_0_3:
                cluster.case("websearch and tokenizer 3 are refused beside an older peer", websearch_is_refused, app)
                cluster.case("a vector on disk gets a graph beside an older peer", lists_wait_for_all_peers, peers)
            cluster.case("shards fail over together beside an older peer", peer_is_given_up, peers)
            cluster.case("the last peer is upgraded", roll, app, peers[2:], new)
            cluster.case("all peers go back", roll, app, peers, old)
            cluster.case("views work in the older version", views_answer, first)
            cluster.case("all are upgraded again, in the other order", roll, app, peers[::-1], new)
        elif sys.argv[1:]:
            lacks_lock = first.request("GET", "/locks").status != 200
            attach_views(peers)
            cluster.case("two peers are upgraded", roll, app, peers[:2], new)
            cluster.case("SQL fails for a shard that only the older peer has", views_answer, first, "too old")
            if lacks_lock:
                cluster.case("the write lock is refused while a peer is older", lock_is_refused, app, peers[2])
            cluster.case("a tokenizer's version is refused beside an older peer", tokenizer_is_refused, app, peers[2])
            cluster.case("no active replica is copied anew while a peer is older", rewrite_is_refused, app, peers[2])
            cluster.case("shards fail over together beside an older peer", peer_is_given_up, peers)
            cluster.case("the last peer is upgraded", roll, app, peers[2:], new)
            cluster.case("grants and dependent views now reach all shards", views_answer, first)
            first.settings["postgres.cluster_sql"] = False
            cluster.case("one peer switches SQL over the cluster off", roll, app, [first], new)
            first.settings["postgres.cluster_sql"] = None
            cluster.case("all peers go back", roll, app, peers, old)
            cluster.case("that peer's views work in the older version", views_answer, first, "only 1 of the 3 shards")
            cluster.case("all are upgraded again, in the other order", roll, app, peers[::-1], new)
            if lacks_lock:
                cluster.case("after a write lock, the older version is refused", lock_ends_the_way_back, app, old, new)
        else:
            cluster.case("each peer is restarted", roll, app, peers, new)
    tap.finish()


if __name__ == "__main__":
    main()
