"""Finds the bundled programs, and copies them if PostgreSQL cannot run from where pip has put them."""

from __future__ import annotations

import os
import shutil
import stat
import tempfile
from pathlib import Path

from ._storage import StartError

BUNDLE = Path(__file__).resolve().with_name("_bundle")


def client(name: str) -> Path:
    """A program of PostgreSQL that runs as the caller, such as psql."""
    return next(BUNDLE.glob("lib/postgresql/*/bin")) / name


def server() -> Path:
    """The path of a vecextd whose PostgreSQL can run."""
    return (BUNDLE if _can_run_in(BUNDLE) else _copy_of_bundle()) / "bin/vecextd"


def _can_run_in(folder: Path) -> bool:
    # initdb passes its own path to a shell.
    if set(str(folder)) & set('"$`\\\n') or os.statvfs(folder).f_flag & os.ST_NOEXEC:
        return False
    # Under root, PostgreSQL runs as another user.
    return os.geteuid() != 0 or all(each.stat().st_mode & stat.S_IXOTH for each in (folder, *folder.parents))


def _copy_of_bundle() -> Path:
    """All processes of a user share one copy for each build."""
    name = f"vecext-{os.geteuid()}-{(BUNDLE / 'BUILD_ID').read_text()}"
    faults = []
    for place in dict.fromkeys(("/var/tmp", "/tmp", tempfile.gettempdir())):
        folder = Path(place).resolve()
        try:
            if not _can_run_in(folder):
                raise PermissionError("PostgreSQL cannot run from there")
            _complete(BUNDLE, folder / name)
            return folder / name
        except OSError as error:
            faults.append(f"\n{folder}: {error}")
    raise StartError(
        f"PostgreSQL cannot run from {BUNDLE}, and no folder takes a copy. Set TMPDIR to another." + "".join(faults)
    )


def _complete(source: Path, copy: Path) -> None:
    """Checks every file, because a cleaner of temporary files may have removed some."""
    copy.mkdir(0o755, exist_ok=True)
    found = copy.lstat()
    if not stat.S_ISDIR(found.st_mode) or found.st_uid != os.geteuid() or found.st_mode & 0o022:
        raise PermissionError(f"another user can change {copy}")
    copy.chmod(0o755)
    for entry in source.iterdir():
        target = copy / entry.name
        if entry.is_dir():
            _complete(entry, target)
        elif not target.exists() or target.stat().st_size != entry.stat().st_size:
            _copy_atomically(entry, target)


def _copy_atomically(source: Path, target: Path) -> None:
    descriptor, fresh = tempfile.mkstemp(dir=target.parent)
    os.close(descriptor)
    try:
        shutil.copyfile(source, fresh)
        os.chmod(fresh, 0o755 if source.stat().st_mode & stat.S_IXUSR else 0o644)
        os.replace(fresh, target)
    finally:
        Path(fresh).unlink(missing_ok=True)
