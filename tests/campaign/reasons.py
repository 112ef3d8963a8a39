# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
"""reasons.py PROGRAM: produces each kind of reason, and demands its sentence in each format. Prints that table."""

import html
import json
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

PROGRAM = Path(sys.argv[1]).resolve()
FORMATS = ["console", "full", "json", "junit", "tap", "html", "github", "stored"]
WRITE = 'c:await_healthy() expect(c:client():put("k", "v"))'
STALL = "for _, m in ipairs(c:members()) do m:pause() end"
BOUND = 'expect = { { of = "a_time", stat = "max", max = 1 } },'


@dataclass
class Case:
    kind: str
    status: int
    sentence: str
    body: str = ""
    options: str = ""
    words: str = ""
    baseline: str = ""  # The words of an earlier campaign, which has written base.db.
    command: str = "run"
    objection: str = ""  # What a format may say once for the whole campaign instead.
    layouts: tuple = ("console", "full")


def compared(kind, status, sentence, body):
    words = "--seeds 8 --against base.db --max-regression 10 --param now=true"
    return Case(kind, status, sentence, body, words=words, baseline="--seeds 8")


def point(kind, sentence, row, words=""):
    options = f'grid = {{ n = {{ 1 }} }}, expect = {{ {{ of = "a_time", stat = "mean", {row} }} }},'
    return Case(kind, 0, sentence, 'record("a_time", p.n)', options, words, command="sweep")


CASES = [
    Case("violated runs", 1, "the sky is green", 'expect(now() < 0, "the sky is green")'),
    Case("broken bound", 1, "expect max of a_time: found 2, expected at most 1", 'record("a_time", 2)', BOUND),
    Case("unmet demand", 1, "arms: faults not injected: crash", options='arms = { "crash" },'),
    Case("wrong runs", 2, "a mistake of the script", 'error("a mistake of the script")'),
    Case("missing metric", 2, 'the metric "a_time" of "case" is never recorded', options=BOUND),
    Case("unused option", 2, 'no script uses the parameter "size"', words="--param size=2"),
    Case("unjudged runs", 3, "no quorum was alive after healing", "for i = 1, 2 do c[i]:crash() c[i]:wipe() end"),
    Case("unused input", 3, "the injection point never fired in any run", 'at("role:candidate", function(m) m:crash() end)'),
    Case("no fault", 3, "no fault took effect in any run, so none was tested", command="fuzz", words="--seeds 2"),
    Case("missing values", 3, "expect max of a_time: only 2 of 4 runs have a value",
         f'if c:seed() > 2 then {STALL} end if c:client {{ timeout = 1 }}:get("k") then record("a_time", 1) end', BOUND),
    Case("unrecorded values", 0, "only 2 of 4 runs have a value", 'if c:seed() > 2 then record("a_time", 1) end', BOUND),
    Case("negative durations", 3, "4 of 4 durations are negative", 'record("a_time", -1)', BOUND),
    Case("open gaps", 3, "only 0 of 1 gaps had ended",
         "c:measure_failure(function() c[1]:crash() c[2]:crash() sleep(1) end)",
         'expect = { { of = "write_gap", stat = "max", max = 60 } },', "--seeds 1"),
    Case("unfinished steps", 3, "cut the script short",
         'local m = c:leader() c:explore(m) expect(c:client { endpoints = m }:put("k", "w")) c:explore(false)',
         words="--exhaust crash --seeds 1"),
    Case("untested subject", 0, "snapshots not tested: there was no compaction",
         'not_tested("snapshots", "there was no compaction")'),
    Case("not applicable", 3, "it needs a larger cluster", 'not_applicable("it needs a larger cluster")'),
    Case("open demand", 0, "faults not injected: crash", options='arms = { "crash" },', words="--seeds 2"),
    point("undecided point", "expect mean of a_time: found 1 s", "max = 2", "--seeds 1"),
    point("known deviation", "of a slow disk", 'max = 0.5, parts = "of a slow disk"'),
    Case("idle checker", 3, "that checker had something to examine in 0 of 4 runs", words="--checks lease"),
    Case("excused input", 1, "the injection point never fired in any run",
         'at("role:candidate", function(m) m:crash() end) sleep(1) expect(c:seed() > 1)', layouts=("full",)),
    Case("excused parameter", 1, 'no script uses the parameter "size"', "expect(c:seed() > 1)", words="--param size=2"),
    Case("ignored input", 0, 'the experiment "other" was ignored', "end } experiment 'other' { grid = { n = { 1 } }, run = function()"),
    Case("missing seeds", 3, "the campaign ended before all seeds had run",
         words="--time 1us", objection="the campaign was stopped by --time after 0 runs"),
    compared("missing direction", 3, "went from 2 to 1", 'record("puts", param("now", false) and 1 or 2)'),
    compared("undecided metric", 3, "in too few runs to rule out chance",
             'if c:seed() < 3 then record("a_time", param("now", false) and 2 or 1) end'),
    compared("regression", 1, "regressed by more than", 'record("a_time", param("now", false) and 2 or 1)'),
    compared("uncompared metric", 3, "which the baseline has, is in only 0 of 8 runs",
             'if not param("now", false) then record("a_time", 1) end'),
]


def call(folder, words, **variables):
    environment = {name: value for name, value in os.environ.items() if name != "CI"}
    environment.update(XDG_CACHE_HOME=str(folder), **variables)
    done = subprocess.run([PROGRAM, *words.split()], capture_output=True, text=True, check=False, cwd=folder,
                          env=environment)
    return done.returncode, done.stdout + done.stderr


def texts_in(value):
    if isinstance(value, dict):
        value = list(value.values())
    return " ".join(map(texts_in, value)) if isinstance(value, list) else str(value)


def reports_of(case, folder):
    """Returns the statuses of the commands, and the plain text of each format."""
    head = "experiment" if case.command == "sweep" else "scenario"
    (folder / "case.lua").write_text(f'{head} "case" {{ seeds = 4, {case.options}\n'
                                     f"run = function(c, p) {WRITE}\n{case.body}\nend }}\n")
    command = f"{case.command} case.lua --jobs 1"
    if case.baseline:
        call(folder, f"{command} {case.baseline} --db base.db")

    command += f" {case.words}"
    gate = "--against base.db --max-regression 10" if case.baseline else ""
    results = {
        "console": call(folder, f"{command} --json r.json --junit r.xml --html r.html --db r.db"),
        "full": call(folder, f"{command} -v"),
        "github": call(folder, command, GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY="summary.md"),
        "stored": call(folder, f"report r.db {gate} -o stored.xml"),
    }
    if case.command != "sweep":  # A sweep has no --tap.
        results["tap"] = call(folder, f"{command} --tap")
    texts = {name: text for name, (_, text) in results.items()}
    report = json.loads((folder / "r.json").read_text())
    texts["json"] = texts_in(report)
    kinds = [reason["kind"] for owner in (report, *report["scenarios"]) for reason in owner["reasons"]]
    assert case.kind in kinds, f"{case.kind} is not among {kinds}"
    if "console" not in case.layouts:  # The default layout omits what a violation explains.
        del texts["console"]
    for name, file in ("junit", "r.xml"), ("stored", "stored.xml"):
        texts[name] = texts_in([[node.attrib, node.text] for node in ElementTree.parse(folder / file).iter()])
    texts["html"] = html.unescape((folder / "r.html").read_text())
    texts["github"] = html.unescape((folder / "summary.md").read_text())

    plain = {name: " ".join(text.replace("\\", "").split()) for name, text in texts.items()}
    return {status for status, _ in results.values()}, plain


def main():
    problems = []
    print(f"{'':24}{' '.join(f'{name:8}' for name in FORMATS)}")
    for case in CASES:
        with tempfile.TemporaryDirectory() as folder:
            statuses, texts = reports_of(case, Path(folder))

        wanted = [case.sentence, case.objection or case.sentence]
        missing = [name for name in FORMATS if name in texts and not any(one in texts[name] for one in wanted)]
        cells = ["missing" if name in missing else "yes" if name in texts else "-" for name in FORMATS]
        print(f"{case.kind:24}{' '.join(f'{cell:8}' for cell in cells)}")
        if statuses != {case.status} or missing:
            problems.append(f"FAIL: {case.kind}: statuses {statuses}, missing in {missing}\n{texts['console']}")

    table = (Path(__file__).resolve().parents[2] / "sim/campaign/verdicts/reasons.def").read_text()
    unproduced = set(re.findall(r'(?m)^REASON\(\w+, "([^"]*)"', table)) - {case.kind for case in CASES}
    unproduced.remove("failed requests")  # Only results files of releases before 0.16.0 leave these out of a latency.
    problems += [f"FAIL: no case produces {kind}" for kind in sorted(unproduced)]
    print(*problems, sep="\n")
    return 1 if problems else 0


sys.exit(main())
