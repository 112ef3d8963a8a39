# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): ROOT
"""dead_functions.py ROOT: each function of the product has a caller in the product.

The compiler reports unused static functions of a source. This script covers the external ones, and those in headers.
A function is alive if its name appears outside its prototype and its own body, or if a macro pastes that name together
from the row of a table. The installed headers of the core are for users, so their functions need no caller.
"""
import collections
import pathlib
import re
import sys

# Other programs call the functions of these files.
CALLED_FROM_OUTSIDE = re.compile(r"/(guest/library/interpose|linux/stub/|sdk/voidstar|stop_faults|cmd/new/|cmd/main\.c)")
# These let unit tests see or set a module's state.
FOR_TESTS = {"plant_listen", "sim_pool_blocks", "sim_pool_kept_bytes", "sim_queue_count"}

NOT_CODE = re.compile(r"/\*.*?\*/|//[^\n]*|\"(?:\\.|[^\"\\\n])*\"|'(?:\\.|[^'\\\n])*'", re.S)
HEAD = r"^(?!typedef|return)(?:[A-Za-z_][^\n;{}(=]*[ *])?([a-z]\w*)\([^;{}]*\)"
DEFINITION = re.compile(HEAD + r"\n\{\n.*?^\}", re.M | re.S)
PROTOTYPE = re.compile(HEAD + ";", re.M)
PASTED = re.compile(r"(\w+_)##")
ROW = re.compile(r"^ *[A-Z_]+\((?:[^,()]*?(\w+) ?\*?)(?:, (\w+))?(?:, (\w+))?(?=[,)])", re.M)
WORD = re.compile(r"\w+")


def installed_names(root):
    names, pending, seen = set(), ["core/library.h"], set()
    while pending:
        header = pending.pop()
        if header not in seen:
            seen.add(header)
            text = (root / header).read_text()
            pending += re.findall(r'^#include "(.*)"', text, re.M)
            names.update(WORD.findall(NOT_CODE.sub("", text)))
    return names


def find_dead(sources, exempt):
    """Takes the text of each path, and returns the (path, name) of each function without a caller."""
    uses, defined, prefixes, rows = collections.Counter(), [], set(), set()
    for path, text in sources.items():
        code = NOT_CODE.sub(" ", text)
        uses.update(WORD.findall(code))
        uses.subtract(PROTOTYPE.findall(code))
        prefixes.update(PASTED.findall(code))
        for cells in ROW.findall(code) if path.endswith(".def") else []:
            rows.update(cells, ["_".join(cells[:2])])
        for match in DEFINITION.finditer(code):
            uses[match[1]] -= WORD.findall(match[0]).count(match[1])
            is_checked_by_compiler = match[0].startswith("static") and not path.endswith(".h")
            if not is_checked_by_compiler and not CALLED_FROM_OUTSIDE.search(path):
                defined.append((path, match[1]))
    uses.update(prefix + row for prefix in prefixes for row in rows)
    return [(path, name) for path, name in defined if uses[name] <= 0 and name not in exempt]


def main():
    sample = {"a.h": "int used(void);\nint unused(int n); /* unused */\n",
              "a.c": "int used(void)\n{\n}\nint unused(int n)\n{\n    return used() + unused(n);\n}\n"}
    assert find_dead(sample, set()) == [("a.c", "unused")]

    root = pathlib.Path(sys.argv[1])
    sources = {str(path.relative_to(root)): path.read_text() for folder in ("core", "sim", "reports")
               for path in sorted((root / folder).rglob("*")) if path.suffix in (".c", ".cpp", ".def", ".h")}
    dead = find_dead(sources, installed_names(root) | FOR_TESTS)
    for path, name in dead:
        print(f"{path}: {name} has no caller; delete it")
    return 1 if dead else 0


sys.exit(main())
