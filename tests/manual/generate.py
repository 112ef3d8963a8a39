# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
"""generate.py PROGRAM [PAGE...]: the generated parts of the manual are what the code says. REWRITE=1 renews them.

A part stands between the comments `<!-- generated: NAME -->` and `<!-- end -->`. Where the code has names but no words
for users, the page has those words in the table's second column. They survive a renewal, and a row without them fails.
"""
import difflib
import os
import re
import sqlite3
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/scenarios/swarm"), str(ROOT / "tests/script/experiment")]
import fuzzer_lists  # type: ignore[import-not-found]
import options  # type: ignore[import-not-found]

PART = re.compile(r"^<!-- generated: ([a-z ]+) -->\n(.*?)^<!-- end -->$", re.M | re.S)
OPTION_TABLES = ("cluster", "network", "disk", "clock", "cpu")
INTERNAL = " (internal)"

Rows = dict[str, list[str]]  # By name, the cells that follow the description.
Parts = dict[str, str | Rows]


def source(path: str) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


def output(program: str, *arguments: str) -> str:
    return subprocess.run([program, *arguments], check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout


def names(words: list[str]) -> str:
    return ", ".join(f"`{word}`" for word in words)


def row(*cells: str) -> str:
    return re.sub(r"\|  (?=\|)", "| ", "| " + " | ".join(cells) + " |\n")


def table(header: list[str], rows: list[list[str]]) -> str:
    return row(*header) + "|---" * len(header) + "|\n" + "".join(row(*cells) for cells in rows)


def commands(program: str) -> Parts:
    text = ""
    for name, summary in re.findall(r"^  ([a-z]+)  +(.*)", output(program, "help"), re.M):
        if name not in ("help", "version"):
            text += f"## {name}\n\n{summary[0].upper()}{summary[1:]}.\n\n```text\n{output(program, 'help', name, '--brief')}```\n\n"
    return {"commands": text, "shared options": f"```text\n{output(program, 'help', 'options')}```"}


def api_sections(program: str) -> dict[str, list[str]]:
    """By heading, the items of the Lua API. An item is a call with its options, or an option of a table."""
    sections = [section.partition("\n\n") for section in output(program, "help", "reference").split("\n## ")[1:]]
    return {heading: re.findall(r"^- .*\n(?:  .*\n)*", items, re.M) for heading, _, items in sections}


def public_api(program: str, wants_option_tables: bool) -> str:
    text = ""
    for heading, items in api_sections(program).items():
        if (heading in [f"Options of `{name}`" for name in OPTION_TABLES]) == wants_option_tables:
            lines = [line for line in "".join(items).splitlines() if not line.endswith(INTERNAL)]
            text += f"## {heading}\n\n" + "\n".join(lines) + "\n\n"
    return text


def lua(program: str) -> Parts:
    return {"api": public_api(program, False).replace("(#options-of-cluster)", "(options.md#options-of-cluster)")}


def fuzzer_api(program: str) -> Parts:
    calls, further = "", ""
    for items in api_sections(program).values():
        for item in items:
            call, *call_options = item.splitlines(True)
            internal = [line for line in call_options if line.endswith(INTERNAL + "\n")]
            if call.endswith(INTERNAL + "\n"):
                calls += item
            elif internal:
                further += f"- `{call.split('`')[1]}`\n" + "".join(internal)
    unlisted = re.findall(r'^OPTION\(\w+, "(--[a-z-]+)", "([a-z]+) "\)$', source("sim/campaign/options.def"), re.M)
    return {"functions": calls.replace(INTERNAL, ""), "options": further.replace(INTERNAL, ""),
            "command line": {name: [f"`{command}`"] for name, command in unlisted}}


def scenario_options(program: str) -> Parts:
    words = {"TAKES": "yes", "PASSES": "passed", "IF_READ": "passed", "ALWAYS": "always", "IGNORES": "ignored",
             "UNJUDGED": "not judged", "REFUSES": "refused", "NEEDS": "yes or refused", "IF_ABLE": "yes or ignored", "SAME": ""}
    groups: dict[tuple[str, ...], list[str]] = {}
    for name, support in options.read_table().items():
        groups.setdefault(tuple(words[cell] for cell in support.values()), []).append(name)
    header = ["Options", "Built-in core", "External core", "etcd", "Driver", "Only applications", "Deployment", "Native"]
    return {"tables": public_api(program, True),
            "targets": table(header, [[names(group), *cells] for cells, group in groups.items()])}


def fault_kinds(program: str) -> Parts:
    return dict(zip(["calls", "names", "steps"], output(program, "list", "--fault-table").split("\n\n"), strict=True))


def driver_fields(_: str) -> Parts:
    text = source("sim/servers/drivers/declaration.lua")

    def body_of(name: str) -> str:
        return text.partition(f"\nlocal {name} = {{")[2].partition("}")[0]

    fields = re.findall(r'(\w+) = "([a-z ]+)"', body_of("FIELDS") + body_of("HOOKS"))
    return {"fields": {name: [kind] for name, kind in fields},
            "guarantees": {name: [] for name in re.findall(r'"(\w+)"', body_of("GUARANTEES"))},
            "tolerances": {name: [] for name in re.findall(r'"(\w+)"', body_of("FAULTS"))}}


def strict(program: str) -> Parts:
    """Of the cases that only strictness refuses, shows the first for each message."""
    cases = re.findall(r"^== (.*?) \| 0 2 \| (.*?)(?: \| (.*))?\n((?:(?!== ).*\n)*)", source("tests/script/strict/mistakes.txt"), re.M)
    text, seen = "", set()
    with tempfile.TemporaryDirectory() as work:
        for name, expected, scenario_keys, body in cases:
            if scenario_keys or expected in seen:
                continue
            Path(work, "case.lua").write_text(f"scenario 'case' {{ run = function(c) local leader, cli = c:await_leader(), c:client() "
                                              f"cli:put('k', 'v') {body}end }}", encoding="utf-8")
            printed = subprocess.run([program, "run", "case.lua", "--seed", "1", "--jobs", "1", "-q"], cwd=work, check=False,
                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8").stdout
            message = re.findall(r"case\.lua:\d+: (.*)", printed)[0]
            form = re.sub(r"\d+", "N", message)
            if form not in seen:
                text += f'### {name[0].upper()}{name[1:]}\n\n```lua skip="a mistake"\n{body}```\n\n```text\n{message}\n```\n\n'
            seen |= {expected, form}
    return {"mistakes": text}


def raft_rules(_: str) -> Parts:
    text = source("sim/check/raft/observed/shown/rules.def")
    safety = re.findall(r'^SAFETY\(\w+, "(.*?)", [^,]*, (\w+), "(.*)"\)', text, re.M)
    others = re.findall(r'^EXPLAINS\(\w+, "(.*?)", [^,]*, "(.*)"\)', text, re.M)
    return {"safety": table(["Name", "Raft's rule", "Checker"],
                            [[f"`{name}`", rule, f"`{checker.lower().replace('_', '-')}`"] for name, checker, rule in safety]),
            "others": table(["Name", "Raft's rule"], [[f"`{name}`", rule] for name, rule in others])}


def fuzzer_parameters(program: str) -> Parts:
    return dict(fuzzer_lists.read_tables(program, ROOT))


def formats(program: str) -> Parts:
    with tempfile.TemporaryDirectory() as work:
        output(program, "run", str(ROOT / "scenarios/examples/01-first.lua"), "--seeds", "1", "--db", f"{work}/results.db")
        results = sqlite3.connect(":memory:")
        sqlite3.connect(f"{work}/results.db").backup(results)

    # A campaign creates some tables only if it needs them.
    for header in sorted(ROOT.glob("reports/db/*.h")):
        text = re.sub(r'"[\s\\]*"', "", header.read_text(encoding="utf-8"))
        results.executescript("".join(re.findall(r"CREATE TABLE IF NOT EXISTS [^;]*;", text)))

    def columns_by_name(kind: str) -> Rows:
        found = [name for name, in results.execute("SELECT name FROM sqlite_schema WHERE type = ?", [kind])]
        return {name: [names([column for column, in results.execute("SELECT name FROM pragma_table_info(?)", [name])])]
                for name in found}

    return {"views": columns_by_name("view"), "tables": columns_by_name("table")}


def support_table(subject: str, rows: list[tuple[str, str]], levels: list[str]) -> str:
    """Each row is a name and its comment, "LEVEL" or "LEVEL: NOTE"."""
    groups: dict[tuple[str, str], list[str]] = {}
    for name, comment in rows:
        level, _, note = comment.partition(": ")
        assert level in levels, f"{name}: found '{comment}', expected one of {levels}"
        assert bool(note) == (level in ("partial", "ignored", "refused")), f"{name}: only a difference from Linux has a note"
        groups.setdefault((level, note[:1].upper() + note[1:]), []).append(name)
    ordered = sorted(groups, key=lambda group: levels.index(group[0]))
    return table([subject, "Support", "Note"], [[names(groups[group]), *group] for group in ordered])


def system_calls(_: str) -> Parts:
    comment = r".*?(?:/\* (.*) \*/)?$"
    calls = re.findall(r"^LINUX_(CALL|LIKE|FIXED)\((\w+)" + comment, source("sim/servers/linux/calls.def"), re.M)
    sockets = re.findall(r"^LINUX_([A-Z]+)\(\w+, *(\w+)" + comment, source("sim/servers/linux/net/options.def"), re.M)
    for kind, name, note in calls:
        assert note or kind != "FIXED", f"{name}: a fixed result needs a note"
    for kind, name, note in sockets:
        assert (kind == "REFUSED") == note.startswith("refused") and (kind != "MISSING" or note == "missing"), name
    return {"calls": support_table("Calls", [(name, note or "full") for _, name, note in calls], ["partial", "ignored", "refused", "full"]),
            "socket options": support_table("Options", [(name, note) for _, name, note in sockets],
                                            ["full", "partial", "stored", "refused", "missing"])}


PAGES: dict[str, Callable[[str], Parts]] = {
    "reference/commands": commands, "reference/lua": lua, "reference/options": scenario_options,
    "reference/fault-kinds": fault_kinds, "reference/driver-fields": driver_fields, "reference/strict": strict,
    "reference/raft-rules": raft_rules, "reference/fuzzer-parameters": fuzzer_parameters, "reference/formats": formats,
    "reference/system-calls": system_calls, "internals/fuzzer-api": fuzzer_api,
}


def described(old: str, rows: Rows, errors: list[str]) -> str:
    """The table with these rows, and with the header and the descriptions of the old one."""
    descriptions = dict(re.findall(r"^\| `([^`]+)` \| ([^|]+) \|", old.partition("---|\n")[2], re.M))
    errors += [f"describe {name} in its table's second column" for name in rows if name not in descriptions]
    header = "".join(old.lstrip().splitlines(True)[:2])
    return header + "".join(row(f"`{name}`", descriptions.get(name, ""), *cells) for name, cells in sorted(rows.items()))


def check_page(path: Path, parts: Parts) -> list[str]:
    page, errors = path.read_text(encoding="utf-8"), []

    def renew(found: re.Match[str]) -> str:
        part = parts.pop(found[1])
        assert part, f"found nothing for '{found[1]}'"
        text = part if isinstance(part, str) else described(found[2], part, errors)
        return f"<!-- generated: {found[1]} -->\n\n{text.strip()}\n\n<!-- end -->"

    renewed = PART.sub(renew, page)
    errors += [f"the part '{name}' is missing" for name in parts]
    if "generated" not in page.split("\n\n")[1]:
        errors.append("the first paragraph does not say that the page is generated")

    if os.environ.get("REWRITE") == "1":
        path.write_text(renewed, encoding="utf-8")
    elif renewed != page:
        sys.stdout.writelines(difflib.unified_diff(page.splitlines(True), renewed.splitlines(True), "page", "code"))
        errors.append("the page is outdated; REWRITE=1 renews it")
    return [f"{path}: {error}" for error in errors]


def main(program: str, *pages: str) -> int:
    program, errors = os.path.abspath(program), []
    for name in pages or PAGES:
        errors += check_page(ROOT / f"scenarios/manual/{name}.md", PAGES[name](program))
    print(*errors, sep="\n")
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
