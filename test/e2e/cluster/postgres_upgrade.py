# postgres_upgrade.py: vecextd --upgrade-postgres, from the PostgreSQL of STAGE_BIN to version 18.
#
# usage: postgres_upgrade.py BIN_DIR BIN_DIR_WITHOUT_VECEXT
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import tap
from commands import launch, refusal, run
from peers import Cluster, wait_until
from shop import SETTINGS, Shop, subscribing_server
from tap import same

OLD_BIN, NEW_BIN, BARE_BIN = os.environ["STAGE_BIN"], *sys.argv[1:]
OLD = re.search(r"\d+", subprocess.check_output([f"{OLD_BIN}/pg_config", "--version"], text=True))[0]
UPGRADE, NEWER = ("--upgrade-postgres", "--old-bin-dir", OLD_BIN), {"postgres.bin_dir": NEW_BIN}
RESTORED = "failed over or was restored|is an older copy"
LACKS_COLUMN_VERSIONS = b"pg_attver" not in Path(NEW_BIN, "postgres").read_bytes()

TABLE = """
CREATE TABLE t WITH (autovacuum_enabled = off) AS SELECT id, ARRAY[id, id % 7]::vector(2) AS d,
    format('{%s:%s}/9', id % 9 + 1, id)::sparsevec(9) AS s, format('[[%s,1],[2,3]]', id)::multivec(2) AS m,
    'word' || id % 100 AS body, jsonb_build_object('k', 'v' || id) AS payload FROM generate_series(1, 300) id;
CREATE INDEX t_d ON t USING hnsw (d vector_l2_ops);
CREATE INDEX t_flat ON t USING ivfflat (d vector_ip_ops);
CREATE INDEX t_s ON t USING inverted (s sparsevec_ip_ops);
CREATE INDEX t_m ON t USING inverted (m);
CREATE INDEX t_body ON t USING inverted (body text_bm25_ops);
CREATE INDEX t_k ON t USING gin (payload payload_keyword_ops (path = 'k'));
CREATE INDEX t_icu ON t (body COLLATE "en-x-icu");
UPDATE pg_collation SET collversion = '1' WHERE collname = 'en-x-icu';
UPDATE t SET d = d + d WHERE id % 10 = 0"""
QUERIES = {
    "t_d": "ORDER BY d <-> '[33.2,5]' LIMIT 3",
    "t_flat": "ORDER BY d <#> '[1,0]' LIMIT 3",
    "t_s": "ORDER BY s <#> '{2:1}/9' LIMIT 3",
    "t_m": "ORDER BY m <#> '[[1,0]]' LIMIT 3",
    "t_body": "WHERE body @@ to_textquery('word7', 't_body')",
    "t_k": """WHERE payload @~@ '{"must": [{"key": "k", "match": {"value": "v5"}}]}'""",
}


def vectors(n):
    return {"dense": [n, n % 7], "rows": [[n, 1], [2, 3]], "sparse": {"indices": [n % 9], "values": [n]}}


def upsert(node, ids):
    points = [{"id": n, "vector": vectors(n), "payload": {"text": f"word{n % 5}"}} for n in ids]
    node.put("/collections/c/points?wait=true", {"points": points})


def suit_new_version(node):
    """conda-forge can be a minor release behind Debian, and 18.6 refuses this option of 15.20."""
    if LACKS_COLUMN_VERSIONS:
        node.psql("UPDATE pg_attribute SET attoptions = NULL WHERE attoptions::text ~ 'pg_attver'")
    return node


def fill(node, **settings):
    rows = {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}}
    shape = {"vectors": {"dense": {"size": 2, "distance": "Dot"}, "rows": rows}, "sparse_vectors": {"sparse": {}}}
    node.put("/collections/c", shape | {"optimizers_config": {"indexing_threshold": 1}} | settings)
    node.put("/collections/c/index?wait=true", {"field_name": "text", "field_schema": "text"})
    upsert(node, range(1, 300))
    node.psql(TABLE)
    suit_new_version(node)


def observe(node):
    seen = [node.psql("SELECT name, points, (SELECT count(*) FROM qdrant.c) FROM qdrant_cluster.collections")]
    search = {"filter": {"must": {"key": "text", "match": {"text": "word3"}}}, "limit": 3}
    for name, query in vectors(50).items():
        seen.append(node.post("/collections/c/points/query", search | {"query": query, "using": name})["points"])
    for index, query in QUERIES.items():
        plan = node.psql(f"SET enable_seqscan = off; EXPLAIN SELECT id FROM t {query}")
        assert index in plan, plan
        seen.append(sorted(node.psql(f"SET enable_seqscan = off; SELECT id FROM t {query}").split()))
    assert all(seen), seen
    return seen


def upgrade(node):
    status, output = run(node, *UPGRADE, settings=NEWER)
    assert status == 0, output
    node.settings |= NEWER
    return output


def go_back(node):
    subprocess.run(["sh", "-c", re.search("and run: (.*)", upgrade(node.stop()))[1]], check=True)
    shutil.rmtree(node.storage / "postgres/data.18")
    node.settings["postgres.bin_dir"] = OLD_BIN


def run_tool(node, program, *arguments):
    data = node.storage / "postgres/data"
    command = [f"{OLD_BIN}/{program}", *arguments, data]
    subprocess.run(command, user=data.stat().st_uid, cwd="/", check=True, stdout=subprocess.DEVNULL)


def interrupt(node, is_due, number=signal.SIGKILL):
    twin = launch(node, *UPGRADE, settings=NEWER)
    while twin.is_running and not is_due(twin.log()):
        time.sleep(0.005)  # wait_until could miss a short step
    twin.process.send_signal(number)
    assert twin.wait_exit() == -signal.SIGKILL or "interrupted" in twin.log(), twin.log()


def while_pg_upgrade_serves(node, folder):
    return lambda log: "step 3" in log and (node.storage / "postgres" / folder / "postmaster.pid").exists()


def mistakes_are_refused(node):
    assert "there is no database in" in refusal(node, *UPGRADE)
    assert "is in use by process" in refusal(node.start(), *UPGRADE)
    assert "vecextd --upgrade-postgres" in refusal(node.stop(), settings=NEWER)
    assert "nothing to upgrade" in run(node, *UPGRADE)[1]
    assert "postgresql-18-vecext" in refusal(node, *UPGRADE, settings={"postgres.bin_dir": BARE_BIN})
    assert f"needs PostgreSQL {OLD}" in refusal(node, *UPGRADE[:2], NEW_BIN, settings=NEWER)
    without_library = NEWER | {"postgres.settings.dynamic_library_path": node.directory}
    assert f"postgresql-{OLD}-vecext" in refusal(node, *UPGRADE, settings=without_library)
    hole = node.storage / "postgres/data/base/hole"
    subprocess.run(["truncate", "-s", str(shutil.disk_usage(node.storage).total), hole], check=True)
    assert "MB are free" in refusal(node, *UPGRADE, settings=NEWER)
    hole.unlink()


def data_and_settings_arrive_after_two_crashes(node):
    run_tool(node, "pg_checksums", "--disable", "--no-sync")
    run_tool(node, "pg_resetwal", "--wal-segsize=2")
    with (node.storage / "postgres/data/postgresql.conf").open("a") as file:
        file.write("random_page_cost = 1.5\n")
    fill(node.start())
    node.psql(r"ALTER SYSTEM SET cluster_name = 'it''s \ mine'")
    node.psql("ALTER DATABASE postgres SET vecext.simd = portable")
    if OLD < "17":
        node.psql("ALTER SYSTEM SET trace_recovery_messages = log")
    before = observe(node)
    interrupt(node.kill(), while_pg_upgrade_serves(node, "data"))
    output = upgrade(node)
    same(re.findall(r"the setting (\w+)", output), ["trace_recovery_messages"] if OLD < "17" else [])
    same(re.findall("rebuilding the index (.*),", output), ["public.t_icu"])
    same(observe(node.start()), before)
    same(node.psql("SHOW server_version")[:2], "18")
    names = ("cluster_name", "random_page_cost", "vecext.simd", "wal_segment_size", "data_checksums")
    same([node.psql(f"SHOW {name}") for name in names], [r"it's \ mine", "1.5", "portable", "2MB", "off"])
    same(node.psql("SELECT n_distinct FROM pg_stats WHERE (tablename, attname) = ('t', 'id')"), "-1")
    node.psql("UPDATE t SET body = body || ' '")
    node.psql("VACUUM t")
    same(observe(node), before)


def a_start_completes_the_last_rename(node):
    before, top = observe(node), node.stop().storage / "postgres"
    (top / "data").rename(top / "aside")
    assert f"data.{OLD} exists" in refusal(node)
    (top / "upgrade").mkdir()
    (top / "aside").rename(top / "upgrade/checked")
    same(observe(node.start()), before)


def the_way_back_works(node):
    before = observe(node)
    go_back(node)
    same(observe(node.start()), before)


def a_failure_tells_its_reason_and_leaves_nothing(node):
    node.psql("CREATE TABLE awkward (f regproc)")
    assert "public.awkward.f" in refusal(node.stop(), *UPGRADE, settings=NEWER)
    same([path.name for path in (node.storage / "postgres").iterdir()], ["data"])
    node.start().psql("DROP TABLE awkward; CREATE TABLE recent (n int)")
    if LACKS_COLUMN_VERSIONS and node.psql("SELECT 1 FROM pg_attribute WHERE attoptions::text ~ 'pg_attver'"):
        assert "latest minor release" in refusal(node.stop(), *UPGRADE, settings=NEWER)
        suit_new_version(node.start())


def writes_between_interrupted_attempts_are_kept(node):
    space = node.directory / "space"
    space.mkdir()
    shutil.chown(space, (node.storage / "postgres").stat().st_uid)
    node.psql(f"CREATE TABLESPACE space LOCATION '{space}'")
    node.psql("ALTER TABLE t SET TABLESPACE space")
    node.psql('CREATE DATABASE "it\'s = odd"')
    moments = [lambda log, n=n: f"step {n}" in log for n in (1, 2, 4)]
    moments += [while_pg_upgrade_serves(node, folder) for folder in ("data", "upgrade/data", "data")]
    for n, moment in enumerate(moments):
        upsert(node, [1000 + n])
        before = observe(node)
        interrupt(node.stop(), moment, signal.SIGTERM if moment is moments[-1] else signal.SIGKILL)
        same(observe(node.start()), before)
    upgrade(node.stop())
    same(observe(node.start()), before)


def move_to_timeline(peer, timeline):
    run_tool(peer.stop(), "pg_resetwal", f"--next-wal-file={timeline:08}{timeline:08}00000000")


def a_peer_counts_as_restored_only_if_it_was(cluster):
    first, second = cluster.start(2)
    fill(second, shard_number=2, replication_factor=2)
    before = observe(second)
    move_to_timeline(second, 2)
    assert re.search(RESTORED, second.start().log())
    wait_until(lambda: second.psql("SELECT DISTINCT state FROM qdrant_cluster.replicas") == "Active", "the repair")
    suit_new_version(second).stop().clear_log()
    upgrade(second)
    second.start()
    wait_until(lambda: observe(second) == before, "the same answers")
    same(re.findall(RESTORED, second.log()), [])
    move_to_timeline(suit_new_version(first), 2)
    upgrade(first)
    assert re.search(RESTORED, first.start().log())
    wait_until(lambda: first.psql("SELECT DISTINCT state FROM qdrant_cluster.replicas") == "Active", "the repair")
    same(first.psql("SELECT count(*) FROM qdrant_local.c"), "299")


def an_application_in_the_database_stays_whole(cluster):
    node = cluster.single(SETTINGS).start()
    with subscribing_server(cluster) as server:
        shop = Shop([node], server, 1).open()
        shop.work()
        assert "replication slot" in upgrade(suit_new_version(node).stop())
        shop.branches[node.start()].disconnect()
        shop.check()
        shop.work()
        shop.check()


def a_nameless_user_upgrades_to_the_version_on_its_path(cluster):
    node = cluster.single()
    spaced = node.directory / "with a space"
    node.storage.symlink_to(spaced)
    node.settings["storage.storage_path"] = spaced
    os.chown(node.directory, 54321, 0)
    node.program = shutil.copy(node.program, node.directory)
    variables = [f"PATH={OLD_BIN}:{NEW_BIN}:{os.defpath}", f"PGHOST={node.directory}", "PGSERVICE=absent"]
    node.launcher = ["setpriv", "--reuid=54321", "--clear-groups", "env", "-u", "HOME", variables[0]]
    node.settings["postgres.bin_dir"] = None
    node.start()
    suit_new_version(node).stop().launcher += variables
    status, output = run(node, "--upgrade-postgres")
    same((status, Path(node.storage, "postgres/data/PG_VERSION").read_text()), (0, "18\n"), output)


with Cluster() as world:
    single = world.single()
    cases = [mistakes_are_refused, data_and_settings_arrive_after_two_crashes]
    subjects = dict.fromkeys([*cases, a_start_completes_the_last_rename, the_way_back_works], single)
    subjects[an_application_in_the_database_stays_whole] = world
    if tap.in_long_run("failures, a crash in each step, peers and other users"):
        subjects[a_failure_tells_its_reason_and_leaves_nothing] = single
        subjects[writes_between_interrupted_attempts_are_kept] = single
        subjects[a_peer_counts_as_restored_only_if_it_was] = world
        if os.geteuid() == 0:
            subjects[a_nameless_user_upgrades_to_the_version_on_its_path] = world
        else:
            tap.skip("a nameless user", "it needs root")
    for case, subject in subjects.items():
        world.case(case.__name__.replace("_", " "), case, subject)
tap.finish()
