#!/usr/bin/env python3
# import_lists.py CRATE: prints lists.inc from the unpacked crate `stop-words`. NOTICE has the version and the credits.
import json
import re
import sys
import textwrap
from pathlib import Path

# The languages that Qdrant names, with its codes.
LANGUAGES = """ar:arabic az:azerbaijani eu:basque bn:bengali ca:catalan zh:chinese da:danish nl:dutch en:english
fi:finnish fr:french de:german el:greek he:hebrew hi-en:hinglish hu:hungarian id:indonesian it:italian jp:japanese
kk:kazakh ne:nepali no:norwegian pt:portuguese ro:romanian ru:russian sl:slovene es:spanish sv:swedish tg:tajik
tr:turkish"""
# Qdrant does not treat these entries of NLTK's English list as stopwords.
CONTRACTIONS = re.compile(r"(he|i|they|we)'\w+|(it|she)'(d|ll)")


def entries(crate: Path, language: str) -> list[str]:
    if language == "japanese":
        return list(json.loads((crate / "src/iso/stopwords-iso.json").read_text())["ja"])
    lines = (crate / "src/nltk" / language.replace("slovene", "slovenian")).read_text().splitlines()
    return [line for line in lines if language != "english" or not CONTRACTIONS.fullmatch(line)]


def main() -> None:
    print(
        "/* lists.inc: code, name and stopwords of each language. Public data, see NOTICE. Made by import_lists.py. */"
    )
    for code, language in (pair.split(":") for pair in LANGUAGES.split()):
        # An entry with white space in it equals no token.
        words = sorted({entry for entry in entries(Path(sys.argv[1]), language) if entry.split() == [entry]})
        lines = textwrap.fill(" ".join(words), 120, break_on_hyphens=False)
        print(f'{{"{code}", "{language}", R"(\n{lines}\n)"}},')


if __name__ == "__main__":
    main()
