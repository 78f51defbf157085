# containers.py: containers of the private engine of test/harness/engine.sh. Scripts run in that engine's network.

import json
import os
import subprocess
import tempfile
from pathlib import Path

from waiting import PATIENCE, wait_until

REPO = Path(__file__).resolve().parents[3]
WORK = Path(os.environ["IMAGE_WORK"])
RESTRICTED = ("--read-only", "--cap-drop=ALL", "--security-opt=no-new-privileges")


def output_of(*command, **options):
    """Raises ChildProcessError if the command fails."""
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=PATIENCE, **options)
    if done.returncode != 0:
        raise ChildProcessError(f"status {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout.strip()


def docker(*words, **options):
    return output_of("docker", *words, **options)


def documented(page, word):
    """The one block of code on that page of the manual that has the word."""
    (block,) = (each for each in (REPO / "docs" / page).read_text().split("```")[1::2] if word in each)
    return block.partition("\n")[2]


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


def volume():
    """Returns its name."""
    return docker("volume", "create", os.urandom(6).hex())


class Container:
    """`mounts` has paths or names of volumes by target. `restricted` takes all capabilities, and the right to write
    to the root. `flags` are those of `docker run`. At the end of a `with`, it must stop in order."""

    def __init__(self, image, mounts=None, command=(), *, user=None, restricted=False, flags=(), **variables):
        words = [*flags, *(RESTRICTED if restricted else ()), *([f"--user={user}"] if user else ())]
        words += [f"--volume={source}:{target}" for target, source in (mounts or {}).items()]
        words += [f"--env={name}={value}" for name, value in variables.items()]
        self.id = docker("run", "--pull=never", "--detach", *words, image, *(command or ()))

    def __enter__(self):
        return self

    def __exit__(self, _kind, error, _trace):
        try:
            if error:
                error.add_note(self.log[-3000:])
            elif self.inspect()["State"]["Running"]:
                docker("stop", f"--time={PATIENCE}", self.id)
                assert self.wait() == 0, self.log
        finally:
            docker("rm", "--force", "--volumes", self.id)

    def inspect(self):
        return json.loads(docker("inspect", self.id))[0]

    @property
    def log(self):
        return output_of("sh", "-c", 'docker logs "$0" 2>&1', self.id)

    @property
    def address(self):
        (network,) = self.inspect()["NetworkSettings"]["Networks"].values()
        return network["IPAddress"]

    def mounted_at(self, target):
        """Where this machine has those files."""
        return next(Path(each["Source"]) for each in self.inspect()["Mounts"] if each["Destination"] == target)

    def wait(self):
        return int(docker("wait", self.id))

    def kill(self):
        docker("kill", self.id)
        self.wait()

    def run(self, *command):
        return docker("exec", self.id, *command)

    def wait_for(self, *command):
        def succeeds():
            assert self.inspect()["State"]["Running"], "the container has ended"
            return [self.run(*command)]

        wait_until(succeeds, " ".join(command), tolerated=ChildProcessError)


def refuses(container, text):
    """Returns the log."""
    with container:
        assert container.wait() == 1 and text in container.log, f"wanted status 1 and {text!r}"
        return container.log
