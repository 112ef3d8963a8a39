# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
"""figure_data.py PROGRAM: gnuplot gets the values that an experiment recorded, and its failures are reported.

A shell script takes gnuplot's place; rendering.sh runs the real one."""
import json
import math
import os
import random
import re
import shutil
import sqlite3
from contextlib import closing

from harness import SEED, execute, faultline, has, lacks, main, read, same, write

SVG = 'echo "<svg></svg>" >"${1%.gp}.svg"'
PDF = 'printf "%s" >"${1%%.gp}.pdf"'
FACTOR = random.Random(SEED).randint(2, 99)


def sweep(figures, status=0, grid="x = { 1, 2, 3 }, k = { 1, 2 }", expect="", body="", gnuplot=f"{SVG}; {PDF % ''}", more=(), **environment):
    """Each run records y = FACTOR * x * k. Returns what the sweep prints."""
    write("bin/gnuplot", f"#!/bin/sh\n{gnuplot}\n")
    os.chmod("bin/gnuplot", 0o755)
    listed = ", ".join(f"{{ name = '{name}', {options} }}" for name, options in figures.items())
    factors = "".join(f" * (tonumber(p.{axis}) or 1)" for axis in "xk" if re.search(rf"\b{axis} = ", grid))
    write("e.lua", f"""experiment 'e' {{ grid = {{ {grid} }}, seeds = 2, cluster = {{ members = 1 }}, figure = {{ {listed} }},
        expect = {{ {expect} }}, intends = {{ 'ignored_option' }}, run = function(c, p)
          record('y', {FACTOR}{factors}) record('zero', 0) {body} end }}""")
    return faultline(status, "sweep", "e.lua", "-o", "out", "--jobs", 1, *more, PATH=f"{os.getcwd()}/bin:{os.environ['PATH']}", **environment)


def script(name):
    return read(f"out/e_{name}.gp")


def blocks(name, columns=slice(2), kinds="cpqf"):
    """The rows of each block of data that has any. The bands of distributions are of the kind "b"."""
    texts = re.findall(rf"\$[{kinds}]\d+ << EOD\n(.*?)EOD", script(name), re.S)
    return [[tuple(map(float, row.split()[columns])) for row in text.splitlines() if row] for text in texts if text.strip()]


def line(k, xs=(1, 2, 3)):
    return [(x, FACTOR * x * k) for x in xs]


def y_ranges(name):
    """Those of the panels, which precede the key."""
    return [tuple(map(float, ends)) for ends in re.findall(r"set yrange \[(.*):(.*)\]", script(name).split("unset border")[0])]


def test_a_figure_has_the_points_that_it_selects():
    sweep({"all": "x = 'x', y = 'y'", "row": "x = 'x', y = 'y', where = { k = 2 }", "column": "x = 'x', y = 'y', where = { x = 2 }",
           "panels": "x = 'x', y = 'y', panels = 'k'", "flat": "x = 'x', y = 'zero'", "log": "x = 'x', y = 'mean of gap', log_y = true",
           "cdf": "kind = 'cdf', x = 'y'", "tail": "kind = 'cdf', x = 'y', log_y = true", "top": "kind = 'cdf', x = 'y', y_range = { 0.5, 1 }"},
          body="record('gap', (p.x - 1) * (c:seed() == 1 and 1 or 99))")
    same(blocks("all"), [line(1), line(2)])
    same(blocks("row"), [line(2)])
    same(blocks("column"), [line(1, [2]), line(2, [2])])
    same(blocks("log"), [[(2, 50), (3, 100)]] * 2)
    has(script("log"), "2 50 NaN NaN")

    same(y_ranges("all"), [])
    (low, high), = y_ranges("panels")
    assert low < FACTOR and 6 * FACTOR < high
    (low, high), = y_ranges("flat")
    assert low < 0 < high
    same((y_ranges("cdf"), y_ranges("top")), ([(0, 1)], [(0.5, 1)]))
    assert all(low > 0 for low, _ in y_ranges("tail"))


def test_only_published_values_of_the_drawn_statistic_are_marked():
    rows = [f"of = 'y', near = {FACTOR}", f"of = 'y', stat = 'mean', near = {FACTOR}", "of = 'zero', near = 0",
            "of = 'y', over = { x = 2 }, near = 0.5", "of = 'y', min = 1", "of = 'y', near = -1, parts = 'negative'"]
    sweep({"line": "x = 'x', y = 'y', log_y = true", "cdf": "kind = 'cdf', x = 'y', log_x = true, where = { x = 1 }"}, grid="x = { 1, 2 }",
          expect=", ".join(f"{{ published = true, where = {{ x = 1 }}, {row} }}" for row in rows))
    same(blocks("line"), [line(1, [1, 2]), line(1, [1])])
    same(blocks("cdf")[1:], [[(FACTOR, 0.5)]])


def test_published_curves_lie_over_their_own_points():
    write("paper.csv", "x,y\n" + "".join(f"{x},{x + 7}\n" for x in range(1, 51)))
    curves = "x = 'x', y = 'y', curves = { { file = 'paper.csv', title = 'one', where = { k = 2 } }, { file = 'paper.csv', title = 'both' } }"
    sweep({"panels": f"{curves}, panels = 'k'", "other": f"{curves}, where = {{ k = 1 }}", "bars": f"{curves}, kind = 'bar'"})

    paper = [(x, x + 7) for x in range(1, 51)]
    same(blocks("panels"), [line(1), line(2), paper, paper, paper])
    same(re.findall(r"title ['\"](one|both)", script("panels")), ["one", "both"])
    same(blocks("other"), [line(1), paper])
    same(blocks("bars")[2:], [[(0, 8), (1, 9), (2, 10)]] * 2)

    (own_x, own_mark), (common_x, common_mark) = re.findall(r"using (\S+):2 with points pt (\d+)", script("bars"))
    assert own_x.startswith("($1+") and common_x == "1" and own_mark == common_mark


def test_legends_titles_and_panels():
    title = "Many " + "lengthy " * 12 + "words"
    common = "x = 'x', y = 'y'"
    sweep({"unit": f"{common}, by = 'delay', title = '{title}'", "own": f"{common}, by = 'delay', by_label = 'seconds', title = 'A {'w' * 90}'",
           "page": "kind = 'cdf', x = 'y', panels = 'x'"}, grid="x = { 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11 }, delay = { 0.02 }, k = { 1, 2 }", more=["--seeds", 1])
    has(script("unit"), "'delay=20 ms k=2'")
    has(script("own"), "'delay=0.02 k=2'")
    lacks(script("unit"), "set xtics (")

    title_lines = re.findall(r"'([^'\n]*(?:lengthy|words)[^'\n]*)'", script("unit"))
    assert len(title_lines) > 1 and " ".join(title_lines) == title, title_lines
    has(script("own"), "A " + "w" * 90)
    same(script("page").count("\nset xlabel"), 11)


def test_a_band_stays_on_a_logarithmic_axis():
    over_time = "kind = 'time', y = 'v', log_y = true"
    sweep({"fine": f"{over_time}, step = 0.1", "coarse": f"{over_time}, step = 1"}, grid="x = { 1 }", more=["--seeds", 3],
          body="for i = 0, 59 do record('v', c:seed() - (i < 30 and 1 or 0)) sleep(0.1) end")
    same(set(blocks("coarse", slice(1, 4))[0]), {(1, 1, 2), (2, 1, 3)})
    has(script("fine"), " every ")
    lacks(script("coarse"), " every ")


def test_curves_have_bands():
    runs = 40
    sweep({"cdf": "kind = 'cdf', x = 'v'", "line": "x = 'x', y = 'v'"}, grid="x = { 1 }", more=["--seeds", runs], body="record('v', c:seed())")
    margin = math.sqrt(math.log(2 / 0.05) / (2 * runs))  # Dvoretzky, Kiefer and Wolfowitz
    band, = blocks("cdf", slice(4), "b")
    same([x for x, *_ in band], [x for rank in range(1, runs) for x in (rank, rank + 1)])
    for _, share, low, high in band:
        assert abs(low - max(share - margin, 0)) < 1e-3 and abs(high - min(share + margin, 1)) < 1e-3, (share, low, high)
    has(script("cdf"), "$b0 using 1:3:4 with filledcurves")
    has(script("line"), "$c0 using 1:3:4 with filledcurves")


def drawn_lines(name):
    """The x of each row of the first block; None where the line is interrupted."""
    text = re.search(r"<< EOD\n(.*?)EOD", script(name), re.S)[1]
    return [float(row.split()[0]) if row else None for row in text.splitlines()]


def warnings_of(printed, name):
    return "\n".join(re.findall(rf"^warning: out/e_{name}\.svg: (.*)", printed, re.M))


def test_an_axis_converts_to_its_unit():
    sizes = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "ms": 1e-3, "min": 60, "hour": 3600, "KiB": 2**10, "MiB": 2**20, "GiB": 2**30, "ppm": 1e-6}
    figures = {f"u{slot}": f"x = 'x', y = 'max of large', y_unit = '{unit}'" for slot, unit in enumerate(sizes)}
    printed = sweep({**figures, "plain": "x = 'x', y = 'max of latency'", "own": "x = 'x', y = 'max of latency', y_label = 'seconds'",
                     "count": "x = 'x', y = 'count of latency'", "declared": "x = 'x', y = 'max of wait', y_unit = 's'",
                     "same": "x = 'x', y = 'max of size', y_unit = 'MiB'", "unknown": "x = 'x', y = 'max of latency', y_unit = 'msec'"},
                    grid="x = { 1 }", body=f"record('large', {FACTOR}*GiB) " "record('latency', 2) record('wait', 500, { unit = 'ms' }) record('size', 4, { unit = 'MiB' })")
    for slot, size in enumerate(sizes.values()):
        ((_, drawn),), = blocks(f"u{slot}")
        assert abs(drawn * size / FACTOR / 2**30 - 1) < 1e-6, (slot, drawn)

    has(script("plain"), "'max of latency (s)'")
    lacks(script("own") + script("count"), "(s)")
    same((blocks("declared"), blocks("same")), ([[(1, 0.5)]], [[(1, 4)]]))
    has(warnings_of(printed, "unknown"), "y_unit only labels")
    same(printed.count("warning: out/"), 1)


def test_a_unit_converts_once_and_within_its_dimension():
    printed = sweep({"rate": "x = 'x', x_unit = 'MiB/s', y = 'max of goodput', y_unit = 'MiB/s', y_label = 'goodput (MiB/s)'",
                     "small": "x = 'x', y = 'max of backlog', y_unit = 'MiB'", "time": "x = 'x', y = 'max of latency', y_unit = 'MiB'"},
                    grid="x = { 4*MiB }", body="record('goodput', 3*MiB, { unit = 'bytes/s' }) record('backlog', 1024) record('latency', 2)")
    same((blocks("rate"), blocks("small"), blocks("time")), ([[(4, 3)]], [[(2**22, 2**-10)]], [[(2**22, 2)]]))
    has(script("rate"), "'goodput (MiB/s)'")
    has(script("time"), "'4194304' 4194304")
    same([name for name in ("rate", "small", "time") if "y_unit only labels" in warnings_of(printed, name)], ["time"])


def test_a_range_or_curve_in_the_wrong_unit_gets_a_warning():
    write("paper.csv", "x,y\n1,30\n")
    common = "x = 'x', y = 'max of latency', y_unit = 'ms'"
    printed = sweep({"range": f"{common}, y_range = {{ 0, 100 }}", "curve": f"{common}, curves = {{ {{ file = 'paper.csv' }} }}",
                     "sound": f"{common}, y_range = {{ 0, 100*ms }}, curves = {{ {{ file = 'paper.csv', y_unit = 'ms' }} }}",
                     "by": f"{common}, by = 'x'", "zoom": "kind = 'cdf', x = 'latency', x_range = { 0, 10*ms }"}, grid="x = { 1, 2 }", body="record('latency', 20*ms)")
    for name, text in ("range", "dwarfs the values"), ("curve", "check the curve's own"), ("by", "by is ignored"), ("zoom", "cut off"):
        has(warnings_of(printed, name), text)
    same(warnings_of(printed, "sound"), "")


def test_a_unit_that_the_values_do_not_have_gets_a_warning():
    figures = {"label": "x = 'x', y = 'max of latency', y_label = 'Latency (ms)'", "decimal": "x = 'x', x_unit = 'MB/s', y = 'max of y'",
               "count": "x = 'x', y = 'count of latency', y_unit = 'KiB'", "percent": "kind = 'cdf', x = 'y', y_unit = '%', y_range = { 0, 100 }",
               "true": "x = 'x', y = 'max of latency', y_label = 'Latency [s]'", "small": "x = 'x', y = 'max of zero', y_unit = 'MB/s'",
               "brackets": "x = 'x', y = 'max of latency', y_label = 'Latency [ms]', y_unit = 'ms'"}
    printed = sweep(figures, grid="x = { 4*MiB }", body="for _ = 1, 5 do record('latency', 20*ms) end")
    for name, text in ("label", "names another unit"), ("decimal", "x_unit only labels"), ("count", "y_unit only labels"), ("percent", "dwarfs"):
        has(warnings_of(printed, name), text)
    same([warnings_of(printed, name) for name in ("true", "small", "brackets")], [""] * 3)
    has(script("brackets"), "'Latency [ms]'")


def test_runs_without_a_value_are_counted():
    figures = {"line": "x = 'x', y = 'mean of v'", "cdf": "kind = 'cdf', x = 'v'", "whole": "x = 'x', y = 'mean of v', where = { x = 1 }"}
    printed = sweep(figures, 1, grid="x = { 1, 2, 3 }", more=["--seeds", 5],
                    body="expect(p.x ~= 2 or c:seed() > 1) if p.x ~= 3 or c:seed() > 2 then record('v', c:seed()) end")
    has(warnings_of(printed, "line"), "3 runs are left out")
    has(warnings_of(printed, "line"), "1 point is without an error bar: a failed run")
    has(warnings_of(printed, "cdf"), "3 runs are left out")
    lacks(printed, "add seeds")
    same(warnings_of(printed, "whole"), "")


def test_only_a_plain_number_has_the_interval_of_a_proportion():
    sweep({"plain": "x = 'x', y = 'mean of zero'", "seconds": "x = 'x', y = 'mean of gap_time'"}, grid="x = { 1 }", body="record('gap_time', 0)")
    assert blocks("plain", slice(3, 4))[0][0][0] > 0.1
    same(blocks("seconds", slice(2, 4)), [[(0, 0)]])


def test_the_tail_of_a_cdf_has_markers_and_counts_the_other_values():
    printed = sweep({"a": "kind = 'cdf', x = 'v', y_range = { 0.9, 1 }"}, grid="x = { 1 }", more=["--seeds", 1],
                    body="for i = 1, 5000 do record('v', i) end")
    assert 4490 <= int(re.search(r"(\d+) points are cut off", printed)[1]) <= 4500, printed
    apart, first = map(int, re.search(r" every (\d+)::(\d+)", script("a")).groups())
    shares = [share for _, share in blocks("a")[0][first::apart]]
    assert len(shares) >= 5 and min(shares) >= 0.9, shares


def test_legends_and_panels_have_units():
    sweep({"a": "x = 'x', y = 'y', panels = 'timeout'"},
          grid="x = { 1 }, timeout = { 0.5, 2 }, size = { 256*KiB, 16*MiB }, batch_size = { 1024, 2048 }", more=["--seeds", 1])
    for text in "'batch_size=1024 size=256 KiB'", "'batch_size=2048 size=16 MiB'", "'timeout: 500 ms'", "'timeout: 2 s'":
        has(script("a"), text)


def test_ticks_cover_the_axis_and_do_not_overlap():
    write("paper.csv", "x,y\n8,1\n")
    sweep({"narrow": "kind = 'cdf', x = 'v'", "published": "x = 'x', y = 'y', curves = { { file = 'paper.csv' } }"},
          grid="x = { 1, 2 }", body="record('v', 0.0070 + p.x * 0.0009 + c:seed() * 1e-5)")
    has(script("narrow"), "set xtics 0.0002\n")
    lacks(script("published"), "set xtics (")


def test_a_figure_that_cannot_be_drawn_leaves_no_old_picture():
    sweep({"a": "x = 'x', y = 'y'"})
    assert os.path.exists("out/e_a.svg")
    sweep({"a": "x = 'x', y = 'typo'"}, 3)
    assert not os.path.exists("out/e_a.svg") and not os.path.exists("out/e_a.pdf")


def test_a_rate_covers_the_last_step():
    sweep({"a": "kind = 'time', y = 'rate of v', step = 1"}, grid="x = { 1 }", body="for i = 1, 250 do record('v', 1) sleep(i <= 200 and 0.01 or 0) end sleep(0.5)")
    (first, _, last), = blocks("a")
    assert first == (0.5, 100) and abs(last[0] - 2.25) < 1e-6 and abs(last[1] - 100) < 1e-6, last


def test_long_categories_take_turns_on_two_lines():
    sweep({"a": "kind = 'bar', x = 'x', y = 'max of y'"}, grid="x = { 'latency', 'link_bandwidth', 'link_latency', 'sync', 'none' }")
    has(script("a"), """set xtics ('latency' 0, "\\n".'link_bandwidth' 1, 'link_latency' 2,""")


def test_an_error_names_its_figure_and_line():
    valid = "kind = 'time', y = 'y', step = 1\n"
    has(sweep({"a": valid, "b": valid, "c": "x = 'x', y = 'y',\n step = 1"}, 2), "e.lua:4: figure[3].step: only")
    has(sweep({"a": valid, "b": "x = 'x'"}, 2), "e.lua:2: figure[2].y: missing")
    has(sweep({"a": "x = 'x', y = 'rate of y'"}, 2), 'kind = "time" has a rate')


def test_each_point_is_drawn_in_order_or_counted_in_a_warning():
    chance = random.Random(SEED)
    for trial in range(4):
        os.makedirs(f"{trial}")
        os.chdir(f"{trial}")
        values = {x: chance.choice([None, 0, -1, 5, 50]) for x in chance.sample(range(-2, 30), 9)} | {31: 7}
        table = ", ".join(f"[{x}] = {y}" for x, y in values.items() if y is not None)
        logs = {"plain": (False, False), "logx": (True, False), "logy": (False, True)}
        printed = sweep({name: f"x = 'x', y = 'max of v', log_x = {str(log_x).lower()}, log_y = {str(log_y).lower()}" for name, (log_x, log_y) in logs.items()},
                        grid=f"x = {{ {', '.join(map(str, values))} }}", more=["--seeds", 1], body=f"local v = ({{ {table} }})[p.x] if v then record('v', v) end")

        for name, (log_x, log_y) in logs.items():
            expected = [x if y is not None and (x > 0 or not log_x) and (y > 0 or not log_y) else None for x, y in sorted(values.items())]
            first = next(slot for slot, x in enumerate(expected) if x is not None)
            same(drawn_lines(name), expected[first:])
            same(sum(map(int, re.findall(r"^(\d+) \w+ (?:is|are) not drawn", warnings_of(printed, name), re.M))), expected.count(None))


def test_an_option_without_effect_gets_a_warning():
    write("paper.csv", "x,y\n10000,1\n100,2\n")
    printed = sweep({"word": "x = 'x', y = 'mean of y', log_x = true", "cdf": "kind = 'cdf', x = 'y', y = 'p99 of y'", "median": "x = 'x', y = 'y'",
                     "paper": "kind = 'bar', x = 'x', y = 'max of y', curves = { { file = 'paper.csv' } }", "sound": "x = 'x', y = 'mean of y'",
                     "range": "x = 'x', y = 'mean of y', y_range = { 0, 100 }"}, grid="x = { 10, 100, 'unlimited' }")
    for name, text in [("word", "log_x and x_range are ignored"), ("cdf", "y is ignored"), ("median", "3 points are without an error bar"),
                       ("paper", "1 published point is not drawn"), ("range", "outside x_range or y_range")]:
        has(warnings_of(printed, name), text)
    same(warnings_of(printed, "sound"), "")
    has(script("word"), "set xtics ('10' 0, '100' 1, 'unlimited' 2)")


def test_a_tail_has_its_own_samples_and_bars_a_round_baseline():
    sweep({"tail": "kind = 'cdf', x = 'rank', title = 'etcd under load'", "bars": "kind = 'bar', x = 'x', y = 'max of rank', log_y = true"},
          grid="x = { 1 }", more=["--seeds", 1], body="for i = 1, 10000 do record('rank', i) end")
    rows, = blocks("tail")
    same([rank for rank, _ in rows[-100:]], list(range(9901, 10001)))
    assert all(abs(share - rank / 10000) < 1e-9 for rank, share in rows[1:]) and len(rows) < 2000
    has(script("tail"), "'etcd under load'")
    same(y_ranges("bars")[0][0], 1000)


def test_by_draws_curves_of_one_statistic_against_another():
    sweep({"a": "x = 'mean of speed', y = 'y', by = 'k'"}, grid="k = { 1, 2 }, x = { 1, 3, 2 }", body="record('speed', 9 - (p.x - 2) ^ 2)")
    same(blocks("a"), [[(8, FACTOR * k), (9, 2 * FACTOR * k), (8, 3 * FACTOR * k)] for k in (1, 2)])
    same(re.findall(r" title '(\w+)'", script("a")), ["k", "1", "2"])


def test_only_a_change_that_no_run_can_see_reuses_the_runs():
    write("paper.csv", "x,y\n1,2\n")
    common = "x = 'x', y = 'y'"
    sweep({"a": common})
    has(sweep({"a": f"{common},\n y_label = 'new label', curves = {{ {{ file = 'paper.csv' }} }}", "b": "kind = 'cdf', x = 'y'"}), "reused 12 runs")
    has(script("a"), "'new label'")
    shutil.copy("out/results.db", "other.db")
    faultline(0, "report", "out/results.db", "other.db", "-o", "page.html", PATH=f"{os.getcwd()}/bin:{os.environ['PATH']}")
    same(read("page.html").count('class="plot"'), 2)
    with closing(sqlite3.connect("out/results.db")) as db:
        same(db.execute("SELECT text FROM script WHERE file = 'e.lua'").fetchall(), [(read("e.lua").encode(),)])
    assert not os.path.exists("out/earlier")

    has(sweep({"a": "kind = 'time', y = 'y'"}, body="sleep(1) record('y', 1)"), "reused 0 runs")
    for before, after in [({"figures": {"a": f"{common}, title = tostring({n})"}} for n in (1, 2)),
                          ({"figures": {"a": common}, "body": f"local t = {{ 1, figure = {{ {n} }} }} record('y', t.figure[1])"} for n in (1, 2))]:
        sweep(**before)
        has(sweep(**after), "reused 0 runs")


def test_an_output_is_not_named_after_another_format():
    sweep({"a": "x = 'x', y = 'y'"}, grid="x = { 1 }")
    for ending in "pdf", "svg", "PNG", "csv", "md", "tex":
        has(faultline(2, "report", "out/results.db", "-o", f"x.{ending}"), "expected a name that ends in .html, .json or .xml")
        assert not os.path.exists(f"x.{ending}")
    faultline(0, "report", "out/results.db", "-o", "x.JSON")
    json.loads(read("x.JSON"))
    has(faultline(2, "sweep", "e.lua", "-o", "figure.png"), "expected the name of a folder")


def test_an_empty_figure_says_why():
    for options, reason in [("kind = 'time', y = 'rare', where = { x = 2 }", 'no run that recorded "rare" at its points'),
                            ("kind = 'time', y = 'zero', log_y = true", "for a logarithmic axis"),
                            ("x = 'x', y = 'zero', log_y = true", "no value above 0")]:
        os.makedirs(reason)
        os.chdir(reason)
        has(sweep({"a": options}, status=2 if "rare" in reason else 3, grid="x = { 1, 2 }", body="if p.x == 1 then record('rare', 1) end"), reason)


def test_each_outcome_of_gnuplot():
    def draw(gnuplot, status):
        return sweep({"a": "x = 'x', y = 'y'"}, status, "x = { 1 }", gnuplot=f"rm -f e_a.svg e_a.pdf; {gnuplot}")

    for before, after in ("", ") 12"), ("7" * 9000, ""):
        draw(f"{SVG}; {PDF % (before + '/CreationDate (D:2027Z' + after)}", 0)
        same(read("out/e_a.pdf"), before + "/CreationDate (D:0000Z" + after)

    has(draw(f"{SVG}; {PDF % ''}; kill $$", 3), "gnuplot failed")
    has(draw(SVG, 3), "cannot update the figure")
    has(draw(PDF % "", 3), "cannot update the figure")


def test_a_page_draws_its_figures_with_an_empty_tmpdir():
    sweep({"a": "x = 'x', y = 'y'"}, grid="x = { 1 }", more=["--html", "e.html"], gnuplot=f"{SVG}; {PDF % ''}; pwd >>'{os.getcwd()}/folders'", TMPDIR="")
    has(read("folders"), "/tmp/faultline-")


def test_a_table_quotes_formulas_but_no_numbers():
    sweep({"a": "kind = 'cdf', x = 'y'"}, grid="k = { '-1', '-a' }")
    has(read("out/e.csv"), "'-a")
    lacks(read("out/e.csv"), "'-1")

    os.symlink("gone", "link")
    write("file", "")
    for folder in "link", "file", "a/" * 1500:
        has(faultline(2, "sweep", "e.lua", "-o", folder), "cannot create the folder")


def test_systems_are_named_by_as_much_of_their_paths_as_tells_them_apart():
    sweep({"a": "x = 'x', y = 'y'"}, grid="x = { 1 }")
    paths = ["one/same.db", "two/same.db", "three/unique.db", "four/.db"]
    for path in paths:
        os.mkdir(os.path.dirname(path))
        shutil.copy("out/results.db", path)
    faultline(0, "report", *paths, "-o", "all.html", PATH=f"{os.getcwd()}/bin")
    for name in "one/same.db", "two/same.db", "unique", "four/.db":
        has(read("all.html"), f">{name}<")


def test_only_complete_stored_figures_are_drawn():
    sweep({"a": "x = 'x', y = 'y'"}, grid="x = { 1 }", gnuplot=f"{SVG}; {PDF % ''}; echo >>'{os.getcwd()}/calls'")
    figures = [{"kind": "bar", "x": "x", "y": "y"}, {"kind": "time"}, {"kind": "line", "x": "x"}, {"kind": "pie", "x": "x", "y": "y"}]
    execute("out/results.db", f"UPDATE word SET word = '{json.dumps(figures)}' WHERE kind = 'figures'")
    shutil.copy("out/results.db", "other.db")
    write("calls", "")
    faultline(0, "report", "out/results.db", "other.db", "-o", "all.html", PATH=f"{os.getcwd()}/bin")
    same(read("calls"), "\n")


def test_only_a_misspelt_metric_gets_a_suggestion():
    printed = sweep({"a": "x = 'x', y = 'zerro'", "b": "x = 'x', y = 'delay1'"}, 2, "x = { 1 }", body="record('delay1', 1) record('delay2', 1)")
    same(re.findall(r'figure: found "(\w+)", did you mean "(\w+)"', printed), [("zerro", "zero")])


def test_experiments_of_different_files_have_their_own_tables():
    for name, line_number in ("a", 1), ("b", 1), ("c", 2):
        write(f"{name}.lua", "\n" * line_number + f"experiment '{name}' {{ seeds = 1, grid = {{ x = {{ 1, 2 }} }}, run = function(_, p) record('y', p.x) end }}")
    faultline(0, "sweep", ".", "--jobs", 1, "--html", "all.html")
    same(read("all.html").split('<h2 id="experiments">')[1].split("<h2")[0].count("<section"), 3)


main(globals())
