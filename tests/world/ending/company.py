# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
"""company.py PROGRAM: a scenario has the same verdict alone, beside others, in shards, after --resume, and from its results file.

Each seed draws a company of scenarios from recorded/inputs.lua. FAULTLINE_DEEP=1 tries more seeds.
"""
import functools
import json
import os
import platform
import random
import re
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

PROGRAM = os.path.abspath(sys.argv[1])
SCRIPT = Path(__file__).resolve().parent / "recorded" / "inputs.lua"
KINDS = "load request point rare fault injector mode metric option assertion sometimes".split()
FIRST_SEED = 4 * int(os.environ.get("FAULTLINE_LAW_SEED", "1")) - 3
SEEDS = range(FIRST_SEED, FIRST_SEED + (100 if os.environ.get("FAULTLINE_DEEP") == "1" else 4))
ROW = re.compile(r"^  (held|violated|not judged|wrong) +(.*?)  \(\d+ seeds?", re.MULTILINE)


def faultline(*arguments):
    result = subprocess.run([PROGRAM, *map(str, arguments)], capture_output=True, text=True, check=False,
                            env=os.environ | {"XDG_CACHE_HOME": os.getcwd()})
    assert result.returncode in range(4), f"{arguments}: status {result.returncode}\n{result.stderr}"
    return result


def verdicts(*arguments):
    """The verdicts in the command's JSON report, with which each row on the console must agree."""
    Path("report.json").unlink(missing_ok=True)
    result = faultline(*arguments, "-o" if arguments[0] == "report" else "--json", "report.json")
    assert Path("report.json").stat().st_size > 0, result.stderr
    report = json.loads(Path("report.json").read_text(encoding="utf-8"))
    found = {scenario["name"]: scenario["verdict"] for scenario in report["scenarios"]}

    rows = ROW.findall(result.stdout)
    assert rows or arguments[0] == "report", result.stdout
    assert all(found[name] == verdict for verdict, name in rows), f"{found}\n{result.stdout}"
    assert (result.returncode == 0) == (set(found.values()) == {"held"}), result.stdout
    return found


def command(cases):
    programs = ["--program", "sh"] if "handler" in cases[0] else []
    return ["sweep" if "grid" in cases[0] else "run", SCRIPT, "--seeds", 3, "--param", f"cases={','.join(cases)}", *programs]


@functools.cache
def alone(case):
    found = verdicts(*command([case]))
    assert all((verdict == "held") == case.startswith("used-") for verdict in found.values()), found
    return found


def forget_runs(path, rng):
    """Leaves the file as a campaign that was killed would."""
    with sqlite3.connect(path) as db:
        runs = db.execute("SELECT scenario, seed FROM run ORDER BY 1, 2").fetchall()
        lost = runs[rng.randrange(1, len(runs)):]
        tables = db.execute("SELECT t.name FROM sqlite_master t, pragma_table_info(t.name) c"
                            " WHERE t.type = 'table' AND c.name = 'seed'").fetchall()
        for table, in tables:
            db.executemany(f"DELETE FROM {table} WHERE scenario = ? AND seed = ?", lost)
    db.close()


def check_company(cases, rng):
    expected = {name: verdict for case in cases for name, verdict in alone(case).items()}
    run = [*command(cases), "--jobs", rng.randint(1, 3)]
    found = {"together": verdicts(*run, "--db", "all.db"), "from the results file": verdicts("report", "all.db")}

    forget_runs("all.db", rng)
    found["after --resume"] = verdicts(*run, "--db", "all.db", "--resume")

    shards = range(1, rng.randint(2, 4) + 1)
    for shard in shards:
        faultline(*run, "--shard", f"{shard}/{len(shards)}", "--db", f"{shard}.db")
    faultline("merge", *rng.sample([f"{shard}.db" for shard in shards], len(shards)), "-o", "merged.db")
    found["in shards"] = verdicts("report", "merged.db")

    for way, result in found.items():
        assert result == expected, f"{cases} {way}: found {result}, expected {expected}"


def check_seed(seed, kinds):
    rng = random.Random(seed)
    cases = [f"{use}-{kind}" for kind in kinds for use in ("idle", "used")]
    if seed > 0 and seed % 2 == 0:
        cases.append("failing")
    rng.shuffle(cases)

    print(f"seed {seed}: {','.join(cases)}", flush=True)
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        check_company(cases, rng)


# Each four seeds cover all kinds.
for number in SEEDS:
    order = random.Random((number - 1) // 4).sample(KINDS, len(KINDS))
    check_seed(number, order[number % 4::4])
check_seed(0, ["grid"])
if platform.machine() == "x86_64":
    check_seed(0, ["handler"])
