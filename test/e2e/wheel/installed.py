"""The wheel that wheel.test.sh has installed into WHEEL_HOME, for the tests of loading and searching.

That environment has no other package.
"""

import math
import os
import subprocess
import sys
import zlib
from pathlib import Path

import psycopg
import pytest

HOME = Path(os.environ["WHEEL_HOME"])
(PACKAGES,) = HOME.glob("lib/python3*/site-packages")
sys.path.append(str(PACKAGES))

import vecext

MEANINGS = {"money": "refund", "cash": "refund", "parcel": "shipping", "delivery": "shipping"}


def toy_model(texts):
    """A bag of words that knows a few synonyms. It fails on the word "poison"."""
    vectors = []
    for text in texts:
        vector = [0.01] * 64
        for word in text.lower().split():
            if word == "poison":
                raise ValueError("it tastes bad")
            vector[zlib.crc32(MEANINGS.get(word, word).encode()) % len(vector)] += 1
        vectors.append([each / math.hypot(*vector) for each in vector])
    return vectors


def command(*words, has_extras=True):
    """The status and the output of the command vecext."""
    program = [sys.executable, "-P", "-m", "vecext"] if has_extras else [HOME / "bin/vecext"]
    environment = {**os.environ, "PYTHONPATH": str(PACKAGES)}
    done = subprocess.run([*program, *words], env=environment, capture_output=True, text=True, check=False)
    return done.returncode, (done.stdout + done.stderr).strip()


def rows(db, statement):
    with psycopg.connect(db.dsn) as session:
        cursor = session.execute(statement)
        return cursor.fetchall() if cursor.description else None


def columns(db, table):
    """Each name and type, in one text."""
    listing = f"""SELECT string_agg(attname || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum)
        FROM pg_attribute WHERE attrelid = '"{table}"'::regclass AND attnum > 0"""
    return rows(db, listing)[0][0]


def refused(call, *arguments, kind=vecext.InputError, **options):
    with pytest.raises(kind) as raised:
        call(*arguments, **options)
    return str(raised.value)


def has(text, *parts):
    assert all(part in text for part in parts), f"{text!r} lacks one of {parts}"
