# SPDX-License-Identifier: Apache-2.0
"""Finds the tests that concern a file, a folder or a name, from ctest's listing of a build."""
import json
import re
import subprocess
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path, PurePosixPath

ROOT = Path(__file__).resolve().parents[2]


@dataclass(frozen=True)
class Listed:
    name: str
    command: tuple
    labels: frozenset

    @cached_property
    def own_files(self):
        """The files of the source tree that the command names, without the wrapper that all tests share."""
        inside = (Path(word).relative_to(ROOT) for word in self.command if word.startswith(f"{ROOT}/tests/"))
        return {str(path) for path in inside} - {"tests/harness/limited.sh"}

    @cached_property
    def subjects(self):
        """Its labels, its own files, and their folders. A unit test's folder follows from its program's name."""
        folders = {str(PurePosixPath(file).parent) for file in self.own_files} - {"tests"}
        for word in self.command:
            program = re.search(r"/tests/test_(\w+)$", word)
            if program:
                folders.add("tests/" + program[1].replace("_", "/", 1))
        return self.labels | self.own_files | folders


def list_tests(build):
    listing = subprocess.run(["ctest", "--test-dir", build, "--show-only=json-v1"], check=True, capture_output=True).stdout
    return [Listed(test["name"], tuple(test.get("command", ())),
                   frozenset(label for entry in test["properties"] if entry["name"] == "LABELS" for label in entry["value"]))
            for test in json.loads(listing)["tests"]]


def by_distance(tests, path):
    """Yields the tests of the path itself, and then those of each folder above it that has any."""
    path = PurePosixPath(path)
    # A layer's label, such as `sim`, covers too much to say anything about one file in it.
    folders = [folder for folder in path.parents if len(folder.parts) > 1]
    for subject in [path, *folders]:
        found = [test for test in tests if str(subject) in test.subjects]
        if found:
            yield found
