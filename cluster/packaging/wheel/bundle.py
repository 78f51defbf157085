#!/usr/bin/env python3
"""Makes one relocatable tree of vecextd, PostgreSQL, the extension and their libraries.

usage: bundle.py FOLDER     after `make all cluster`; writes the tarball there, and prints its path

    bin                      vecextd and vecext-migrate
    lib/postgresql/NN        as in Debian, because PostgreSQL finds share/postgresql/NN from there
    lib/vecext               all libraries but glibc, libstdc++ and libgcc; in the tarball also etcd
    share/doc                the licenses, and SOURCES
"""

from __future__ import annotations

import os
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Iterable
from pathlib import Path

REPO = Path(__file__).resolve().parents[3]
VERSION = (REPO / "vecext.control").read_text().split("default_version = '")[1].split("'")[0]
PG_CONFIG = os.environ.get("PG_CONFIG", "pg_config")

CLIENTS = ("psql", "pg_dump", "pg_restore")
# vecextd runs the first three, and pg_upgrade needs the others.
PROGRAMS = ("postgres", "initdb", "pg_config", "pg_upgrade", "pg_ctl", "pg_controldata", "pg_resetwal", "pg_dumpall")
# JIT would bring LLVM, and vecextd turns it off.
LEFT_OUT = re.compile(r"/(bitcode|pgxs|man)/|llvmjit|sepgsql|\.a$")
# The host's own copies of these must be used. Debian's would need a newer glibc than anything else does.
HOST_PACKAGES = ("libc6", "libstdc++6", "libgcc-s1")


class BuildError(Exception):
    """Its text is for the user."""


def output(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, env={**os.environ, "LC_ALL": "C"})
    if done.returncode != 0:
        raise BuildError(f"{command[0]} failed:\n{done.stderr or done.stdout}")
    return done.stdout


def files_in(folder: Path) -> list[Path]:
    return sorted(path for path in folder.rglob("*") if path.is_file() and not path.is_symlink())


def binaries_in(folder: Path) -> list[Path]:
    def is_elf(path: Path) -> bool:
        with path.open("rb") as file:
            return file.read(4) == b"\x7fELF"

    return list(filter(is_elf, files_in(folder)))


def copy(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, target)


def files_of(*packages: str) -> list[Path]:
    return [Path(line) for line in output("dpkg-query", "-L", *packages).splitlines() if line.startswith("/")]


def packages_of(libraries: Iterable[Path]) -> set[str]:
    """dpkg knows a file either below /lib or below /usr/lib."""
    patterns = ["*" + str(path.resolve()).removeprefix("/usr") for path in libraries]
    return {line.partition(":")[0] for line in output("dpkg-query", "-S", *patterns).splitlines()}


def add_postgresql(tree: Path) -> set[str]:
    """Takes only the files of PostgreSQL's own packages, and so no other extension. Returns these packages."""
    programs = Path(output(PG_CONFIG, "--bindir").strip())
    major = programs.parent.name
    if programs != Path(f"/usr/lib/postgresql/{major}/bin"):
        raise BuildError(f"The bundle needs PostgreSQL from Debian's packages, but {PG_CONFIG} names {programs}.")
    packages = {f"postgresql-{major}", f"postgresql-client-{major}"}
    folders = (f"/usr/lib/postgresql/{major}/lib/", f"/usr/share/postgresql/{major}/")
    wanted = [path for path in files_of(*packages) if str(path).startswith(folders) and not LEFT_OUT.search(str(path))]
    for path in (*filter(Path.is_file, wanted), *(programs / name for name in (*PROGRAMS, *CLIENTS, "vacuumdb"))):
        copy(path, tree / path.relative_to("/usr"))
    return packages


def add_vecext(tree: Path) -> None:
    with tempfile.TemporaryDirectory() as staged:
        output("make", "-C", REPO, "-f", "extension.mk", "install-alias", f"DESTDIR={staged}")
        for path in files_in(Path(staged)):
            if not LEFT_OUT.search(str(path)):
                copy(path, tree / path.relative_to(f"{staged}/usr"))
    copy(Path(os.environ.get("VECEXTD") or REPO / "build/cluster/vecextd"), tree / "bin/vecextd")
    copy(REPO / "cluster/migrate/vecext-migrate", tree / "bin/vecext-migrate")
    output("strip", "--strip-unneeded", *binaries_in(tree))


def add_libraries(tree: Path) -> set[str]:
    """Copies what the binaries load, and makes them look here first. Returns the libraries' packages."""
    listing = output("ldd", *binaries_in(tree))
    if missing := sorted(set(re.findall(r"(\S+) => not found", listing))):
        raise BuildError(f"These libraries are missing: {', '.join(missing)}")
    of_host = {path.name for path in files_of(*HOST_PACKAGES)}
    found = {name: Path(path) for name, path in re.findall(r"(\S+) => (/\S+)", listing) if name not in of_host}
    # vecextd preloads it by this name for a user id without a name. initdb's run path then finds it.
    found["libnss_wrapper.so"] = next(path for path in files_of("libnss-wrapper") if path.name == "libnss_wrapper.so")
    libraries = tree / "lib/vecext"
    for name, path in found.items():
        copy(path, libraries / name)
    for path in binaries_in(tree):
        # Unlike RUNPATH, RPATH goes before LD_LIBRARY_PATH, which notebooks and conda often set.
        run_path = "$ORIGIN/" + os.path.relpath(libraries, path.parent)
        output("patchelf", "--force-rpath", "--set-rpath", run_path, path)
    return packages_of(found.values())


def linked_in() -> set[str]:
    """The packages of which our programs contain parts. The rules of our Debian packages list them."""
    lists = re.findall(r"^IN_\w+ = (.*)", (REPO / "cluster/packaging/debian/rules").read_text(), re.MULTILINE)
    return {word for word in " ".join(lists).split() if word.startswith("lib")}


def add_licenses(tree: Path, packages: set[str]) -> None:
    documents = tree / "share/doc"
    copy(REPO / "LICENSE", documents / "vecext/copyright")
    copy(REPO / "src/core/filter/stopwords/NOTICE", documents / "vecext/copyright.stopwords")
    copy(REPO / "cluster/dashboard/built/LICENSES", documents / "vecext/copyright.dashboard")
    for package in packages:
        copy(Path("/usr/share/doc", package, "copyright"), documents / package / "copyright")
    # The copyright files refer to these texts.
    shutil.copytree("/usr/share/common-licenses", documents / "common-licenses")
    sources = output("dpkg-query", "-W", "-f", "${source:Package}=${source:Version}\n", *packages).split()
    (documents / "SOURCES").write_text(
        "# This tree has files from these source packages. Only their run paths were changed.\n"
        "# `apt-get source NAME=VERSION` downloads one, and each release of vecext has an archive of all.\n"
        + "".join(f"{source}\n" for source in sorted(set(sources)))
    )


def make_tree(tree: Path, *, has_etcd: bool) -> None:
    """The tree has no symbolic links, because a wheel cannot hold any."""
    packages = add_postgresql(tree)
    add_vecext(tree)
    packages |= add_libraries(tree) | linked_in()
    if has_etcd:  # it needs only glibc
        copy(Path("/usr/bin/etcd"), tree / "lib/vecext/etcd")
        packages.add("etcd-server")
    add_licenses(tree, packages)
    for path in (tree, *tree.rglob("*")):
        path.chmod(0o755 if path.stat().st_mode & 0o100 else 0o644)


def platform_tag(tree: Path) -> str:
    """The oldest manylinux whose glibc and libstdc++ have all symbols that the tree needs."""
    needs = output("objdump", "-p", *binaries_in(tree))
    glibc = max(map(int, re.findall(r"\bGLIBC_2\.(\d+)", needs)))
    glibcxx = max(map(int, re.findall(r"\bGLIBCXX_3\.4\.(\d+)", needs)))
    # Ubuntu 22.04 has 3.4.30 with glibc 2.35, and 24.04 has 3.4.33 with 2.39.
    for_glibcxx = 34 if glibcxx <= 29 else 35 if glibcxx == 30 else 39 if glibcxx <= 33 else 42
    return f"manylinux_2_{max(glibc, for_glibcxx)}_{platform.machine()}"


def as_root(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = "root"
    return member


def make_tarball(folder: Path) -> Path:
    name = f"vecext-{VERSION}"
    tarball = folder / f"{name}-linux-{platform.machine()}.tar.gz"
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder) as work:
        tree = Path(work, name)
        make_tree(tree, has_etcd=True)
        (programs,) = tree.glob("lib/postgresql/*/bin")
        for client in CLIENTS:
            (tree / "bin" / client).symlink_to(".." / programs.relative_to(tree) / client)
        with tarfile.open(Path(work, tarball.name), "w:gz", compresslevel=6) as archive:
            archive.add(tree, name, filter=as_root)
        Path(work, tarball.name).replace(tarball)
    return tarball


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    try:
        print(make_tarball(Path(sys.argv[1])))
    except BuildError as error:
        sys.exit(str(error))
