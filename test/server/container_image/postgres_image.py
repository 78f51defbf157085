# postgres_image.py: the image that replaces pgvector's, and the extension image for CloudNativePG.
#
# PGVECTOR is an installation of PostgreSQL 15 with pgvector. Its extension writes the volumes to adopt.

import os
import subprocess
from contextlib import contextmanager
from pathlib import Path

import tap
from containers import Container, docker, folder, output_of, refuses
from tap import same
from waiting import wait_until

DATA, LIBRARIES, SCRIPTS = (
    "/var/lib/postgresql/data",
    "/usr/lib/postgresql/15/lib",
    "/usr/share/postgresql/15/extension",
)
OWNER, DATABASE = "shop owner", "it's a shop"
ITEMS = """CREATE EXTENSION vector;
    CREATE TABLE items AS SELECT i AS id, ARRAY[i, 1]::vector(2) AS v FROM generate_series(1, 500) i;
    CREATE INDEX nearest ON items USING hnsw (v vector_l2_ops)"""
SEARCH = "SELECT id FROM items ORDER BY v <-> '[250,1]' LIMIT 1"
LIBRARY = "SELECT probin FROM pg_proc WHERE proname = 'vector_in'"
IMAGE, BASE = "vecext:pg15", "postgres:15-bookworm"


@contextmanager
def serving(*arguments, **options):
    with Container(*arguments, POSTGRES_PASSWORD="secret", **options) as container:
        container.wait_for("pg_isready", "-h", "127.0.0.1", "-U", OWNER)
        yield container


def sql(container, statement, database=DATABASE):
    return container.run("psql", "-XAtq", "-U", OWNER, "-d", database, "-c", statement)


def fill(container):
    sql(container, f'CREATE DATABASE "{DATABASE}"', "postgres")
    sql(container, ITEMS)


def check_index(container):
    same(sql(container, f"SET enable_seqscan = off; {SEARCH}"), "250")
    assert "nearest" in sql(container, f"SET enable_seqscan = off; EXPLAIN {SEARCH}")


def as_mounts(target, files):
    return {f"{target}/{file.name}": file for file in files}


def pgvector_files():
    prefix = Path(os.environ["PGVECTOR"])
    return as_mounts(LIBRARIES, prefix.glob("lib/vector.so")) | as_mounts(
        SCRIPTS, prefix.glob("share/extension/vector*")
    )


def pgvector_volume(statement="SELECT"):
    """Its server was killed, so the next one must recover."""
    data = {DATA: folder()}
    with serving(BASE, data | pgvector_files(), POSTGRES_USER=OWNER) as container:
        fill(container)
        sql(container, statement)
        container.kill()
    return data


def new_volume():
    with serving(IMAGE, POSTGRES_USER=OWNER) as container:
        fill(container)
        check_index(container)
        sql(container, "CREATE EXTENSION vecext; CREATE EXTENSION vecext_fdw", "postgres")
        same(container.run("cat", "/proc/1/comm"), "postgres")
        assert "--dry-run" in container.run("/usr/bin/vecext-adopt", "--help")
        container.run("test", "-s", "/usr/share/doc/postgresql-15-vecext/copyright.stopwords")


def adoption(user):
    data = pgvector_volume()
    subprocess.run(["chown", "-R", user, data[DATA]], check=True)
    with serving(IMAGE, data, ["-c", "shared_preload_libraries=vector"], user=user) as container:
        same(sql(container, SEARCH), "250")
        container.wait_for("test", "-e", f"{DATA}/vecext_adopted")
        check_index(container)
        same(container.log.count("ready to accept connections"), 1)
    with serving(IMAGE, data, user=user) as container:
        check_index(container)
        assert "vecext:" not in container.log


def no_adoption():
    data = pgvector_volume()
    refuses(Container(IMAGE, data, VECEXT_ADOPT="never"), 'not "never"')
    with serving(IMAGE, data, VECEXT_ADOPT="no") as container:
        same(sql(container, LIBRARY), "$libdir/vector")
    with serving(BASE, data | pgvector_files()) as container:
        check_index(container)


def refused_adoption():
    data = pgvector_volume("UPDATE pg_extension SET extversion = '9.9.9' WHERE extname = 'vector'")
    with serving(IMAGE, data) as container:
        wait_until(lambda: "is not finished" in container.log, "the report")
        assert "9.9.9" in container.log
        same(sql(container, LIBRARY), "$libdir/vector")
    assert not (data[DATA] / "vecext_adopted").exists()


def extension_image():
    """PostgreSQL 15 has no extension_control_path, so the files are mounted into its own folders."""
    image, holder = folder(), docker("create", "--pull=never", "extension:15", "none")
    output_of("sh", "-c", 'docker export "$0" | tar -x', holder, cwd=image)
    mounts = as_mounts(LIBRARIES, image.glob("lib/*")) | as_mounts(SCRIPTS, image.glob("share/extension/*"))
    mounts["/system"] = image / "system"
    with serving(BASE, mounts, POSTGRES_USER=OWNER, LD_LIBRARY_PATH="/system") as container:
        fill(container)
        check_index(container)
        assert "not found" not in container.run("ldd", f"{LIBRARIES}/vecext_fdw.so")
    assert (image / "licenses/libgomp1/copyright").exists() and not any(image.glob("system/libc.so*"))


if __name__ == "__main__":
    tap.case("a new volume offers the extension under both names", new_volume)
    tap.case("pgvector's volume answers from the first connection, and gets its index back", adoption, "0:0")
    tap.case("so it does under any user id", adoption, "12345:0")
    tap.case("with VECEXT_ADOPT=no, pgvector can still use the volume", no_adoption)
    tap.case("a refused adoption is reported, and the server runs", refused_adoption)
    tap.case("the extension image brings all that a bare server lacks", extension_image)
    tap.finish()
