# SPDX-License-Identifier: Apache-2.0
"""switches.py BUILD: write copies of the sources into BUILD/switches, with each mutant of draw.py behind a switch.

A switch also records whether its operand took the deciding value: false under `and`, or true under `or`. Without that
value, a test cannot notice the mutant. switches.h has the layout of the file that a test's processes share.
"""
import json
import re
import sys
from itertools import groupby
from pathlib import Path

from draw import Mutant, all_mutants

ROOT = Path(__file__).resolve().parents[2]
COUNT_MAX = 32768
CELL_BYTES, DECIDED_OFFSET, ON_OFFSET = 2, 0, 1
OPERATOR = re.compile(r"(?P<leading>\A(&&|\|\||and\b|or\b))|(&&|\|\||\band|\bor)\Z")


def with_switches(text, mutants, ids):
    """Keeps every line at its number."""
    insertions = []
    for mutant in mutants:
        operator = OPERATOR.search(text[mutant.start:mutant.end])
        start, end = mutant.start, mutant.start + operator.start()
        if operator["leading"]:
            start, end = mutant.start + operator.end(), mutant.end

        neutral = operator[0] in ("&&", "and")
        opening = f" switch_operand({ids[mutant.name]}, {int(neutral)}, !!("
        if mutant.file.endswith(".lua"):
            opening = f" ({str(neutral).lower()})({ids[mutant.name]}, ("
        # At one position, a switch closes before another opens, and an outer one opens before an inner one.
        insertions += [(start, 1, -end, opening), (end, 0, 0, ")) ")]

    for position, _, _, piece in sorted(insertions, reverse=True):
        text = text[:position] + piece + text[position:]
    return text


def c_string(text):
    return json.dumps(text, ensure_ascii=False)


class Switches:
    """The switches of one build. A mutant keeps its id there, so that an edit recompiles only its own file."""

    def __init__(self, build):
        self.folder = Path(build) / "switches"
        self.ids, self.mutants = {}, []
        if (self.folder / "index.json").exists():
            index = json.loads((self.folder / "index.json").read_text())
            self.ids, self.mutants = index["ids"], [Mutant(**fields) for fields in index["mutants"]]

    def write(self, root, mutants):
        self.mutants = mutants
        for mutant in mutants:
            self.ids.setdefault(mutant.name, len(self.ids))
        if len(self.ids) > COUNT_MAX:
            sys.exit(f"switches: found more than {COUNT_MAX} operands, old ones included; delete {self.folder.parent}")

        header = '#include "tests/mutants/switches.h"\n'
        files, modules = {}, ""
        for file, own in groupby(mutants, key=lambda mutant: mutant.file):
            plain = (root / file).read_text()
            switched = with_switches(plain, own, self.ids)
            if file.endswith(".lua"):
                modules += f"{{{c_string(plain.strip())}, {c_string(switched.strip())}}},\n"
            else:
                files[file] = f'{header}#line 1 "{file}"\n{switched}'
        files["modules.c"] = f"{header}const struct switch_module switch_modules[] = {{\n{modules}{{0}}}};\n"
        files["index.json"] = json.dumps({"ids": self.ids, "mutants": [vars(mutant) for mutant in mutants]})

        for path in self.folder.rglob("*.c"):
            if str(path.relative_to(self.folder)) not in files:
                path.unlink()
        for file, text in files.items():
            path = self.folder / file
            if not path.exists() or path.read_text() != text:
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)

    def turn_on(self, marks, mutants):
        """`marks` is the folder that a test gets as FAULTLINE_BLOCKS."""
        cells = bytearray(COUNT_MAX * CELL_BYTES)
        for mutant in mutants:
            cells[self.ids[mutant.name] * CELL_BYTES + ON_OFFSET] = 1
        (Path(marks) / "switches").write_bytes(cells)

    def decided(self, marks):
        """The names of the mutants whose operands took the deciding value."""
        path = Path(marks) / "switches"
        if not path.exists():
            return []
        cells = path.read_bytes()
        return [name for name, number in self.ids.items() if cells[number * CELL_BYTES + DECIDED_OFFSET]]


if __name__ == "__main__":
    Switches(sys.argv[1]).write(ROOT, all_mutants(ROOT))
