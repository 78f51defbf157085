# images.py: carries out a Dockerfile without a container engine. Each RUN and COPY makes a layer of an overlay.
#
# debian:RELEASE-slim is the bare Debian of IMAGE_ROOT, and postgres:MAJOR-RELEASE is built from postgres_base.
# Layers lie in IMAGE_WORK under a hash of their input, so that several targets share them.

import hashlib
import os
import shutil
import subprocess
from dataclasses import dataclass, field, replace
from pathlib import Path
from string import Template

import dockerfile

HERE = Path(__file__).resolve().parent
REPO = HERE.parents[2]
DEBIAN, WORK = Path(os.environ["IMAGE_ROOT"]), Path(os.environ["IMAGE_WORK"])
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
CACHES = {"var/cache/apt/archives": "rw", "var/cache/ccache": "ro"}


@dataclass(frozen=True)
class Image:
    layers: tuple[Path, ...] = ()  # the newest first
    variables: dict[str, str] = field(default_factory=lambda: {"PATH": PATH})
    settings: dict[str, str] = field(default_factory=dict)  # USER, WORKDIR, ENTRYPOINT and so on

    @property
    def workdir(self):
        return self.settings.get("WORKDIR", "/")

    def command(self, keyword):
        return dockerfile.command(self.settings.get(keyword, "[]"))

    def find(self, pattern):
        """The matches in the newest layer that has any."""
        matches = (sorted(layer.glob(pattern.strip("/"))) if pattern != "/" else [layer] for layer in self.layers)
        return next(filter(None, matches), [])

    def entry(self, folder, mounts, mode="rw"):
        """The start of a command line whose rest runs as process 1, with the files at folder/root."""
        namespaces = ["unshare", "--mount", "--pid", "--ipc", "--kill-child"]
        layers = ":".join(map(str, self.layers))
        return [*namespaces, HERE / "enter.sh", folder, layers, mode, *(w for mount in mounts for w in mount), "--"]


def build(path, target=None, **arguments):
    """`path` is relative to the repository."""
    stages = dockerfile.stages(REPO / path, arguments)

    def image_of(name):
        stage = next((stage for stage in stages if stage.name == name), None)
        if not stage:
            return _base(name)
        image, values = image_of(stage.base), {}
        for keyword, rest in stage.instructions:
            if keyword == "ARG":
                key, default = rest.split("=")
                values[key] = arguments.get(key, default)
            elif keyword == "RUN":
                image = _run(image, rest)
            else:
                image = _apply(image, keyword, Template(rest).substitute(values | image.variables), image_of)
        return image

    return image_of(target)


def _base(name):
    if name == "scratch":
        return Image()
    if name.startswith("postgres:"):
        major, release = name.removeprefix("postgres:").split("-")
        return build(HERE / "postgres_base/Dockerfile", MAJOR=major, DEBIAN=release)
    release = name.removeprefix("debian:").removesuffix("-slim")
    assert f"VERSION_CODENAME={release}\n" in (DEBIAN / "usr/lib/os-release").read_text(), f"no stand-in for {name}"
    return Image((DEBIAN,))


def _apply(image, keyword, rest, image_of):
    if keyword == "ENV":
        return replace(image, variables=image.variables | dict(word.split("=", 1) for word in rest.split()))
    if keyword == "COPY":
        *names, target = rest.split()
        if names[0].startswith("--from="):
            origin = image_of(names[0].removeprefix("--from="))
            return _copy(image, [file for name in names[1:] for file in origin.find(name)], target)
        return _copy(image, [WORK / "context" / name for name in names], target)
    assert keyword in ("USER", "WORKDIR", "VOLUME", "EXPOSE", "STOPSIGNAL", "HEALTHCHECK", "ENTRYPOINT", "CMD"), keyword
    cleared = {"CMD": "[]"} if keyword == "ENTRYPOINT" else {}
    return replace(image, settings=image.settings | cleared | {keyword: rest})


def _add_layer(image, key, fill):
    folder = WORK / "layers" / hashlib.sha256(repr((image.layers, key)).encode()).hexdigest()[:10]
    if not (folder / "done").exists():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        fill(folder)
        (folder / "done").touch()
    return replace(image, layers=(folder / "upper", *image.layers))


def _copy(image, sources, target):
    def fill(folder):
        destination = folder / "upper" / Path(image.workdir, target).relative_to("/")
        destination.mkdir(parents=True)
        for source in sources:
            subprocess.run(["cp", "-a", f"{source}/." if source.is_dir() else source, destination], check=True)

    assert sources, f"nothing to copy to {target}"
    return _add_layer(image, ([(source, source.stat().st_mtime) for source in sources], target), fill)


def _run(image, script):
    def fill(folder):
        caches = [(DEBIAN / cache, f"/{cache}", mode) for cache, mode in CACHES.items() if (DEBIAN / cache).exists()]
        variables = [*map("=".join, image.variables.items()), *os.environ["IMAGE_VARIABLES"].splitlines()]
        command = ["chroot", folder / "root", "env", "-i", "-C", image.workdir, "HOME=/root", *variables]
        with (folder / "log").open("w") as log:
            words = [*image.entry(folder, caches), *command, "sh", "-c", script]
            status = subprocess.call(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        assert status == 0, f"RUN {script}\n{(folder / 'log').read_text()[-3000:]}"

    return _add_layer(image, script, fill)
