# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
"""pointers.py PROGRAM: each page and section that the program, its scripts or the manual name with `faultline help` exists.

links.sh checks the links that are paths.
"""
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MANUAL = ROOT / "scenarios/manual"
SEARCHED_WORDS = {"lease"}  # Examples of a search.


def read(path: Path) -> str:
    """Joins adjacent string literals, between which a message may break."""
    return re.sub(r'"\s*\n\s*"', "", path.read_text(encoding="utf-8", errors="replace"))


def sources(*folders: str) -> dict[Path, str]:
    suffixes = (".c", ".def", ".lua", ".sh", ".yml", "")
    return {path: read(path) for folder in folders for path in (ROOT / folder).rglob("*")
            if path.is_file() and path.suffix in suffixes and path.stat().st_size < 1 << 20}


def anchors_of(text: str) -> list[str]:
    return [re.sub(r"[^a-z0-9 _-]", "", title.lower()).replace(" ", "-") for title in re.findall(r"^#+ (.*)", text, re.M)]


def is_known(program: str, topic: str) -> bool:
    """`help` would also accept the start of an anchor, or search for a word. Neither counts here."""
    name, _, anchor = topic.partition("#")
    with tempfile.TemporaryDirectory() as work:
        Path(work, "scenarios").symlink_to(ROOT / "scenarios")
        result = subprocess.run([program, "help", name], cwd=work, check=False, capture_output=True, encoding="utf-8")
        if anchor:
            page = Path(work, result.stdout.strip())
            return result.stdout.endswith(".md\n") and anchor in anchors_of(read(page))
    return result.returncode == 0 and "sections of the manual:" not in result.stdout


def main(program: str) -> int:
    errors = []
    texts = sources("sim", "reports", "scenarios")
    topics = {topic for text in texts.values() for topic in re.findall(r"faultline help ([a-z][a-z/#-]*[a-z])\b(?!#%s)", text)}
    topics |= set(re.findall(r'\.page = "(.*?)"', texts[ROOT / "sim/cmd/init_examples.c"]))
    topics |= {topic for page in MANUAL.rglob("*.md") for topic in re.findall(r"faultline help ([a-z/-]+#[a-z-]+)", read(page))}
    assert {"ci", "deployment", "raft-rules"} <= topics
    errors += [f"faultline help {topic} names no page or section" for topic in sorted(topics - SEARCHED_WORDS)
               if not is_known(program, topic)]

    # A remedy ends with its anchor.
    remedies = "".join(text for path, text in texts.items() if path.parent == ROOT / "sim/campaign/verdicts")
    named = set(re.findall(r',\s*"([a-z]+(?:-[a-z]+)+)"}', remedies))
    verdicts = read(MANUAL / "reference/verdicts.md").partition("\n## Why a run is not judged")[2]
    sections = set(anchors_of(verdicts)) - {"other-labels"}
    errors += [f"verdicts#{anchor} is a section or a remedy, but not both" for anchor in sorted(named ^ sections)]

    # A user of an installed program has no source folder.
    errors += [f"{path}: a message names a page by its path" for path, text in texts.items()
               if path.suffix == ".c" and re.search(r'^[^"\n]*"[^"\n]*manual/[a-z/-]+\.md', text, re.M)]

    index = read(MANUAL / "README.md")
    errors += [f"the index has no link to {page}" for page in sorted(MANUAL.rglob("[a-z]*.md"))
               if f"]({page.relative_to(MANUAL)}" not in index]
    print(*errors, sep="\n")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(str(Path(sys.argv[1]).resolve())))
