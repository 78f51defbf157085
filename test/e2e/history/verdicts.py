# verdicts.py: calls the checker, and tests it on histories whose verdicts are known.

import json
import os
import subprocess

import tap

LINEARIZABLE, ILLEGAL, MALFORMED = 0, 1, 2


def judge(history, path):
    """Saves the history. Returns the checker's verdict and its explanation."""
    path.write_text("".join(json.dumps(operation) + "\n" for operation in history))
    done = subprocess.run([os.environ["CHECKER"], path], check=False, capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr


def _do(kind, value=0, outcome="done", **more):
    return {"kind": kind, "value": value, "outcome": outcome} | more


def _read(payload, vector):
    return _do("read", seen={"payload": payload, "vector": vector})


# Each follows an upsert of the value 1. Operations follow one another, unless they name their end.
EXAMPLES = {
    LINEARIZABLE: {
        "partial updates": [_do("set_payload", 2), _do("set_vector", 3), _read(2, 3)],
        "conditions that hold": [_do("upsert_if", 2, expected=1), _do("set_payload_if", 3, expected=2), _read(3, 2)],
        "updates of an absent point": [_do("delete"), _do("set_vector", 2, "missing"), _do("insert", 3), _read(3, 3)],
        "reads during an update": [_do("upsert", 2, end=99), _read(1, 1), _read(2, 2)],
        "a failed update that never happens": [_do("upsert", 2, "unknown"), _read(1, 1)],
        "a failed update that happens late": [_do("upsert", 2, "unknown"), _do("upsert", 3), _read(2, 2)],
        "an update of another point": [_do("upsert", 2, point="other"), _read(1, 1)],
    },
    ILLEGAL: {
        "a lost point": [_read(0, 0)],
        "a stale read": [_do("upsert", 2), _read(1, 1)],
        "a read that goes back in time": [_do("upsert", 2, end=99), _read(2, 2), _read(1, 1)],
        "a read of the future": [_read(2, 2), _do("upsert", 2, "unknown")],
        "a failed update that is seen and vanishes": [_do("upsert", 2, "unknown"), _read(2, 2), _read(1, 1)],
        "an update that happens twice": [_do("upsert", 2, end=99), _read(2, 2), _do("upsert", 3), _read(2, 2)],
        "half of an upsert": [_do("upsert", 2, "unknown"), _read(2, 1)],
        "a deleted point that returns": [_do("delete"), _read(1, 1)],
        "an ignored condition": [_do("upsert_if", 2, expected=7), _read(2, 2)],
        "an ignored filter": [_do("set_payload_if", 2, expected=7), _read(2, 1)],
        "an insert that overwrites": [_do("insert", 2), _read(2, 2)],
        "a point that is wrongly missing": [_do("set_payload", 2, "missing")],
        "a point that is wrongly found": [_do("delete"), _do("set_payload", 2)],
    },
    MALFORMED: {
        "an unknown kind": [_do("append", 2)],
        "an unknown outcome": [_do("upsert", 2, "maybe")],
        "an unknown field": [_do("upsert", 2, colour=1)],
        "an end before the start": [_do("upsert", 2, end=0)],
    },
}


def check_examples(verdict, directory):
    for name, operations in EXAMPLES[verdict].items():
        numbered = enumerate([_do("upsert", 1), *operations])
        history = [{"point": "p", "start": 2 * i, "end": 2 * i + 1} | operation for i, operation in numbered]
        found, explanation = judge(history, directory / "example")
        tap.same(found, verdict, f"{name} ({explanation})")
