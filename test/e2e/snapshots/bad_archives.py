# bad_archives.py: wrong, cut and hostile archives get a clear refusal at once, and change nothing.
import gzip
import io
import json
import random
import shutil
import struct
import tarfile
import time

import pytest
import samples
from samples import all_points, same_points
from tap import same
from transfers import pack, refused, require_no_leftovers, restore, snapshot_of, unpack, upload

SEGMENT = "0/segments/*/files/"


def with_entry(data, name, kind=tarfile.REGTYPE, size=0):
    entry = tarfile.TarInfo(name)
    entry.type, entry.size, entry.linkname = kind, size, "/etc/passwd"
    return entry.tobuf(tarfile.GNU_FORMAT) + data


def put(offset, form, *values):
    def change(file):
        with file.open("r+b") as opened:
            opened.seek(offset)
            opened.write(struct.pack(form, *values))

    return change


def resize(size):
    def change(file):
        with file.open("r+b") as opened:
            opened.truncate(size)

    return change


def edit(change):
    def rewrite(file):
        content = json.loads(file.read_text())
        change(content)
        file.write_text(json.dumps(content))

    return rewrite


def remove(file):
    file.unlink()


def endless_ids(file):
    file.with_name("id_tracker.deleted").write_bytes(b"")
    file.with_name("id_tracker.versions").write_bytes(b"")
    file.with_name("id_tracker.mappings").write_bytes(struct.pack("<Q", 2**32))
    for name in ("deleted", "versions", "mappings"):
        resize(2**36)(file.with_name(f"id_tracker.{name}"))


def ids_in_rocksdb(file):
    (file.parent.parent / "db_backup").mkdir()
    file.unlink()


def full_vector(**members):
    return edit(lambda config: config["params"]["vectors"]["full"].update(members))


def custom_sharding(config):
    config["params"]["sharding_method"] = "custom"


# A file of the unpacked snapshot, what is done to it, and words of the refusal.
DAMAGES = [
    ("config.json", remove, "neither config.json nor segments"),
    ("config.json", resize(40), "config.json"),
    ("config.json", resize(2**33), "too many for such a file"),
    ("config.json", full_vector(size=70_000), "65536"),
    ("config.json", full_vector(size=23), "`full` is 24 x float32"),
    ("config.json", full_vector(**samples.MULTI), "but a multivector of 24 x float32"),
    ("config.json", full_vector(**samples.MULTI, size=16_001), "has rows of 16001 dimensions"),
    ("config.json", full_vector(datatype="turbo4"), "turbo4"),
    ("config.json", edit(custom_sharding), "shard keys"),
    ("config.json", edit(lambda config: config["params"].update(shard_number=2)), "the shard has no segments"),
    ("config.json", edit(lambda config: config["params"].update(shard_number=4 * 10**9)), "4000000000 shards"),
    ("payload_index.json", edit(lambda index: index["schema"].update({"a[": "keyword"})), "payload_index.json"),
    ("vecext/manifest.json", edit(lambda manifest: manifest.update(format=2)), "format 2"),
    ("0/wal/closed-*", put(0, "4s", b"wal9"), "unknown header"),
    (SEGMENT + "segment.json", remove, "`segment.json` is missing"),
    (SEGMENT + "segment.json", edit(lambda s: s["config"].update(payload_storage_type={"type": "on_disk"})), "1.16.1"),
    (
        SEGMENT + "segment.json",
        edit(lambda s: s["config"]["vector_data"]["full"].update(storage_type="Memory")),
        "RocksDB",
    ),
    (SEGMENT + "mutable_id_tracker.mappings", ids_in_rocksdb, "keeps its ids in RocksDB"),
    (SEGMENT + "mutable_id_tracker.mappings", remove, "the ids of its points are missing"),
    (SEGMENT + "mutable_id_tracker.mappings", resize(2**36), "unknown type 0"),
    (SEGMENT + "mutable_id_tracker.mappings", endless_ids, "entry 1 of 4294967296 is invalid"),
    (SEGMENT + "mutable_id_tracker.versions", resize(80), "it has 80 bytes"),
    (SEGMENT + "mutable_id_tracker.versions", put(0, "<Q", 2**64 - 1), "has the version"),
    (SEGMENT + "vector_storage-full/vectors/chunk_0.mmap", remove, "`chunk_0.mmap` is missing"),
    (SEGMENT + "vector_storage-full/vectors/chunk_0.mmap", resize(1000), "it has 1000 bytes"),
    (SEGMENT + "vector_storage-full/vectors/chunk_0.mmap", put(4, "<f", float("nan")), "has the element nan (point"),
    (SEGMENT + "vector_storage-full/vectors/config.json", edit(lambda c: c.update(chunk_size_vectors=0)), "0 vectors"),
    (SEGMENT + "vector_storage-late/vectors/status.dat", put(0, "<Q", 1), "it has 1 vectors"),
    (SEGMENT + "vector_storage-late/offsets/chunk_0.mmap", remove, "`chunk_0.mmap` is missing"),
    (SEGMENT + "vector_storage-terms/store/page_0.dat", put(0, "<Q", 2**60), "not a sparse vector"),
    (SEGMENT + "payload_storage/tracker.dat", put(4, "<4I", 1, 0, 0, 2**32 - 1), "4294967295 bytes"),
    (SEGMENT + "payload_storage/tracker.dat", put(4, "<4I", 1, 7, 0, 10), "`page_7.dat` is missing"),
    (SEGMENT + "payload_storage/page_0.dat", put(0, "<I", 2**27), "cannot be decompressed"),
    (SEGMENT + "payload_storage/config.json", edit(lambda c: c.update(mode="append_only")), "mode `append_only`"),
]


def is_refused(node, data, words):
    begun = time.monotonic()
    refused(upload(node, "new", data), 400, words)
    assert time.monotonic() - begun < 20, "the refusal was slow"


@pytest.fixture(scope="session", autouse=True)
def data(node):
    node.put("/collections/c", samples.CONFIG)
    vectors = {"full": [1] * 24, "half": [2] * 8, "terms": {"indices": [4, 28], "values": [0.5, 1.25]}}
    vectors["late"] = [[1, 0, 0, 0], [0, 1, 0, 0]]
    points = [{"id": n, "vector": vectors, "payload": {"n": n}} for n in range(2000)]
    node.put("/collections/c/points?wait=true", {"points": points})
    return snapshot_of(node, "c")


def test_what_is_no_archive(node, data):
    is_refused(node, b"", "not a snapshot")
    is_refused(node, b'{"status":{"error":"Not found"}}', "the error of a failed download")
    is_refused(node, random.Random(1).randbytes(5000), "no tar archive")
    is_refused(node, gzip.compress(data), "compressed with gzip")


def test_cut_archives(node, data):
    for size in (512, 3000, len(data) // 2, len(data) - 1024):
        is_refused(node, data[:size], "cut off")
    is_refused(node, data[:2048] + bytes(len(data) - 2048), "damaged")


def test_hostile_entries(node, data):
    for name in ("../escape", "/tmp/escape", "0/../../escape", "a/" * 600):
        is_refused(node, with_entry(data, name), "leads out of the archive" if len(name) < 100 else "the limit is")
    for kind in (tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.FIFOTYPE):
        is_refused(node, with_entry(data, "special", kind), "a link or a special file")
    is_refused(node, with_entry(data, "large", size=2**40), "has 1099511627776 bytes")
    is_refused(node, with_entry(data, "larger", size=2**80), "invalid size")


def test_damaged_files(node, data):
    top = node.directory / "damaged"
    for pattern, change, words in DAMAGES:
        (file,) = unpack(data, top).glob(pattern)
        change(file)
        archive = pack(top)
        shutil.rmtree(top)
        is_refused(node, archive, words)


def test_a_late_failure_leaves_the_collection(node, data):
    top, before = unpack(data, node.directory / "late"), all_points(node, "c")
    put(24 * 4 * (len(before) - 1), "<f", float("inf"))(*top.glob(SEGMENT + "vector_storage-full/vectors/chunk_0.mmap"))
    refused(upload(node, "c", pack(top)), 400, "has the element inf")
    same_points(all_points(node, "c"), before)
    same(node.get("/collections")["collections"], [{"name": "c"}])
    require_no_leftovers(node)


def test_repacked_archives_are_read(node, data):
    """As people make them: by Python with pax headers and without holes, and with the files that macOS adds."""
    top, repacked = unpack(data, node.directory / "repacked"), io.BytesIO()
    (top / "0/segments/.DS_Store").write_bytes(b"x")
    with tarfile.open(fileobj=repacked, mode="w", format=tarfile.PAX_FORMAT) as archive:
        archive.add(top, ".")
    restore(node, "repacked", repacked.getvalue())
    same_points(all_points(node, "repacked"), all_points(node, "c"))


def test_infinity_in_float16_becomes_the_largest_number(node, data):
    top = unpack(data, node.directory / "infinite")
    put(0, "<e", float("-inf"))(*top.glob(SEGMENT + "vector_storage-half/vectors/chunk_0.mmap"))
    restore(node, "infinite", pack(top))
    same(all_points(node, "infinite")[0]["vector"]["half"][:2], [-65504, 2])
