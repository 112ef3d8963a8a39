# SPDX-License-Identifier: Apache-2.0
# test readme (slow, unsanitized): PROGRAM ROOT/README.md
# test opening (slow, unsanitized): PROGRAM --opening
"""Run the examples of the manual, or of the named pages: manual.py PROGRAM [PAGE... | --tutorials | --opening]

Each page runs top to bottom in its own temporary directory. A page of start/ or guides/ starts in an empty one, with an
installation on PATH: the one that PROGRAM belongs to, such as an unpacked archive, or else a new one of its build folder.
--tutorials names all those pages, and --opening those of start/, which then share one directory, in the index's order.
Any other page, or one with the comment <!-- source folder -->, starts with a copy of scenarios/ without the build scripts.
PROGRAM is both `faultline` and `build/faultline` there.
The README starts as its reader does after the build: in a new home folder, and with neither Faultline nor
an unpacked etcd on PATH. A block's `export PATH=` lasts for the later blocks.
The words after a code block's opening fence say what to do with it:

  sh               run with `sh -e`
  lua              run on two seeds, as a scenario file or as the body of run(c)
  LANG run=COMMAND run with this interpreter, if it is installed
  LANG file=NAME   save for later blocks
  text output      must equal the standard output of the block before
  text excerpt     its lines must occur in that output, in order; … stands for any text
  text excerpt=loose  the same, but numbers and ids may differ, as between a server's builds
  text from=CMD    must equal the standard output of CMD

and, for blocks that run:

  exit=N           the expected exit status (default 0)
  if=CMD           run only if CMD succeeds, for optional dependencies
  deep             run only with FAULTLINE_DEEP=1
  skip=REASON      never run

Quote values as in a shell. Other blocks are ignored. In shell blocks that do not run, the
flags of faultline commands are still checked against --help. Readers cannot see a fence, so a saved block has its name in its first line, or in the paragraph before it.
A page with the comment <!-- files of PAGE --> starts with the saved blocks of that page, whose path is as in a link.
REWRITE=1 updates `output` and `from` blocks, and the numbers in excerpts; review the prose around them afterwards.
"""
import difflib
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MANUAL = ROOT / "scenarios/manual"
BLOCK = re.compile(r"^( *)```([^\n]*)\n(.*?)^\1```$", re.M | re.S)
NUMBER = re.compile(r"\b[0-9a-f]{12,}\b|[0-9]+(?:\.[0-9]+)*")
ATTRIBUTES = {"run", "file", "output", "excerpt", "from", "exit", "if", "deep", "skip"}


class Failure(Exception):
    pass


def find_line(line: str, candidates: list[str], is_loose: bool) -> tuple[int, str] | None:
    """Returns the position of the first matching candidate, and the line with that candidate's numbers."""
    def pattern_of(part: str) -> str:
        text = " ".join(part.split())
        if not is_loose:
            return re.escape(text)
        return f"({NUMBER.pattern})".join(map(re.escape, NUMBER.split(text)))

    pattern = ".*".join(map(pattern_of, line.split("…")))
    for position, candidate in enumerate(candidates):
        if match := re.fullmatch(pattern, " ".join(candidate.split())):
            if not is_loose:
                return position, line
            numbers = iter(match.groups())
            return position, NUMBER.sub(lambda _: next(numbers), line) if "…" in line else candidate
    return None


def check_excerpt(excerpt: str, output: str, is_loose: bool) -> str:
    """Returns the excerpt. With REWRITE=1, a strict one gets the output's numbers."""
    remaining, lines = output.splitlines(), []
    for line in excerpt.splitlines():
        if line.strip(" …"):
            found = find_line(line, remaining, is_loose)
            if not found and os.environ.get("REWRITE") == "1":
                found = find_line(line, remaining, True)
            if not found:
                raise Failure(f"this line is missing or out of order:\n{line}\nin the output:\n{output}")
            remaining = remaining[found[0] + 1:]
            line = line if is_loose else found[1]
        lines.append(line + "\n")
    return "".join(lines)


def list_linked_pages(index: Path) -> list[Path]:
    """The pages in the order of the index's first link to each."""
    names = re.findall(r"\]\(([a-z/-]+\.md)[)#]", index.read_text(encoding="utf-8"))
    return [MANUAL / name for name in dict.fromkeys(names)]


def starts_empty(page: Path) -> bool:
    is_tutorial = page.parent in (MANUAL / "start", MANUAL / "guides")
    return is_tutorial and "<!-- source folder -->" not in page.read_text(encoding="utf-8")


def check_name(fence: str, body: str, before: str) -> None:
    name = re.search(r" file=(\S+)", fence)
    visible = before.rstrip().rpartition("\n\n")[2] + body.partition("\n")[0]
    if name and name[1] not in visible:
        raise Failure(f"readers cannot see that this block is {name[1]}")


def imitate_source(program: Path, work: Path) -> Path:
    """Make `work` look like a built source directory. Returns the program's folder."""
    shutil.copytree(ROOT / "scenarios", work / "scenarios")
    for script in (work / "scenarios").glob("*.sh"):
        script.unlink()
    (work / "build").mkdir()
    (work / "build/faultline").symlink_to(program)
    return work / "build"


def is_installed(program: Path) -> bool:
    return (program.parent.parent / "share/faultline").is_dir()


def install(program: Path, prefix: Path) -> Path:
    """Returns the installed program's folder."""
    if is_installed(program):
        return program.parent
    if not prefix.exists():
        subprocess.run(["cmake", "--install", program.parent, "--prefix", prefix], check=True,
                       stdout=subprocess.DEVNULL)
    return prefix / "bin"


class Session:
    """The working directory of one page, and the output of its latest example."""

    def __init__(self, program_folder: Path, work: Path) -> None:
        self.work = work
        self.earlier_files = {str(path.relative_to(work)) for path in work.rglob("*")}
        self.output: str | None = None
        self.executed = self.skipped = 0
        folders = [program_folder, *sorted(ROOT.glob("build/servers/*/usr/bin")), os.environ["PATH"]]
        self.environment = {**os.environ, "PATH": ":".join(map(str, folders))}
        for name in ("CI", "GITHUB_ACTIONS", "MAKEFLAGS", "MAKELEVEL"):  # These add lines.
            self.environment.pop(name, None)

    def start_as_newcomer(self, program: Path) -> None:
        # A link would lead the program to the servers of the real source directory.
        if not is_installed(program):
            (self.work / "build/faultline").unlink()
            shutil.copy(program, self.work / "build/faultline")
        (self.work / "home").mkdir()
        self.environment = {name: value for name, value in self.environment.items() if not name.startswith(("FAULTLINE_", "XDG_"))}
        self.environment |= {"HOME": str(self.work / "home"), "PATH": os.defpath}

    def shell(self, command: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["sh", "-ec", command], cwd=self.work, env=self.environment, check=False,
                              stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace")

    def run(self, command: str, status: int = 0) -> str:
        if re.search(r"\b(sudo|apt|apt-get|dpkg)\s", command):
            raise Failure("an example that installs packages needs skip=REASON")
        result = self.shell(command)
        if result.returncode != status:
            raise Failure(f"exit status {result.returncode}, expected {status}\n{result.stdout}{result.stderr}")
        self.executed += 1
        for line in re.findall(r"^export PATH=.*", command, re.M):
            self.environment["PATH"] = self.shell(f'{line}; printf %s "$PATH"').stdout
        return result.stdout

    def check_flags(self, script: str) -> None:
        for command, rest in re.findall(r"^(?:build/)?faultline ([a-z]+)([^#|\n]*)", script, re.M):
            usage = self.shell(f"faultline help {command}")
            unknown = set(re.findall(r" (--[a-z-]+)", rest)) - set(re.findall(r"--[a-z-]+", usage.stdout))
            if usage.returncode != 0 or unknown:
                raise Failure(f"unknown command or flag: faultline {command} {' '.join(sorted(unknown))}")

    def is_enabled(self, options: dict[str, str]) -> bool:
        return ("skip" not in options
                and ("deep" not in options or os.environ.get("FAULTLINE_DEEP") == "1")
                and ("run" not in options or shutil.which(options["run"]) is not None)
                and ("if" not in options or self.shell(options["if"]).returncode == 0))

    def command_for(self, language: str, options: dict[str, str], body: str) -> str:
        if language == "sh":
            return body
        if language == "lua" and not re.search(r"^\s*(scenario|experiment)\b", body, re.M):
            body = f'scenario "example" {{ run = function(c) {body} end }}'
        (self.work / f"example.{language}").write_text(body, encoding="utf-8")
        return f"{options.get('run', 'faultline run --seeds 2')} example.{language}"

    def evaluate(self, fence: str, body: str) -> str:
        """Process one block and return the text that it should contain."""
        language, *words = shlex.split(fence) or [""]
        options = dict(word.partition("=")[::2] for word in words)
        if options.keys() - ATTRIBUTES:
            raise Failure(f"unknown attribute in: {fence}")
        if "from" in options:
            return self.run(options["from"])
        if "output" in options:
            return body if self.output is None else self.output
        if "excerpt" in options:
            if self.output is not None:
                return check_excerpt(body, self.output, options["excerpt"] == "loose")
        elif "file" in options:
            if options["file"] in self.earlier_files:
                raise Failure(f"this block overwrites {options['file']}, which an earlier page has made")
            (self.work / options["file"]).parent.mkdir(parents=True, exist_ok=True)
            (self.work / options["file"]).write_text(body, encoding="utf-8")
        elif language in ("sh", "lua") or "run" in options:
            self.output = None
            if self.is_enabled(options):
                self.output = self.run(self.command_for(language, options, body), int(options.get("exit", 0)))
            else:
                self.skipped += 1
                self.check_flags(body)
        return body


def check_page(page: Path, session: Session) -> list[str]:
    text, errors = page.read_text(encoding="utf-8"), []

    for name in re.findall(r"<!-- files of (\S+) -->", text):
        for _, fence, body in BLOCK.findall((page.parent / name).read_text(encoding="utf-8")):
            if " file=" in fence:
                session.evaluate(fence, body)

    def visit(block: re.Match[str]) -> str:
        indent, fence, body = block.groups()
        try:
            check_name(fence, body, text[:block.start()])
            actual = session.evaluate(fence, body)
            if actual != body and os.environ.get("REWRITE") != "1":
                difference = difflib.unified_diff(body.splitlines(True), actual.splitlines(True), "page", "program")
                raise Failure("stale output; REWRITE=1 updates it\n" + "".join(difference))
            return f"{indent}```{fence}\n{actual}{indent}```"
        except Failure as failure:
            line = text.count("\n", 0, block.start()) + 1
            errors.append(f"{page}:{line}: {failure}")
            return block[0]

    updated = BLOCK.sub(visit, text)
    if updated != text:
        page.write_text(updated, encoding="utf-8")
    return errors


def main() -> int:
    program, arguments = Path(sys.argv[1]).resolve(), sys.argv[2:]
    linked, errors = list_linked_pages(MANUAL / "README.md"), []
    groups = {"--tutorials": [page for page in linked if starts_empty(page)],
              "--opening": [page for page in linked if page.parent == MANUAL / "start"]}
    pages = [page for argument in arguments for page in groups.get(argument, [Path(argument).resolve()])]
    if not arguments:
        pages = sorted(MANUAL.rglob("*.md"))
    opening_pages = [page for page in groups["--opening"] if page in pages]
    with tempfile.TemporaryDirectory() as shared, tempfile.TemporaryDirectory() as opening_folder:
        for page in [*opening_pages, *(page for page in pages if page not in opening_pages)]:
            with tempfile.TemporaryDirectory() as name:
                work, prefix = Path(opening_folder if page in opening_pages else name), Path(shared) / "usr"
                folder = install(program, prefix) if starts_empty(page) else imitate_source(program, work)
                session = Session(folder, work)
                if page == ROOT / "README.md":
                    session.start_as_newcomer(program)
                errors += check_page(page, session)
            print(f"{page.name}: {session.executed} examples passed, {session.skipped} not run")
    print(*errors, sep="\n")
    return 1 if errors or not pages else 0


if __name__ == "__main__":
    sys.exit(main())
