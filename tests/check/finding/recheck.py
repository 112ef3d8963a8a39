# SPDX-License-Identifier: Apache-2.0
"""recheck.py REPORT: each timeline in a JSON report shows its whole witness, and those rows alone are not linearizable.

What an operation did is read from the row's text, as a person would. The search tries every order, and shares no code with
the checkers. A read of a value that no row writes would fail for a trivial reason, so such a value may appear at any time.
"""
import json
import math
import re
import sys
from typing import NamedTuple, Optional

ROW = re.compile(r'(?P<swap>txn if "[^"]*" (?:= "(?P<expected>[^"]*)"|is absent): )?(?P<verb>get|put|delete) "[^"]*"'
                 r'(?: = "(?P<written>[^"]*)")?[^←]*← (?:ok, "(?P<read>[^"]*)")?')


class Operation(NamedTuple):
    kind: str
    value: Optional[str]
    expected: Optional[str]
    sent: float
    returned: float  # Infinite if the outcome is unknown.


def row_of(failure: dict, witness: dict) -> str:
    events = [row for row in failure["events"] if row["member"] == witness.get("client", "world")]
    if "returned_ns" in witness:
        rows = [row["what"] for row in events if row["time_ns"] == witness["returned_ns"]]
    else:
        rows = [row["what"] for row in events if row["time_ns"] >= witness.get("sent_ns", 0) and "outcome unknown" in row["what"]]
    rows = [row for row in rows if "text" in witness or (ROW.match(row) and witness.get("value", "") in row)]
    assert rows, f"seed {failure['seed']}: no row for {witness}"
    return rows[0]


def parse(row: str, witness: dict) -> Operation:
    parts = ROW.match(row)
    kind = "read" if parts["verb"] == "get" else "write"
    if parts["swap"]:
        kind = "failed swap" if "comparison failed" in row else "swap"
    returned = math.inf if "outcome unknown" in row else witness["returned_ns"]
    return Operation(kind, parts["read" if kind == "read" else "written"], parts["expected"], witness.get("sent_ns", 0), returned)


def is_linearizable(value: Optional[str], left: frozenset[Operation]) -> bool:
    deadline = min((one.returned for one in left), default=math.inf)
    if deadline == math.inf:
        return True
    for one in left:
        is_possible = {"read": value == one.value, "write": True, "swap": value == one.expected, "failed swap": value != one.expected}
        after = one.value if one.kind in ("write", "swap") else value
        if one.sent < deadline and is_possible[one.kind] and is_linearizable(after, left - {one}):
            return True
    return False


def recheck(failure: dict) -> None:
    witness = failure.get("finding", {}).get("witness", [])
    rows = [row_of(failure, one) for one in witness]
    if not witness or any("text" in one for one in witness) or failure["judge"] == "store":
        return
    history = {parse(row, one) for row, one in zip(rows, witness)}
    written = {one.value for one in history if one.kind in ("write", "swap")} | {None}
    seen = {one.value for one in history if one.kind == "read"} | {one.expected for one in history if one.kind == "swap"}
    history |= {Operation("write", value, None, 0, math.inf) for value in seen - written}
    assert not is_linearizable(None, frozenset(history)), f"seed {failure['seed']}: linearizable as printed: {rows}"
    print("not linearizable:", rows)


def main() -> None:
    with open(sys.argv[1], encoding="utf-8") as file:
        for scenario in json.load(file)["scenarios"]:
            for failure in scenario["failures"]:
                if failure["events"]:
                    recheck(failure)


if __name__ == "__main__":
    main()
