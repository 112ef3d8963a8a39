# SPDX-License-Identifier: Apache-2.0
"""render.py FOLDER: render the README, the manual and the pages that they link to with MkDocs.

The site keeps the layout of the source tree, so relative links stay as they are. A linked source file is copied
beside its page as text. The theme in this folder loads nothing remote, and its search needs no web server.
"""
import html
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import textwrap
from pathlib import Path

THEME = Path(__file__).resolve().parent
ROOT = THEME.parents[2]
CODE_BLOCK = re.compile(r"^( *)```(\S*)([^\n]*)\n(.*?)^\1```$", re.M | re.S)
# Code spans match too, so that what looks like a link inside one is left alone.
SPAN_OR_LINK = re.compile(r"`[^`\n]*`|\[((?:`[^`\n]*`|[^][`])*)\]\((?![a-z]+:)([^)#\s]+)(#[^)\s]*)?\)")
# MkDocs' search index has a space between highlighted tokens, which splits a name such as `c:isolate`.
SPLIT_NAME = re.compile(r"(?<=\w) ([:.]) (?=[a-z])")
MANUAL = "scenarios/manual"
FOLDERS = {"start": "Start here", "guides": "Guides", "reference": "Reference", "evidence": "Evidence",
           "internals": "Internals", "": "This release"}
PICTURES = {".png", ".svg"}
INDEX_SCRIPT = "search/index.js"


def convert_prose(text: str, page: Path, linked: list[Path]) -> str:
    """Adapts links to the site, and adds their targets to `linked`."""

    def convert(match: re.Match[str]) -> str:
        label, path = match[1], match[2]
        if path is None:
            return match[0]

        target = Path(os.path.normpath(page.parent / path))
        if target.is_dir():
            return label
        linked.append(target)
        if target.suffix == ".md" or target.suffix in PICTURES:
            return match[0]
        return f"[{label}]({path}.txt)"

    return SPAN_OR_LINK.sub(convert, text)


def caption(attributes: str, body: str) -> str:
    """Names a block that is a file, unless its first line does."""
    name = re.search(r" file=(\S+)", attributes)
    if name is None or name[1] in body.partition("\n")[0]:
        return ""
    return f'<p class="file">{html.escape(name[1])}</p>\n\n'


def convert_page(page: Path, linked: list[Path]) -> str:
    """MkDocs knows neither the attributes that tests/manual/manual.py reads from a fence, nor indented fences."""
    text = page.read_text(encoding="utf-8")
    parts, position = [], 0
    for block in CODE_BLOCK.finditer(text):
        indent, language, attributes, body = block.groups()
        parts.append(convert_prose(text[position:block.start()], page, linked))
        parts.append(caption(attributes, body))
        parts.append(f"```{language}\n{textwrap.dedent(body) if indent else body}```")
        position = block.end()
    parts.append(convert_prose(text[position:], page, linked))
    return "".join(parts)


def stage(folder: Path) -> None:
    """Copies all that the README leads to."""
    waiting, seen = [ROOT / "README.md"], set()
    while waiting:
        source = waiting.pop()
        if source in seen:
            continue
        seen.add(source)

        copy = folder / source.relative_to(ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if source.suffix == ".md":
            copy.write_text(convert_page(source, waiting), encoding="utf-8")
        elif source.suffix in PICTURES:
            shutil.copyfile(source, copy)
        else:
            shutil.copyfile(source, f"{copy}.txt")


def list_pages() -> list[dict[str, list[str]]]:
    """The manual's pages for MkDocs' navigation: by folder, and in the order of the index's first link to each."""
    index = (ROOT / MANUAL / "README.md").read_text(encoding="utf-8")
    pages = dict.fromkeys(re.findall(r"\]\(([a-z/-]+\.md)[)#]", index))
    return [{heading: [f"{MANUAL}/{page}" for page in pages if page.rpartition("/")[0] == folder]}
            for folder, heading in FOLDERS.items()]


def build(work: Path) -> Path:
    """Returns the site's folder."""
    site = work / "site"
    stage(work / "pages")
    configuration = {
        "site_name": "Faultline",
        "docs_dir": "pages",
        "site_dir": site.name,
        "nav": list_pages(),
        "use_directory_urls": False,
        # Pygments marks the tokens, and style.css colours them. Without Pygments, code stays plain.
        "markdown_extensions": [{"codehilite": {"guess_lang": False}}],
        "theme": {"name": None, "custom_dir": str(THEME)},
    }
    (work / "mkdocs.yml").write_text(json.dumps(configuration), encoding="utf-8")
    subprocess.run(["mkdocs", "build", "--quiet"], cwd=work, check=True)

    # A page that is opened as a file may load a script, but not JSON.
    index = site / "search/search_index.json"
    sections = json.loads(index.read_text(encoding="utf-8"))["docs"]
    for section in sections:
        section["text"] = SPLIT_NAME.sub(r"\1", section["text"])
    lines = (ROOT / MANUAL / "synonyms.txt").read_text(encoding="utf-8").splitlines()
    synonyms = [line for line in lines if not line.startswith("#")]
    script = f"var sections = {json.dumps(sections)};\nvar synonyms = {json.dumps(synonyms)};\n"
    (site / INDEX_SCRIPT).write_text(script, encoding="utf-8")

    # Of MkDocs' own search, only Lunr stays, since the rest needs a web server.
    for unused in (index, site / "search/main.js", site / "search/worker.js", *site.glob("sitemap.xml*")):
        unused.unlink()
    return site


def main() -> int:
    if len(sys.argv) != 2 or sys.argv[1].startswith("-"):
        print("usage: python3 scenarios/manual/site/render.py FOLDER", file=sys.stderr)
        return 2
    folder = Path(sys.argv[1])
    is_replaceable = (folder / INDEX_SCRIPT).is_file() or (folder.is_dir() and not any(folder.iterdir()))
    if folder.exists() and not is_replaceable:
        print(f"render: {folder} exists, and is neither empty nor an earlier site", file=sys.stderr)
        return 2
    if not shutil.which("mkdocs"):
        print("render: mkdocs is missing; `sh scenarios/install.sh mkdocs` installs it", file=sys.stderr)
        return 2

    with tempfile.TemporaryDirectory() as work:
        site = build(Path(work))
        if folder.exists():
            shutil.rmtree(folder)
        shutil.copytree(site, folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
