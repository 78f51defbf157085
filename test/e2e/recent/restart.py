# restart.py: settings outlive a crash, and a catalog of format 5 is upgraded.
#
# usage: restart.py before|after URL GRPC_PORT FILE      FILE carries an answer from one to the other

import subprocess
import sys
from pathlib import Path

from clients import connect
from qdrant_client import QdrantClient, models
from tap import case, finish, same

phase, url, grpc_port, file = sys.argv[1:]
client = QdrantClient(url=url, timeout=60, check_compatibility=False)


def sql(statement):
    return subprocess.run(["psql", "-XAtc", statement], check=True, capture_output=True, text=True).stdout.strip()


def prepare():
    client.create_collection(
        "kept",
        models.VectorParams(size=2, distance="Dot", datatype="turbo16"),
        hnsw_config=models.HnswConfigDiff(indexing_effort="high", indexing_algorithm="hnsw", ef_construct=200),
        id_tracker=models.IdTrackerParams(memory="cached"),
        rescoring_strategy="by_shard",
        strict_mode_config=models.StrictModeConfig(require_tenant_filter=True),
    )
    index = models.TextIndexParams(type="text", tokenizer="code", scoring=True, nested="o")
    client.create_payload_index("kept", "o[].t", index)
    Path(file).write_text(client.get_collection("kept").model_dump_json())
    for ef in (50, 100):
        client.create_collection(f"old{ef}", {}, hnsw_config=models.HnswConfigDiff(ef_construct=ef))
    sql("""UPDATE qdrant_storage.format SET version = 5; UPDATE qdrant_storage.collections
        SET config = config - 'has_ef_construct' - 'created_at_micros' WHERE name IN ('old50', 'old100')""")


def ef_construct_at_low_effort(name):
    client.update_collection(name, hnsw_config=models.HnswConfigDiff(indexing_effort="low"))
    return client.get_collection(name).config.hnsw_config.ef_construct


def the_settings_are_kept():
    same(client.get_collection("kept").model_dump_json(), Path(file).read_text())
    same(ef_construct_at_low_effort("kept"), 200)


def collections_of_format_5_are_upgraded():
    same((sql("TABLE qdrant_storage.format"), client.get_collection("old50").created_at), ("6", None))
    same([ef_construct_at_low_effort(name) for name in ("old50", "old100")], [50, 64])


def the_configured_version_is_reported():
    over_grpc = connect(url, grpc_port).info().version
    same([client.info().version, over_grpc, client.http.service_api.telemetry().result.app.version], ["1.21.3"] * 3)


after = (the_settings_are_kept, collections_of_format_5_are_upgraded, the_configured_version_is_reported)
for test in (prepare,) if phase == "before" else after:
    case(test.__name__.replace("_", " "), test)
finish()
