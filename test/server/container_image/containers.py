# containers.py: runs an image of images.py as `docker run` would.
#
# The command is process 1 of new namespaces for processes, mounts and the network. Root has only
# capabilities that Docker grants. An unmounted VOLUME gets an anonymous volume.

import os
import secrets
import signal
import subprocess
import tempfile
from pathlib import Path

from images import WORK
from waiting import PATIENCE, wait_until

CAPABILITIES = "-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid"
OUTSIDE = "127.0.0.2"  # a server that listens only on 127.0.0.1 does not answer here


def folder(files=None, owner=(0, 0), mode=0o755):
    """For a bind mount. `files` has contents by name."""
    path = Path(tempfile.mkdtemp(dir=WORK))
    for name, text in (files or {}).items():
        (path / name).write_text(text)
    os.chown(path, *owner)
    path.chmod(mode)
    return path


def file(text, mode=0o644):
    path = folder({"file": text}) / "file"
    path.chmod(mode)
    return path


def volume(image, target):
    """A new volume takes the owner and the mode of the image's folder."""
    found = image.find(target)[0].stat()
    return folder(owner=(found.st_uid, found.st_gid), mode=found.st_mode)


class Container:
    """`mounts` has sources by target. `user` is UID:GID[:GROUP]. `restricted` takes all capabilities, and the right
    to write to the root."""

    def __init__(self, image, mounts=None, command=None, *, entrypoint=None, user=None, restricted=False, **variables):
        self.image, self.mounts, self._folder = image, dict(mounts or {}), folder()
        if (target := image.settings["VOLUME"]) not in self.mounts:
            self.mounts[target] = volume(image, target).rename(self._folder / secrets.token_hex(32))
        uid, gid, *groups = (user or image.settings.get("USER", "0:0")).split(":")
        self._inside = [
            *("chroot", self._folder / "root", "env", "-i", "-C", image.workdir),
            *map("=".join, (image.variables | variables).items()),
            *("setpriv", f"--reuid={uid}", f"--regid={gid}", f"--groups={','.join([gid, *groups])}", "--no-new-privs"),
            *("--inh-caps=-all", f"--bounding-set={'-all' if restricted else CAPABILITIES}"),
        ]
        binds = [(source, target, "rw") for target, source in sorted(self.mounts.items())]
        words = ["env", "--default-signal", "unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
        words += [*image.entry(self._folder, binds, "ro" if restricted else "rw"), *self._inside]
        words += entrypoint or image.command("ENTRYPOINT") + (command or image.command("CMD"))
        with (self._folder / "log").open("w") as log:
            self._process = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def __enter__(self):
        return self

    def __exit__(self, _kind, error, _trace):
        try:
            if error:
                error.add_note(self.log[-3000:])
            elif self._process.poll() is None:
                os.kill(self.pid, signal.Signals[self.image.settings["STOPSIGNAL"]])
                assert self.wait() == 0, self.log
        finally:
            self.kill()

    @property
    def log(self):
        return (self._folder / "log").read_text()

    @property
    def pid(self):
        """Of its process 1, as seen from outside."""

        def child():
            assert self._process.poll() is None, f"the container ended with status {self._process.returncode}"
            return subprocess.run(["pgrep", "-P", str(self._process.pid)], capture_output=True, check=False).stdout

        return int(wait_until(child))

    def wait(self):
        return self._process.wait(PATIENCE)

    def kill(self):
        if self._process.poll() is None:
            os.kill(self.pid, signal.SIGKILL)
            self.wait()

    def run(self, *command):
        """As `docker exec`. Returns the output, or raises ChildProcessError."""
        return self._enter("--mount", "--pid", "--ipc", *self._inside, *command)

    def run_beside(self, *command):
        """A program of this machine in the container's network."""
        return self._enter(*command)

    def _enter(self, *words):
        command = ["nsenter", f"--target={self.pid}", "--net", *words]
        done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=PATIENCE)
        if done.returncode != 0:
            raise ChildProcessError(f"status {done.returncode}: {done.stdout}{done.stderr}")
        return done.stdout.strip()

    def wait_for(self, *command):
        wait_until(lambda: [self.run(*command)], " ".join(command), tolerated=ChildProcessError)


def refuses(container, text):
    with container:
        assert container.wait() == 1 and text in container.log, f"wanted status 1 and {text!r}"
