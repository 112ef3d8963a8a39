# SPDX-License-Identifier: Apache-2.0
"""Turns the marks of recorder.c into sets of source lines.

A block starts at its call of the recorder, and ends at the next such call or with its function. Its lines are those that the
program's line table gives for these addresses. A set of lines has an integer for each file, with one bit for each line.
"""
import bisect
import re
import subprocess
from pathlib import Path

CODE_BYTES_PER_MARK = 4
CALL_BYTES = 5
RECORDER = "__sanitizer_cov_trace_pc"
PRODUCT_FILE = re.compile(r"(?:\.\.?/)?((?:core|sim|reports)/.*)")  # ccache may make the paths relative.


def output_of(*command):
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def is_program(path):
    with open(path, "rb") as file:
        return file.read(4) == b"\x7fELF"


def read_symbols(program):
    """Returns the addresses by name, and those at which functions start."""
    addresses, functions = {}, set()
    for address, kind, name in re.findall(r"^([0-9a-f]+) (\w) (.*)", output_of("nm", "--no-sort", program), re.M):
        addresses[name] = int(address, 16)
        if kind in "tT":
            functions.add(addresses[name])
    return addresses, sorted(functions)


def find_calls(program, code_bytes, target):
    """In a position-independent program, the code's addresses are also its offsets in the file."""
    code = program.read_bytes()[:code_bytes]
    return [found.start() for found in re.finditer(b"\xe8", code)
            if found.start() + CALL_BYTES + int.from_bytes(code[found.end():found.end() + 4], "little", signed=True) == target]


def read_line_table(program):
    """Yields the address, file and line of each row that belongs to the product."""
    file = None
    for row in output_of("readelf", "--wide", "--debug-dump=decodedline", program).splitlines():
        if row.endswith((":", ":[++]")):
            found = PRODUCT_FILE.fullmatch(row.removeprefix("CU: ").rpartition(":")[0])
            file = found and found[1]
        elif file and len(fields := row.split()) >= 3 and fields[1].isdigit():
            yield int(fields[2], 16), file, int(fields[1])


class Lines:
    """The product's lines, and those of each block in the programs of a build folder."""

    def __init__(self, build):
        self.blocks = {}
        self.programs = {}
        for path in [*Path(build).glob("faultline"), *Path(build).glob("tests/*")]:
            if path.is_file() and is_program(path):
                addresses, functions = read_symbols(path)
                if RECORDER in addresses:
                    self.programs[f"{addresses['etext']:x}-{addresses[RECORDER]:x}"] = path, addresses, functions

    def read_blocks(self, layout):
        program, addresses, functions = self.programs[layout]
        calls = find_calls(program, addresses["etext"], addresses[RECORDER])
        blocks = {call // CODE_BYTES_PER_MARK: set() for call in calls}

        for address, file, line in read_line_table(program):
            function = bisect.bisect_right(functions, address)
            start, end = functions[function - 1], functions[min(function, len(functions) - 1)]
            slot = bisect.bisect_right(calls, address) - 1
            is_prologue = slot < 0 or calls[slot] < start
            slot += is_prologue
            if slot < len(calls) and start <= calls[slot] < end:
                blocks[calls[slot] // CODE_BYTES_PER_MARK].add((file, line))
        return blocks

    def reached(self, folder):
        """The lines that the marks in `folder` stand for. Mutants and other programs that a test has linked do not count."""
        lines = set()
        for marks in sorted(Path(folder).glob("*")):
            if marks.name not in self.programs:
                continue
            if marks.name not in self.blocks:
                self.blocks[marks.name] = self.read_blocks(marks.name)
            for found in re.finditer(b"\x01", marks.read_bytes()):
                lines |= self.blocks[marks.name][found.start()]

        by_file = {}
        for file, line in lines:
            by_file[file] = by_file.get(file, 0) | 1 << line
        return by_file
