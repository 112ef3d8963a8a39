# SPDX-License-Identifier: Apache-2.0
"""remedies.py PROGRAM ETCD: --cluster prints each remedy of remedies.lua, and passes the logs once it has been carried out."""
import re
from pathlib import Path

from operated import TOOLS, diagnose, simulate

HERE = Path(__file__).parent
names = re.findall(r'^scenario "(\w+)"', (HERE / "remedies.lua").read_text(encoding="utf-8"), re.MULTILINE)
advice = (HERE / "../../../sim/script/cluster/diagnosis.lua").read_text(encoding="utf-8")
topics = re.findall(r"(\w+) = {[^{}]*remedy = ", advice)
assert topics and set(topics) <= set(names), f"each of {topics} needs a scenario"

for name in names:
    options = [f"--param=tool={TOOLS[-1].name}"] if name == "inspection" else []
    results = [(mark, *diagnose(logs)) for mark, logs in simulate("remedies.lua", 1, "--scenario", name, *options)]
    assert results, f"{name} has no mark"
    for mark, status, said in results:
        assert status == 0 if mark == "cured" else status == 1 and mark in said, f"{name}: expected {mark}: {said}"
