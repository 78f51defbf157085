#!/usr/bin/env python3
"""Groups C++ sources into unity files, so that shared headers are compiled once for each group.

Writes PREFIX_1.cpp, PREFIX_2.cpp and so on, and prints their paths. Unchanged files keep
their time stamps. They include by relative path, so clones share ccache's entries.

A source's private names (unnamed namespace, static, macro) leak into the sources after it.
That can break the build or, worse, select another overload. So a source never follows one
whose private names it uses. The names are found by layout: clang-format starts every
declaration at namespace scope in the first column.
"""

import argparse
import os
import re
from dataclasses import dataclass
from pathlib import Path

# Bounds the compiler's memory and the work after a change to one source.
MAX_LINES = 7000

NOT_CODE = re.compile(
    r"""/\*.*?\*/|//[^\n]*|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|'(?:\\.[^'\n]*|[^'\\\n])'""", re.DOTALL
)
TEMPLATE_ARGUMENTS = re.compile(r"<[^<>]*>")
ATTRIBUTE = re.compile(r"\[\[.*?\]\]|__attribute__\(\(.*?\)\)|(?:alignas|decltype)\(.*?\)")
TYPE = re.compile(r"\b(?:struct|class|union|enum(?: class)?|namespace) (\w+)\b(?!::)(?: final)? *[{:;=]")
DECLARATOR = re.compile(r"(?<![:\w])(?!operator\b)([A-Za-z_]\w*) *(?:[(={;,\[]|$)")
BRACKETED = re.compile(r"\([^()]*(?:\)|$)|\{[^{}]*(?:\}|$)|= [^,;(){}]*(?=[,;]|$)")
ALIAS = re.compile(r"^(?:using|namespace) (\w+) = (std::[\w:]+);", re.MULTILINE)
# Unqualified calls, and names with a capital letter: types, constants and macros.
USE = re.compile(r"(?<![\w.])(?<!->)(?<!::)(k?[A-Z]\w*|\w+(?=[(<]))")


@dataclass
class Source:
    path: Path
    lines: int
    private: set[str]
    used: set[str]
    aliases: set[tuple[str, str]]

    def leaks_into(self, later: "Source") -> bool:
        same_meaning = {name for name, _ in self.aliases & later.aliases}
        return bool((self.private & later.used) - same_meaning)


def without(pattern: re.Pattern[str], text: str) -> str:
    """Removes nested matches from the inside out."""
    while pattern.search(text):
        text = pattern.sub("", text)
    return text


def declared_names(line: str) -> list[str]:
    if re.match(r"[A-Z_]+\(|static_assert|using [\w: ]+;", line):
        return []
    line = without(TEMPLATE_ARGUMENTS, ATTRIBUTE.sub("", line)).removeprefix("template")
    return TYPE.findall(line)[:1] or DECLARATOR.findall(re.sub(r"\b(const|noexcept)\b", "", without(BRACKETED, line)))


def private_names(code: str) -> set[str]:
    names = set(re.findall(r"^#define (\w+)", code, re.MULTILINE))
    scopes: list[str] = []  # the lines that opened the enclosing braces
    for line in code.splitlines():
        private = "namespace {" in scopes or re.match(r"(static|constexpr|using) ", line)
        if private and re.match(r"[\w\[]", line) and line != "namespace {":
            names.update(declared_names(line))
        for brace in re.findall(r"[{}]", line):
            scopes = [*scopes, line] if brace == "{" else scopes[:-1]
    return names


def read_source(path: Path) -> Source:
    code = NOT_CODE.sub("", path.read_text(encoding="utf-8"))
    private = private_names(code)
    return Source(path, code.count("\n"), private, private | set(USE.findall(code)), set(ALIAS.findall(code)))


def try_to_add(source: Source, group: list[Source], max_lines: int) -> bool:
    """Inserts the source as late as possible, if there is a place where no name leaks."""
    if group and source.lines + sum(other.lines for other in group) > max_lines:
        return False
    place = next((i for i, other in enumerate(group) if other.leaks_into(source)), len(group))
    if any(source.leaks_into(other) for other in group[place:]):
        return False
    group.insert(place, source)
    return True


def group_sources(sources: list[Source], max_lines: int) -> list[list[Source]]:
    groups: list[list[Source]] = []
    for source in sources:
        if not any(try_to_add(source, group, max_lines) for group in groups):
            groups.append([source])
    return groups


def write_unit(unit: Path, group: list[Source]) -> None:
    unit.parent.mkdir(parents=True, exist_ok=True)
    paths = (os.path.relpath(source.path.resolve(), unit.parent.resolve()) for source in group)
    text = "".join(f'#include "{path}" // NOLINT(bugprone-suspicious-include)\n' for path in paths)
    if not unit.exists() or unit.read_text(encoding="utf-8") != text:
        unit.write_text(text, encoding="utf-8")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--lines", type=int, default=MAX_LINES, help="the most lines of a group")
    parser.add_argument("prefix", metavar="PREFIX")
    parser.add_argument("sources", metavar="SOURCE", nargs="*")
    options = parser.parse_args()
    sources = [read_source(Path(path)) for path in sorted(options.sources)]
    for number, group in enumerate(group_sources(sources, options.lines), 1):
        unit = Path(f"{options.prefix}_{number}.cpp")
        write_unit(unit, group)
        print(unit)


if __name__ == "__main__":
    main()
