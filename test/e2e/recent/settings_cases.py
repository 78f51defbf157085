# settings_cases.py: new settings of collections and indexes, new routes, older clients, the log of
# unknown fields, and the list of what a client has and we lack.
#
# SIDECAR_URL and SIDECAR_GRPC_PORT name the server.

import os
import shutil
import subprocess
import sys
import tempfile
from datetime import UTC, datetime, timedelta
from pathlib import Path

import httpx
import numpy
import pytest
import qdrant_edge as edge
from clients import connect
from qdrant_client import grpc as pb
from qdrant_client import models
from tap import raises, same
from waiting import wait_until

NAME = "settings"
HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
DOT = models.VectorParams(size=2, distance="Dot")
url, grpc_port = os.environ["SIDECAR_URL"], os.environ["SIDECAR_GRPC_PORT"]
rest, grpc = connect(url), connect(url, grpc_port)
http = httpx.Client(base_url=url, timeout=60)


def create(client, vectors=DOT, **settings):
    client.delete_collection(NAME)
    client.create_collection(NAME, vectors, **settings)


def info():
    """What both APIs agree on."""
    one, other = rest.get_collection(NAME), grpc.get_collection(NAME)
    for part in (
        lambda i: (i.created_at, i.config.hnsw_config, i.config.rescoring_strategy, i.config.params.id_tracker),
        lambda i: (i.config.params.vectors, i.config.quantization_config, i.payload_schema),
        lambda i: i.config.strict_mode_config and i.config.strict_mode_config.require_tenant_filter,
    ):
        same(part(other), part(one), "over gRPC")
    return one


def sql(statement):
    return subprocess.run(["psql", "-XAtc", statement], check=True, capture_output=True, text=True).stdout


def index_definitions():
    table = f"(SELECT 'c' || number || '_s0' FROM qdrant_storage.collections WHERE name = '{NAME}')"
    return sql(f"SELECT indexdef FROM pg_indexes WHERE tablename = {table}")


def through_a_snapshot():
    data = http.get(f"/collections/{NAME}/snapshots/{rest.create_snapshot(NAME).name}").content
    rest.delete_collection(NAME)
    answer = http.post(f"/collections/{NAME}/snapshots/upload", files={"snapshot": data})
    same(answer.status_code, 200, answer.text)


def new_settings():
    return {
        "hnsw_config": models.HnswConfigDiff(indexing_effort="high", indexing_algorithm="hnsw"),
        "id_tracker": models.IdTrackerParams(memory="cold"),
        "rescoring_strategy": models.RescoringStrategy.BY_SEGMENT,
        "strict_mode_config": models.StrictModeConfig(enabled=False, require_tenant_filter=True),
    }


def change_hnsw(client, **given):
    client.update_collection(NAME, hnsw_config=models.HnswConfigDiff(**given))
    return info().config.hnsw_config.ef_construct


def teardown_module():
    rest.delete_collection(NAME)


@pytest.fixture(params=["REST", "gRPC"])
def client(request):
    return rest if request.param == "REST" else grpc


def test_settings_are_shown_and_changed(client):
    create(client, **new_settings())
    config = info().config
    same((config.hnsw_config.indexing_effort, config.hnsw_config.indexing_algorithm), ("high", "hnsw"))
    same((config.params.id_tracker.memory, config.rescoring_strategy), ("cold", "by_segment"))
    client.update_collection(
        NAME,
        collection_params=models.CollectionParamsDiff(id_tracker=models.IdTrackerParams(memory="pinned")),
        rescoring_strategy=models.RescoringStrategy.AUTO,
        strict_mode_config=models.StrictModeConfig(max_timeout=9),
    )
    config = info().config
    same((config.params.id_tracker.memory, config.rescoring_strategy), ("pinned", None))
    same(config.strict_mode_config.require_tenant_filter, True)
    assert abs(datetime.now(UTC) - info().created_at) < timedelta(minutes=10)


def test_the_effort_chooses_ef_construct_until_that_is_set(client):
    create(client)
    for effort, wanted in {"low": 64, "medium": 100, "xhigh": 400, "high": 200}.items():
        same(change_hnsw(client, indexing_effort=effort), wanted, effort)
    same(change_hnsw(client, ef_construct=200), 200)
    same(change_hnsw(client, indexing_effort="low"), 200)
    own = models.HnswConfigDiff(indexing_effort="xhigh")
    create(client, {"a": DOT, "b": DOT.model_copy(update={"hnsw_config": own})})
    for ef in (100, 400):
        assert f"ef_construction='{ef}'" in index_definitions(), index_definitions()


def test_turbo_types_hold_large_values_as_the_engine_does(client):
    vector = (numpy.random.default_rng(1).normal(size=128) * 1e6).astype(numpy.float32)
    for datatype, tolerance in {"turbo4": 0.2, "turbo8": 2e-2, "turbo16": 1e-4}.items():
        params = models.VectorParams(size=128, distance="Dot", datatype=datatype)
        late = params.model_copy(update={"multivector_config": models.MultiVectorConfig(comparator="max_sim")})
        create(client, {"late": late})
        added = models.DenseVectorConfig(size=128, distance="Dot", datatype=datatype)
        client.create_vector_name(NAME, "a", models.DenseVectorNameConfig(dense=added))
        client.upsert(NAME, [models.PointStruct(id=1, vector={"a": vector.tolist(), "late": [vector.tolist()]})])
        through_a_snapshot()
        same(info().config.params.vectors, {"a": params, "late": late})
        ours = client.retrieve(NAME, [1], with_vectors=True)[0].vector
        assert all((numpy.float32(one) == vector).all() for one in ours.values())
        assert numpy.linalg.norm(ours["a"] - in_the_engine(datatype, vector)) < tolerance * numpy.linalg.norm(vector)


def in_the_engine(datatype, vector):
    stored_as = getattr(edge.VectorStorageDatatype, datatype.title())
    with tempfile.TemporaryDirectory() as folder:
        params = edge.EdgeVectorParams(size=len(vector), distance=edge.Distance.Dot, datatype=stored_as)
        shard = edge.EdgeShard.create(folder, edge.EdgeConfig(params))
        shard.update(edge.UpdateOperation.upsert_points([edge.Point(1, vector.tolist())]))
        found = shard.retrieve([1], False, True)[0].vector
        shard.close()
    return numpy.array(found)


def test_turbo_quantization_has_eight_bits(client):
    quantization = models.TurboQuantization(turbo=models.TurboQuantQuantizationConfig(bits="bits8"))
    vectors = numpy.random.default_rng(2).normal(size=(200, 64)).tolist()
    create(
        client,
        models.VectorParams(size=64, distance="Cosine"),
        quantization_config=quantization,
        optimizers_config=models.OptimizersConfigDiff(indexing_threshold=1),
    )
    client.upsert(NAME, models.Batch(ids=list(range(200)), vectors=vectors))
    same(info().config.quantization_config, quantization)
    assert "code_bits='8'" in index_definitions()
    same(client.query_points(NAME, vectors[7], limit=1).points[0].id, 7)


def test_sparse_vectors_have_no_turbo_type(client):
    sparse = {"s": models.SparseVectorParams(index=models.SparseIndexParams(datatype="turbo8"))}
    raises(400, "datatype", create, client, sparse_vectors_config=sparse)


def index_params(kind, **given):
    return getattr(models, f"{kind.title()}IndexParams")(type=kind, **given)


def test_every_index_can_be_nested(client):
    create(client)
    kinds = [kind.value for kind in models.PayloadSchemaType]
    for kind in kinds:
        client.create_payload_index(NAME, f"a.o[].x.{kind}", index_params(kind, nested="a.o"))
    through_a_snapshot()
    same([index.params.nested for index in info().payload_schema.values()], ["a.o[]"] * 8)


def test_nested_is_checked_as_the_engine_does(client):
    create(client)
    fields = ("o", "o[]", "o.p", "o[0].p", "o[][].p", "x[].p", "o[].p", "o[].q[].p", '"o"[].p')
    pairs = [(field, "o") for field in fields] + [("o[].p", "o[]"), ("a[].o[].p", "a[].o"), ("a[0].o[].p", "a[0].o")]
    with tempfile.TemporaryDirectory() as folder:
        shard = edge.EdgeShard.create(folder, edge.EdgeConfig(edge.EdgeVectorParams(2, edge.Distance.Dot)))
        for field, nested in pairs:
            arguments = (NAME, field, index_params("integer", nested=nested))
            try:
                shard.update(edge.UpdateOperation.create_field_index(field, edge.IntegerIndexParams(nested=nested)))
            except Exception as error:  # noqa: BLE001 (the engine raises plain Exception)
                raises(422, str(error).removeprefix("Validation failed: "), client.create_payload_index, *arguments)
            else:
                client.create_payload_index(*arguments)
        shard.close()
    raises(
        400 if client is rest else 422,
        "nested",
        client.create_payload_index,
        NAME,
        "o[].p",
        index_params("geo", nested=""),
    )


def test_a_change_of_scoring_or_nested_rebuilds_the_index(client):
    create(client)
    bm25 = models.TextScoringParams(type="bm25")
    before = None
    for given, shown, is_rebuilt in (
        ({}, None, True),
        ({"scoring": False}, None, False),
        ({"scoring": True}, bm25, True),
        ({"scoring": bm25}, bm25, False),
        ({"nested": "o"}, None, True),
        ({"nested": "o[]"}, None, False),
    ):
        client.create_payload_index(NAME, "o[].t", index_params("text", tokenizer="code", **given))
        params = info().payload_schema["o[].t"].params
        same((params.tokenizer, params.scoring), ("code", shown), given)
        same(index_definitions() != before, is_rebuilt, given)
        before = index_definitions()


def test_every_quantization_keeps_the_default_format_at_real_sizes():
    kinds = [
        ({"scalar": {"type": "int8"}}, "scalar"),
        ({"product": {"compression": "x16"}}, "product"),
        *(({"binary": {"encoding": name}}, "binary") for name in ("one_bit", "one_and_half_bits", "two_bits")),
        ({"turbo": {}}, "rabitq"),
        *(({"turbo": {"bits": f"bits{bits}"}}, "rabitq") for bits in ("1", "1_5", "2", "4", "8")),
    ]
    sizes = (128, 384, 768, 1536, 3072)
    for quantization, codes in kinds:
        vectors = {str(size): models.VectorParams(size=size, distance="Cosine") for size in sizes}
        create(rest, vectors, quantization_config=quantization, optimizers_config={"indexing_threshold": 1})
        formats = sql(f"""
            SELECT dims, layout, quantization, exact
            FROM qdrant_storage.collections JOIN pg_indexes ON tablename = 'c' || number || '_s0',
                hnsw_stats(CASE WHEN indexdef ~ 'USING hnsw' THEN schemaname || '.' || indexname END)
            WHERE name = '{NAME}' AND dims > 0 ORDER BY dims""")
        same(formats.split(), [f"{size}|compact|{codes}|int16" for size in sizes], str(quantization))


def test_a_snapshot_keeps_the_settings():
    create(rest, **new_settings())
    rest.create_payload_index(NAME, "t", index_params("text", tokenizer="code", scoring=True))
    before = info()
    through_a_snapshot()
    same(info(), before)
    same(change_hnsw(rest, indexing_effort="low"), 64)
    change_hnsw(rest, ef_construct=64)
    through_a_snapshot()
    same(change_hnsw(rest, indexing_effort="high"), 64)


def test_snapshots_over_grpc_need_not_be_waited_for():
    create(rest)
    stub = grpc._client.grpc_snapshots
    for create_one, request, listed, delete in (
        (
            stub.Create,
            pb.CreateSnapshotRequest(collection_name=NAME),
            lambda: grpc.list_snapshots(NAME),
            lambda name: grpc.delete_snapshot(NAME, name, wait=False),
        ),
        (
            stub.CreateFull,
            pb.CreateFullSnapshotRequest(),
            grpc.list_full_snapshots,
            lambda name: grpc.delete_full_snapshot(name, wait=False),
        ),
    ):
        assert create_one(request).HasField("snapshot_description")
        for snapshot in listed():
            delete(snapshot.name)
        wait_until(lambda: not listed(), seconds=60)  # noqa: B023 (it is called at once)
        request.wait = False
        assert not create_one(request).HasField("snapshot_description")
        wait_until(listed, seconds=60)


def test_there_is_no_shared_indexing():
    path = "/cluster/settings/shared_indexing"
    same(rest.http.distributed_api.get_shared_indexing().result.model_dump(), {"configured": False, "enabled": False})
    for body, text in (
        ({"enabled": True}, "No shared indexing"),
        ({"enabled": True, "x": 1}, "`x`"),
        ({}, "`enabled`"),
    ):
        answer = http.put(path + "?wait=true", json=body)
        assert answer.status_code == 400 and text in answer.text, answer.text


def test_old_and_new_clients_read_our_answers():
    for collection in rest.get_collections().collections:  # telemetry shows all, and old clients lack the new words
        rest.delete_collection(collection.name)
    create(rest, sparse_vectors_config={"s": models.SparseVectorParams()}, **new_settings())
    rest.create_payload_index(NAME, "t", index_params("text", scoring=False))
    rest.upsert(NAME, [models.PointStruct(id=1, vector=[1, 2], payload={"t": "a"})])
    for version, warnings in {"1.16.2": 2, "1.19.1": 0, "installed": 0}.items():
        path = f"{os.environ['OLDER_CLIENTS']}/{version}:{os.environ['PYTHONPATH']}"
        command = [sys.executable, HERE / "reads_answers.py", url, grpc_port, NAME]
        done = subprocess.run(
            command, env=os.environ | {"PYTHONPATH": path}, capture_output=True, text=True, check=False
        )
        same((done.returncode, done.stdout), (0, f"{warnings} warnings\n"), f"{version}: {done.stderr[-1500:]}")


def test_no_field_of_the_client_was_unknown():
    same(unknown_fields_in_the_log(), [])


def unknown_fields_in_the_log():
    lines = Path(os.environ["SIDECAR_LOG"]).read_text().splitlines()
    return [line.split("`")[1] for line in lines if "the unknown field" in line]


def test_the_log_names_each_unknown_field_once():
    known = len(unknown_fields_in_the_log())
    create(rest, {"v": DOT})
    point = {"id": 1, "vector": {"v": [1, 2]}, "payload": {"free": {"form": 1}}, "colour": 1, "unset": None}
    query = pb.QueryPoints(collection_name=NAME, prefetch=[{"params": pb.SearchParams.FromString(b"\xf8\x07\x01")}])
    query.prefetch[0].query.sample = query.query.sample = pb.Sample.Random
    upsert = pb.UpsertPoints(collection_name=NAME, points=[{"id": {"num": 2}}])
    upsert.points[0].vectors.vectors.vectors["v"].MergeFromString(b"\xf0\x07\x01")
    upsert.points[0].vectors.vectors.vectors["v"].dense.data.extend([1, 2])
    for _ in range(2):
        for method, path, body in (
            ("PATCH", "", {"hnsw_config": {"nested": "o"}, "vectors": {"v": {"a\n`é": 1}}, "metadata": {"b": 1}}),
            ("PUT", "/points", {"points": [point, point | {"id": 3}]}),
        ):
            same(http.request(method, f"/collections/{NAME}{path}", json=body).status_code, 200)
        grpc._client.grpc_points.Query(query)
        grpc._client.grpc_points.Upsert(upsert)
    wanted = ["hnsw_config.nested", r"vectors.v.a\x0a\x60\xc3\xa9", "points[].colour"]
    wait_until(lambda: len(unknown_fields_in_the_log()) >= known + 5, seconds=60)
    same(unknown_fields_in_the_log()[known:], [*wanted, "qdrant.SearchParams #127", "qdrant.Vector #126"])


def gaps(root):
    script = ROOT / "test/e2e/schema/client_gaps.py"
    done = subprocess.run([sys.executable, script, "--root", root], stdout=subprocess.PIPE, text=True, check=False)
    return done.returncode, done.stdout.splitlines()


def test_the_client_has_nothing_that_we_lack():
    same(gaps(ROOT), (0, []))


def test_what_is_removed_from_the_sources_is_listed():
    with tempfile.TemporaryDirectory() as copy:
        for folder in ("cluster/api", "cluster/model", "cluster/snapshot", "src/core/bm25", "test/e2e/schema/data"):
            shutil.copytree(ROOT / folder, Path(copy, folder))
        for name, text in (
            ("cluster/api/rest/cluster_routes.cpp", '"/cluster/recover"'),
            ("cluster/model/config_fields.h", '"xhigh"'),
            ("test/e2e/schema/data/client_models.tsv", " container_runtime!"),
            ("cluster/api/grpc/proto/collections.proto", "optional string nested = 13;"),
        ):
            Path(copy, name).write_text((ROOT / name).read_text().replace(text, ""))
        wanted = [
            "route POST /cluster/recover",
            "model IndexingEffort.xhigh: no decoder names it",
            "model RunningEnvironmentTelemetry.container_runtime: new, or newly required",
            "protobuf qdrant.TextIndexParams.nested = 13 (string)",
        ]
        same(gaps(copy), (1, wanted))
