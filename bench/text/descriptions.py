"""Debian's long package descriptions, in English or in a translation."""

import re
import subprocess
from pathlib import Path

LANGUAGES = ("en", "zh_CN")


def download(lists: Path) -> None:
    """It leaves the system's own lists alone."""
    (lists / "partial").mkdir(parents=True, exist_ok=True)
    settings = (
        f"Dir::State::lists={lists.resolve()}",
        f"Dir::Cache={lists.resolve()}",
        f"Acquire::Languages={','.join(LANGUAGES)}",
        "Acquire::IndexTargets::deb::Packages::DefaultEnabled=false",
    )
    subprocess.run(["apt-get", "update", "-qq", *(f"-o{setting}" for setting in settings)], check=True)


def descriptions(lists: Path, language: str) -> list[str]:
    pattern = "*_Translation-" + language.replace("_", "%5f") + "*"
    if not any(lists.glob(pattern)):
        download(lists)
    listing = subprocess.check_output(["/usr/lib/apt/apt-helper", "cat-file", *lists.glob(pattern)], encoding="utf-8")
    found = re.findall(rf"^Description-{language}: (.*(?:\n .*)*)", listing, re.MULTILINE)
    return sorted({" ".join(text.replace("\n .\n", "\n").split()) for text in found})
