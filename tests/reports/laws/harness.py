# SPDX-License-Identifier: Apache-2.0
"""Runs the test_ functions of a script whose argument is the program, each in an empty folder."""
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile
import traceback
import xml.etree.ElementTree as xml
from contextlib import closing
from pathlib import Path

HERE = Path(__file__).resolve().parent
PROGRAM = os.path.abspath(sys.argv[1])
SEED = int(os.environ.get("FAULTLINE_LAW_SEED", 1))
ROUNDS = 10 if os.environ.get("FAULTLINE_DEEP") == "1" else 1


def faultline(status, *arguments, **environment):
    """Returns what the program prints."""
    done = subprocess.run([PROGRAM, *map(str, arguments)], env={**os.environ, **environment}, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, encoding="utf-8")
    assert done.returncode == status, f"{arguments[:12]}: status {done.returncode}, expected {status}\n{done.stdout[-1500:]}"
    return done.stdout


def read(path):
    return Path(path).read_text(encoding="utf-8")


def write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text, encoding="utf-8")


def execute(path, sql):
    with closing(sqlite3.connect(path)) as db:
        db.executescript("PRAGMA synchronous = OFF;" + sql)


def scenario(name, options="", body=""):
    return f"scenario [[{name}]] {{ seeds = 2, cluster = {{ members = 1 }}, {options} run = function(c) {body} end }}\n"


def run(status, *arguments, **environment):
    return faultline(status, "run", *arguments, "--jobs", 1, **environment)


def junit(path):
    cases = xml.parse(path).iter("testcase")
    return {case.get("name"): next((part.tag for part in case if part.tag in ("failure", "error", "skipped")), None) for case in cases}


def same(found, expected, subject=""):
    assert found == expected, f"{subject}: found {found!r}, expected {expected!r}"


def has(text, part, is_expected=True):
    assert (part in text) == is_expected, f"expected {'' if is_expected else 'no '}{part!r} in:\n{text[-1500:]}"


def lacks(text, part):
    has(text, part, False)


def main(functions):
    """Further arguments select tests by a part of their names."""
    has_failed = False
    for name, test in functions.items():
        if not name.startswith("test_") or not any(part in name for part in sys.argv[2:] or [""]):
            continue

        folder = tempfile.mkdtemp()
        os.chdir(folder)
        try:
            test()
            shutil.rmtree(folder)
        except Exception:
            has_failed = True
            print(f"FAIL: {name}, with FAULTLINE_LAW_SEED={SEED}; its files are in {folder}\n{traceback.format_exc()}")
    sys.exit(has_failed)
