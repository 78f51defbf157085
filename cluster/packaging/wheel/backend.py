#!/usr/bin/env python3
"""Makes the wheel: the package vecext, with the tree of bundle.py in its folder _bundle.

usage: backend.py FOLDER     after `make all cluster`; writes the wheel there, and prints its path

It is also the build backend (PEP 517) of pyproject.toml, and then compiles first. It needs nothing from PyPI.
"""

from __future__ import annotations

import base64
import csv
import hashlib
import io
import shutil
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from pathlib import Path

from bundle import REPO, VERSION, BuildError, files_in, make_tree, output, platform_tag

NAME = f"vecext-{VERSION}"
DIST_INFO = f"{NAME}.dist-info"
PACKAGE_LISTS = ("packages-build.txt", "packages-bundle.txt")

# vecext/_extras.py knows their modules.
SQL, NUMPY = "psycopg[binary]>=3.2,<4", "numpy>=1.24,<3"
EXTRAS = {
    "sql": [SQL],
    "files": [SQL, NUMPY, "pyarrow>=21,<28"],
    "model": [SQL, NUMPY, "huggingface_hub>=0.34,<3", "onnxruntime>=1.19,<2", "tokenizers>=0.21,<2"],
    "clients": [SQL, "qdrant-client>=1.16,<2"],
}
EXTRAS["all"] = sorted({each for requirements in EXTRAS.values() for each in requirements})

METADATA = f"""\
Metadata-Version: 2.2
Name: vecext
Version: {VERSION}
Summary: Vector search with PostgreSQL's SQL and Qdrant's API, in one package
License: PostgreSQL. The bundled programs and libraries have their own licenses, in vecext/_bundle/share/doc.
Classifier: Framework :: Pytest
Classifier: Operating System :: POSIX :: Linux
Classifier: Typing :: Typed
Requires-Python: >=3.9
""" + "".join(
    f"Provides-Extra: {extra}\n" + "".join(f'Requires-Dist: {each}; extra == "{extra}"\n' for each in requirements)
    for extra, requirements in EXTRAS.items()
)

ENTRY_POINTS = """\
[console_scripts]
vecext = vecext._commands:vecext
vecextd = vecext._commands:vecextd

[pytest11]
vecext = vecext.pytest_plugin
"""


def require_packages() -> None:
    if not shutil.which("dpkg-query"):
        raise BuildError(
            "The wheel is made from Debian's packages, and this system has no dpkg.\n"
            "Run `make wheel` on Debian 12, and install that file here. docs/wheel.md explains how."
        )
    needed = output(REPO / ".ci/packages.sh", *PACKAGE_LISTS).split()
    states = output("dpkg-query", "-W", "-f", "${Package} ${db:Status-Status}\n").splitlines()
    if missing := [package for package in needed if f"{package} installed" not in states]:
        # packages.sh learns PostgreSQL's version from apt's lists, which a new container lacks.
        names = " ".join(missing).replace("client-@PG@", "client").replace("dev-@PG@", "dev-all").replace("-@PG@", "")
        raise BuildError(
            "The build of vecext needs more Debian packages. Install them, and try again:\n\n"
            f"    sudo apt-get update && sudo apt-get install --no-install-recommends {names}\n"
        )


def write_metadata(folder: Path) -> None:
    (folder / DIST_INFO).mkdir()
    (folder / DIST_INFO / "METADATA").write_text(METADATA)
    (folder / DIST_INFO / "entry_points.txt").write_text(ENTRY_POINTS)
    shutil.copy(REPO / "LICENSE", folder / DIST_INFO)


def record_of(top: Path) -> str:
    text = io.StringIO()
    writer = csv.writer(text, lineterminator="\n")
    for path in files_in(top):
        digest = base64.urlsafe_b64encode(hashlib.sha256(path.read_bytes()).digest()).rstrip(b"=").decode()
        writer.writerow((path.relative_to(top), f"sha256={digest}", path.stat().st_size))
    return text.getvalue()


def fill(top: Path) -> str:
    """Puts all files of the wheel there, and returns its tag."""
    shutil.copytree(Path(__file__).with_name("vecext"), top / "vecext", ignore=shutil.ignore_patterns("__pycache__"))
    tree = top / "vecext/_bundle"
    make_tree(tree, has_etcd=False)
    tag = f"py3-none-{platform_tag(tree)}"
    write_metadata(top)
    (top / DIST_INFO / "WHEEL").write_text(
        f"Wheel-Version: 1.0\nGenerator: vecext\nRoot-Is-Purelib: false\nTag: {tag}\n"
    )
    record = record_of(top)
    (tree / "BUILD_ID").write_text(hashlib.sha256(record.encode()).hexdigest()[:16])
    (top / DIST_INFO / "RECORD").write_text(f"{record_of(top)}{DIST_INFO}/RECORD,,\n")
    return tag


def make_wheel(folder: Path) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder) as work:
        top = Path(work, "files")
        wheel = Path(work, f"{NAME}-{fill(top)}.whl")
        with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED, strict_timestamps=False) as archive:
            for path in files_in(top):
                archive.write(path, path.relative_to(top))
        return wheel.replace(folder / wheel.name)


def get_requires_for_build_wheel(config_settings: object = None) -> list[str]:
    """Pip calls this first, so a missing package is reported before anything is compiled."""
    try:
        require_packages()
    except BuildError as error:
        sys.exit(str(error))
    return []


def prepare_metadata_for_build_wheel(metadata_directory: str, config_settings: object = None) -> str:
    write_metadata(Path(metadata_directory))
    return DIST_INFO


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    try:
        require_packages()
        for target in ("all", "cluster"):
            subprocess.run(["make", "-C", REPO, target], check=True)
        return make_wheel(Path(wheel_directory)).name
    except (BuildError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    with tarfile.open(Path(sdist_directory, f"{NAME}.tar.gz"), "w:gz") as archive:
        for name in output("git", "-C", REPO, "ls-files", "-z").split("\0")[:-1]:
            archive.add(REPO / name, f"{NAME}/{name}")
        member = tarfile.TarInfo(f"{NAME}/PKG-INFO")
        member.size = len(METADATA.encode())
        archive.addfile(member, io.BytesIO(METADATA.encode()))
    return f"{NAME}.tar.gz"


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    try:
        print(make_wheel(Path(sys.argv[1])))
    except BuildError as error:
        sys.exit(str(error))
