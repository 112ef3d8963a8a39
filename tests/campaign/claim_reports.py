# SPDX-License-Identifier: Apache-2.0
"""claim_reports.py CLAIMS_DEF SET PAGE JSON: each report has every claim's sentence and its main figure,
with a label and a unit.

SET is 0 for scenarios/failures, and 1 for scenarios/servers/claims.
"""

import html
import json
import re
import sys
from pathlib import Path


def main(definitions: str, scenario_set: str, *reports: str) -> None:
    page, report = (Path(path).read_text(encoding="utf-8") for path in reports)
    claims = {claim["claim"]: claim for claim in json.loads(report)["claims"]}
    on_page = dict(re.findall(r'<span class="promise">(.*?)</span>.*?<b>(.*?)</b>', html.unescape(page), re.DOTALL))
    rows = re.findall(r'^CLAIM\(([^)]*)\)', Path(definitions).read_text(encoding="utf-8"), re.MULTILINE)
    assert len(rows) == len(claims) > 0
    corrected = {name: claim["correction"] for name, claim in claims.items() if "correction" in claim}
    assert set(corrected) == {"leader.queued", "bootstrap.all"}
    header = html.unescape(page[:page.index("</header>")])
    assert all(text in header for correction in corrected.values() for text in correction.values())
    assert page.count('<span class="tag open">corrected</span>') == header.count("1 only if corrected") == len(corrected)
    assert len(set(re.findall(r'class="documented">[^<]*<a href="https://etcd.io/[^"]*#([^"]+)"', page))) == 5
    for row in rows:
        name, sentence, _, *figures = re.findall(r'"([^"]*)"', row)
        figure = figures[int(scenario_set)]
        label = on_page[sentence]
        assert claims[name]["main_figure"] == figure, f"JSON: {name}"
        assert label != figure.replace("_", " ") or label == "caught up after", f"{name} has only its metric's name"
        value = r"(-?[\d.]+( [a-z%]+|×)|yes|no)[\s,]"
        assert re.search(rf"{re.escape(label)}</b> (median )?{value}", html.unescape(page)), f"unit: {name}"


main(*sys.argv[1:])
