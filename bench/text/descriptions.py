"""Texts from apt: Debian's long package descriptions, in English or in a translation, and the packages' files."""

import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

LANGUAGES = ("en", "zh_CN")
CONTENTS = ("MetaKey=$(COMPONENT)/Contents-$(ARCHITECTURE)", "ShortDescription=Contents", "Description=Contents")


def download(lists: Path, *wanted: str) -> None:
    """It leaves the system's own lists alone. `wanted` are further settings of apt."""
    (lists / "partial").mkdir(parents=True, exist_ok=True)
    settings = (
        f"Dir::State::lists={lists.resolve()}",
        f"Dir::Cache={lists.resolve()}",
        f"Acquire::Languages={','.join(LANGUAGES)}",
        "Acquire::IndexTargets::deb::Packages::DefaultEnabled=false",
        *wanted,
    )
    subprocess.run(["apt-get", "update", "-qq", *(f"-o{setting}" for setting in settings)], check=True)


def read(lists: Path, pattern: str, *wanted: str) -> str:
    if not any(lists.glob(pattern)):
        download(lists, *wanted)
    command = ["/usr/lib/apt/apt-helper", "cat-file", *sorted(map(str, lists.glob(pattern)))]
    return subprocess.check_output(command).decode(errors="replace")


def descriptions(lists: Path, language: str) -> list[str]:
    listing = read(lists, "*_Translation-" + language.replace("_", "%5f") + "*")
    found = re.findall(rf"^Description-{language}: (.*(?:\n .*)*)", listing, re.MULTILINE)
    return sorted({" ".join(text.replace("\n .\n", "\n").split()) for text in found})


def summaries(lists: Path) -> dict[str, str]:
    """Each distinct English description without its first line, and that line."""
    found = re.findall(r"^Description-en: (.*)((?:\n .*)+)", read(lists, "*_Translation-en*"), re.MULTILINE)
    return {" ".join(text.replace("\n .\n", "\n").split()): summary for summary, text in found}


def files(lists: Path) -> Iterator[tuple[str, str]]:
    """Yields the path and the package of each file."""
    wanted = (f"Acquire::IndexTargets::deb::Contents-deb::{setting}" for setting in CONTENTS)
    for line in read(lists, "*_Contents-*", *wanted).splitlines():
        path, _, package = line.rpartition(" ")
        yield path.rstrip(), package
