# dump_recipes.py: runs the commands under "The database of vecextd" in docs/operations/backup.md.

import os
import re
import subprocess

from peers import PATIENCE, REPO

SECTION = (REPO / "docs/operations/backup.md").read_text().partition("## The database of")[2]
DUMP, RESTORE, RESTORE_ELSEWHERE = re.findall(r"```sh\n(.*?)```", SECTION, re.DOTALL)
STAND_INS = 'sudo() { "$@"; }; systemctl() { :; }; vecextd() { :; }\n'


def follow(recipe, node, error=None):
    """Only the storage's path differs from the manual. The caller starts or restarts vecextd."""
    script = STAND_INS + recipe.replace("/var/lib/vecextd/storage", str(node.storage))
    variables = {"PATH": f"{os.environ['STAGE_BIN']}:{os.defpath}"}
    if recipe is RESTORE_ELSEWHERE:
        variables |= {"PGHOST": f"{node.storage}/postgres/socket", "PGUSER": "postgres"}
    done = subprocess.run(
        ["bash", "-ec", script],
        cwd=node.directory,
        env=variables,
        check=False,
        capture_output=True,
        text=True,
        timeout=PATIENCE,
    )
    assert (done.returncode != 0 and error in done.stderr) if error else done.returncode == 0, done.stderr
