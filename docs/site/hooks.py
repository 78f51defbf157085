"""hooks.py: lets MkDocs build pages that are written to be read on a forge.

The navigation comes from the manual's index. Links to anything but pages and pictures lead to the repository.
"""

import os
import re
import subprocess
from functools import cache
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import Files
from mkdocs.structure.pages import Page

DOCS = Path(__file__).resolve().parents[1]
REPO = DOCS.parent
LINK = r"\]\(([^)\s#:]+)(#[^)\s]*)?\)"
CODE = r"^```.*?^```|`[^`\n]*`"

Navigation = list["str | dict[str, Navigation]"]


def on_config(config: MkDocsConfig) -> None:
    config.nav = [{"Home": ["README.md"]}, *navigation((DOCS / "README.md").read_text("utf-8"), level=2)]


def navigation(text: str, level: int) -> Navigation:
    """The pages that the text links to, and a section for each of its headings."""
    own, *parts = re.split(rf"^{'#' * level} (.*)$", text, flags=re.MULTILINE)
    pages: Navigation = [path for path, _ in re.findall(LINK, own) if path.endswith(".md")]
    return pages + [{title: navigation(body, level + 1)} for title, body in zip(parts[::2], parts[1::2], strict=True)]


def on_page_markdown(markdown: str, page: Page, files: Files, **_: object) -> str:
    def relink(match: re.Match[str]) -> str:
        if match[1] is None:
            return match[0]
        target = ((DOCS / page.file.src_uri).parent / match[1]).resolve()
        if not target.exists():
            raise PluginError(f"{page.file.src_uri} links to {match[1]}, which does not exist")
        file = files.get_file_from_path(os.path.relpath(target, DOCS))
        if file and file.inclusion.is_included():
            return match[0]
        return f"]({repository()}/{target.relative_to(REPO)}{match[2] or ''})"

    if page.file.src_uri.startswith(("reference/", "internals/")):
        page.meta["search"] = {"boost": 0.5}  # guides come first
    linked = re.sub(f"{CODE}|{LINK}", relink, markdown, flags=re.MULTILINE | re.DOTALL)
    linked = linked.replace(r"`\|\|`", "`||`")  # only GitHub needs these escapes in a table
    # Tests select a block by a word after its language, which MkDocs cannot parse.
    return re.sub(r"^(```\w+) \w+$", r"\1", linked, flags=re.MULTILINE).replace("```pgsql", "```sql")


@cache
def repository() -> str:
    """The address of the tree's root: the variable REPOSITORY, the forge of `origin`, or else this clone."""
    if address := os.environ.get("REPOSITORY"):
        return address.rstrip("/")
    origin = subprocess.getoutput("git remote get-url origin")
    # A remote's address may hold a password, which must not reach the site.
    if forge := re.fullmatch(r"(?:https://(?:[^@/]*@)?|git@)([^/:]+)[/:](\D.*?)(?:\.git)?/?", origin):
        return f"https://{forge[1]}/{forge[2]}/blob/HEAD"
    return REPO.as_uri()
