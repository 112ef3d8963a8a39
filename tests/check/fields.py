# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM ROOT/scenarios/manual/reference/histories.md
"""fields.py PROGRAM MANUAL: `faultline check` reads every field of a history, or the manual says that it does not.

Each field of a valid history is damaged in turn, wherever it occurs. A damaged value keeps its type, so that a syntax
error cannot pass for a check. The fields whose damage never changes the exit status must be exactly those in the
manual's table; only a deep run tries the listed ones. Unusual but correct histories of etcd must hold.
"""
import copy
import json
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from typing import Any

import etcd_store as etcd

Json = dict[str, Any]
Writer = Callable[[list[Json]], str]
Path = tuple[str | int, ...]

IS_DEEP = bool(os.environ.get("FAULTLINE_DEEP"))

# --- formats ---


def edn(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key if key.isdigit() else ':' + key} {edn(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + " ".join(map(edn, value)) + "]"
    if isinstance(value, str):
        return ":" + value
    return "nil" if value is None else json.dumps(value)


def as_json(history: list[Json]) -> str:
    return "\n".join(map(json.dumps, history))


def as_edn(history: list[Json]) -> str:
    return "\n".join(map(edn, history))


def as_log(history: list[Json]) -> str:
    return "\n".join("INFO  jepsen.util - " + "\t".join(map(edn, event.values())) for event in history)


def as_vectors(history: list[Json]) -> str:
    return "\n".join(edn(list(event.values())) for event in history)


def as_table(history: list[Json]) -> str:
    rows = [list(history[0])] + [["" if cell is None else str(cell) for cell in row.values()] for row in history]
    return "\n".join(",".join(row) for row in rows)


# --- valid histories ---


def events(*operations: tuple[str, Any, Any], **more: Any) -> list[Json]:
    """Each operation is its function, the value of its invocation, and that of its completion."""
    return [{"process": number % 2, "type": kind, "f": function, "value": value, **more}
            for number, (function, *values) in enumerate(operations) for kind, value in zip(("invoke", "ok"), values)]


def stamped(history: list[Json]) -> list[Json]:
    return [{"index": number, "time": 10 * number, "node": "n1", **event} for number, event in enumerate(history)]


def calls(*operations: tuple[str, Json]) -> list[Json]:
    return [{"client": 0, "op": function, "key": "x", **fields, "call": 10 * number + 1, "return": 10 * number + 5}
            for number, (function, fields) in enumerate(operations)]


def porcupine(*operations: tuple[Json, Json]) -> list[Json]:
    return [{"ClientId": 0, "Input": {"Key": "x", **request}, "Call": 10 * number + 1, "Output": {"Err": "OK", **reply},
             "Return": 10 * number + 5} for number, (request, reply) in enumerate(operations)]


def etcd_report() -> list[Json]:
    store = etcd.Store()
    everything = etcd.span("a", "z")
    for request in [
        etcd.grant(7),
        etcd.txn([etcd.put("a", "1", 7), etcd.put("b", "long" * 9), etcd.put("c", "3")]),
        etcd.txn([etcd.put("c", "4"), etcd.get(everything)], [etcd.condition("a", 2), etcd.condition("c", 0, 1)]),
        etcd.txn([], [etcd.condition("d", 2)], [etcd.get(etcd.span("b")), etcd.delete("c")]),
        etcd.read(etcd.span("a", "z", 1)),
        etcd.read(etcd.span("a", "z", 0, True)),
        etcd.revoke(7),
        etcd.read(everything),
        etcd.read(everything, 2),
        etcd.grant(7),
        etcd.txn([etcd.put("d", "5", 7)]),
        {"Type": "compact", "Compact": {"Revision": 2}},
    ]:
        store.record(request, store.apply(request))
    return store.history


REGISTER = events(("write", 1, 1), ("cas", [1, 2], [1, 2]), ("read", None, 2))
PLAIN = events(("write", 1, 1), ("write", 2, 2), ("read", None, 2))
CALLS = calls(("put", {"value": 1}), ("put", {"value": 2}), ("get", {"value": 2}))
TRANSFER = {"from": 0, "to": 1, "amount": 3}
FINAL = {"final?": True}

# The row of the manual's table, the options, the format and the history.
SAMPLES: list[tuple[str, str, Writer, list[Json]]] = [
    ("Events", "cas-register", as_edn, stamped(REGISTER)),
    ("Events", "kv", as_json, stamped(events(("put", "a", "a"), ("append", "b", "b"), ("get", None, "ab"), key="x"))),
    ("", "cas-register", as_log, REGISTER),
    ("", "cas-register", as_vectors, REGISTER),
    ("", "cas-register", as_table, PLAIN),
    ("Calls", "kv", as_table, CALLS),
    ("Calls", "kv", as_json, [{**call, "error": False, "ok": True, "status": "ok"} for call in CALLS]),
    ("Calls", "cas-register", as_json, calls(("put", {"value": 1}), ("cas", {"expected": 1, "new": 2, "swapped": True}),
                                             ("get", {"output": 2, "found": True}))),
    ("Porcupine", "kv", as_json, porcupine(({"Op": "put", "Value": "1"}, {}), ({"Op": "put", "Value": "2"}, {}),
                                           ({"Op": "get"}, {"Value": "2"}))),
    ("Calls", "etcd", as_json, calls(("put", {"value": 1, "revision": 2}),
                                     ("get", {"value": 1, "revision": 2, "mod_revision": 2}),
                                     ("delete", {"deleted": 1, "revision": 3}), ("get", {"revision": 3}))),
    ("`operations.json`", "etcd", as_json, etcd_report()),
    ("Transactions and logs", "list-append", as_edn, stamped(events(("txn", [["append", "x", 1]], [["append", "x", 1]]),
                                                     ("txn", [["r", "x", None]], [["r", "x", [1]]])))),
    ("Transactions and logs", "kafka", as_edn, stamped(events(("send", [["send", "x", 1]], [["send", "x", [0, 1]]]),
                                               ("send", [["send", "x", 2]], [["send", "x", [1, 2]]]),
                                               ("poll", [["poll"]], [["poll", {"x": [[0, 1], [1, 2]]}]])))),
    ("Events", "set", as_edn, stamped(events(("add", 1, 1)) + events(("read", None, [1]), **FINAL))),
    ("Events", "fifo-queue", as_edn, stamped(events(("enqueue", 1, 1), ("enqueue", 2, 2), ("dequeue", None, 1),
                                                    ("drain", None, [2])))),
    ("Events", "counter", as_edn, stamped(events(("add", 2, 2), ("read", None, 2)))),
    ("Banks", "bank --total 10", as_edn, events(("transfer", TRANSFER, TRANSFER), ("read", None, {"0": 2, "1": 8}))),
]

# --- damage ---

SWAPS = {"invoke": "ok", "ok": "fail", "OK": "timeout", "write": "read", "read": "write", "put": "get", "get": "put",
         "put-operation": "range-operation", "range-operation": "put-operation"}


def damages(value: Any) -> list[Any]:
    if isinstance(value, bool):
        return [not value]
    if isinstance(value, int):
        return [value + 1, value - 1, value + 10000, 1 if value > 1 else 2]
    if isinstance(value, str):
        return [SWAPS[value]] if value in SWAPS else [value + "q", "c", "b"]
    return [9]


def leaves(value: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    if isinstance(value, (dict, list)):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(item, (*path, key))
    else:
        yield path, value


def name_of(path: Path) -> str:
    """Leaves out positions and data, and what is common to the whole request or to both branches."""
    common = ("Input", "Output", "Txn", "OperationsOnSuccess", "OperationsOnFailure", "x")
    parts = [part for part in path if isinstance(part, str) and not part.isdigit()]
    prefix = ["Input"] if parts[:2] == ["Input", "Type"] else []
    return ".".join(prefix + [part for part in parts if part not in common])


def replaced(history: list[Json], path: Path, value: Any) -> list[Json]:
    history = json.loads(json.dumps(history))
    parent: Any = history
    for key in path[:-1]:
        parent = parent[key]
    parent[path[-1]] = value
    return history


def check(options: str, text: str) -> int:
    return subprocess.run([sys.argv[1], "check", "-", "--model", *options.split()], input=text + "\n", text=True,
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, check=False).returncode


def find_checked(options: str, write: Writer, history: list[Json], skipped: set[str]) -> set[str]:
    status = check(options, write(history))
    checked: set[str] = set()
    for path, value in leaves(history):
        if name_of(path) not in checked | skipped and any(
                check(options, write(replaced(history, path, other))) != status for other in damages(value)):
            checked.add(name_of(path))
    return checked


def break_last_read(history: list[Json]) -> list[Json] | None:
    """Some fields can only excuse a reply, so their damage shows only in a history with a violation."""
    last = history[-1]
    if "error" in last:
        return replaced(history, (-1, "value"), 1)
    if "Err" in last.get("Output", {}):
        return replaced(history, (-1, "Output", "Value"), "1")
    if "final?" in last:
        return replaced(history, (-1, "value"), []) + events(("read", None, [1]))
    if "Compact" in last.get("Input", {}):
        revoked = next(number for number, call in enumerate(history) if "LeaseRevoke" in call["Input"])
        return replaced(history[:revoked + 1], (-1, "Output", "Revision"), history[revoked - 1]["Output"]["Revision"])
    return None


def read_table() -> dict[str, set[str]]:
    with open(sys.argv[2]) as manual:
        section = manual.read().split("## Unchecked fields")[1].split("\n## ")[0]
    rows = [line.split("|") for line in section.splitlines() if line.startswith("| ")]
    return {row[1].strip(): set(re.findall("`([^`]+)`", row[2])) for row in rows}


def test_fields() -> Iterator[str]:
    table = read_table()
    found: dict[str, set[str]] = {}
    for row, options, write, history in SAMPLES:
        if check(options, write(history)) != 0:
            yield f"{options}, {write.__name__}: the valid history does not hold"
        names = {name_of(path) for path, _ in leaves(history)}
        skipped = set() if IS_DEEP else table.get(row, set())
        checked = find_checked(options, write, history, skipped)
        broken = break_last_read(history)
        if broken:
            checked |= find_checked(options, write, broken, skipped | checked)
        found.setdefault(row, set()).update(names - checked)
    for row, unchecked in found.items():
        if unchecked != table.get(row, set()):
            yield f"{row}: found {sorted(unchecked)} unchecked, but the manual lists {sorted(table.get(row, []))}"


def test_error_fields() -> Iterator[str]:
    """A stale read counts unless the field really says that it failed."""
    stale = replaced(CALLS, (2, "value"), 1)
    errors: list[tuple[Any, int]] = [("OK", 1), ("ok", 1), (False, 1), (0, 1), ("", 1), (None, 1), ("<nil>", 1),
                                     ("none", 1), ([], 1), ("ErrNoKey", 1), ("timeout", 0), (True, 0), ({}, 0), (14, 0)]
    for error, status in errors:
        if check("kv", as_json(replaced(stale, (2, "err"), error))) != status:
            yield f"an error field of {error!r}: expected status {status}"
    for end, status in [("soon", 2), (None, 0), ("", 0), ("inf", 0)]:
        if check("kv", as_json(replaced(stale, (2, "return"), end))) != status:
            yield f"an end of {end!r}: expected status {status}"


def test_impossible_replies() -> Iterator[str]:
    """Each is the correct reply of a store that has seen other requests, with the same revision."""
    leased, plain = etcd.txn([etcd.put("a", "1", 7)]), etcd.txn([etcd.put("a", "1")])
    other, both = etcd.txn([etcd.put("b", "1")]), etcd.txn([etcd.put("a", "1"), etcd.put("b", "1")])
    cases = {
        "a false condition succeeds": ([plain], [other], etcd.txn([], [etcd.condition("a")])),
        "a true condition fails": ([plain], [other], etcd.txn([], [etcd.condition("a", 2)])),
        "a list omits a key": ([both], [plain], etcd.read(etcd.span("a", "z"))),
        "a limit skips a key": ([both], [other], etcd.read(etcd.span("a", "z", 1))),
        "a count omits a key": ([both], [plain], etcd.read(etcd.span("a", "z", 1))),
        "an absent key is deleted": ([other], [plain], etcd.txn([etcd.delete("a")])),
        "a revocation deletes nothing": ([etcd.grant(7), leased], [etcd.grant(7), plain], etcd.revoke(7)),
        "a revoked lease takes a key": ([etcd.grant(7), etcd.revoke(7)], [etcd.grant(7)], leased),
    }
    for name, (seen, applied, last) in cases.items():
        store, broken = etcd.Store(), etcd.Store()
        for request in seen:
            store.record(request, store.apply(request))
        for request in applied:
            broken.apply(request)
        store.record(last, copy.deepcopy(broken.apply(last)))
        if check("etcd", as_json(store.history)) != 1:
            yield f"{name}: expected status 1"


def test_correct_stores() -> Iterator[str]:
    for seed in range(5000 if IS_DEEP else 60):
        if check("etcd", as_json(etcd.random_history(seed))) != 0:
            yield f"a false alarm on the history of seed {seed}"


if __name__ == "__main__":
    failures = [*test_fields(), *test_error_fields(), *test_impossible_replies(), *test_correct_stores()]
    sys.exit("\n".join("FAIL: " + failure for failure in failures) or None)
