# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
"""event_exports.py PROGRAM: the exports of one run show what its scenario did."""
import csv
import json
import re
import shlex
import xml.etree.ElementTree as xml

from harness import SEED, faultline, has, lacks, main, read, same, write

ODD_TEXT = 'a\tb\nc\x7f"\\#;<%> end bend é'
ODD_LUA = '"' + "".join(f"\\{byte:03}" for byte in ODD_TEXT.encode()) + '"'


def replay(body, *arguments, status=0, name="case", options="", seed=SEED):
    write("case.lua", f"scenario '{name}' {{ {options} run = function(c) c:await_converged() {body} end }}")
    return faultline(status, "replay", "case.lua", "--seed", seed, *arguments)


def test_a_history_warns_of_each_write_that_it_cannot_show():
    for call, line, is_hidden in [
        ("cli:delete('k', { prev_kv = true })", ':f :delete, :value ["k" nil]', False),
        ("cli:delete('k', 'l')", ':f :delete-range, :value ["k" nil]', True),
        ("cli:txn { success = { { 'put', 'a', '1' }, { 'put', 'b', '2' } } }", ":f :txn, :value nil", True),
        ("cli:lease(7):revoke()", ":f :Revoke, :value nil", True),
    ]:
        printed = replay(f"local cli = c:client() cli:put('k', 'v') {call}", "--export", "run.edn")
        same(read("run.edn").count(line), 2, call)
        has(printed, "register checkers cannot check", is_hidden)


def test_a_swap_without_a_quorum_stays_unknown():
    replay("""local leader = c:leader() local cli = c:client { endpoints = leader, timeout = 1*s }
        cli:put('k', 'v') c:isolate(leader)
        cli:txn { compare = { { 'k', 'value', '=', 'v' } }, success = { { 'put', 'k', 'w' } } } sleep(10*s) c:heal()""",
           "--export", "run.edn")
    same(re.findall(r":type :(\w+), :process \d+, :f :cas", read("run.edn")), ["invoke", "info"])
    lacks(read("run.edn"), "mismatch")


def test_text_survives_each_format():
    replay(f"c:client():put('k', {ODD_LUA}) note('#;<%> end bend') expect(false)", "--export", "run.edn", "--export", "run.mmd",
           "--perfetto", "run.json", status=1, name="a\\tb\\nc")
    has(read("run.edn"), json.dumps(ODD_TEXT, ensure_ascii=False).replace("\x7f", "\\u007f"))
    has(read("run.mmd"), "#35;#59;#60;#37;#62; #101;nd bend")
    has(json.dumps(json.loads(read("run.json"))), "a\\tb\\nc")


def test_a_diagram_has_an_arrow_for_each_change_of_a_link():
    replay("""c:cut(c[1], c[2]) sleep(1*us) c:cut(c[3], { c[1], c[2] }) c:heal() c:hold(c[2], c[3]) c:release(c[2], c[3])
        c:link(c[2], c[1], { loss = 0.5 }) c:network { loss = 0.1 } sleep(1*us) c:network { loss = 0.2 } expect(false)""",
           "--export", "run.mmd", status=1)
    same(re.findall(r"\w+--[x>].*", read("run.mmd")),
         ["m1--xm2: cut", "m3--xm1: cut, and 1 more", "m1-->>m2: heal, and 2 more", "m2-->>m3: hold",
          "m2-->>m3: release", "m2-->>m1: link, and 1 more"])


def test_vector_clocks_follow_messages_through_faults():
    replay("""local load = c:load { rate = 40, mix = { put = 1 } }
        for _, fault in ipairs { 'pause', 'power_off', 'stop' } do
          local m = c:await_leader()
          m:disk { stall = 200*ms } sleep(150*ms)
          local injected = c:inject(fault, { on = m }) sleep(200*ms) c:isolate(m) sleep(100*ms) injected:undo() sleep(100*ms) c:heal()
        end
        load:stop()""", "--export", "run.shiviz",
           options="network = { duplicate = 0.2, reorder = 0.3, loss = 0.05, latency = { 1*ms, 20*ms } },")

    clocks, events, merges = {}, {}, 0
    for host, text, what in re.findall(r"^(\w+) ({.*})\n\S+ (.*)", read("run.shiviz"), re.M):
        before, clock = clocks.get(host, {}), json.loads(text)
        same(clock[host], before.get(host, 0) + 1)
        clocks[host], events[host, clock[host]] = clock, (clock, what)

        received = re.match(r"receives (Msg\w+) from (m\d)", what)
        if received and clock.get(received[2]) != before.get(received[2]):
            sent_clock, sent = events[received[2], clock[received[2]]]
            has(sent, f"sends {received[1]} to {host}")
            same(clock, {**{name: max(before.get(name, 0), sent_clock.get(name, 0)) for name in clock}, host: clock[host]})
            merges += 1
    assert merges > 20


def test_a_plot_has_its_verdict_and_whole_replay_line():
    name = " ".join(["é" * 9] * 12)
    for body, arguments, status, verdict in [("", [], 0, "held"), ("sleep(100)", ["--until", "9s"], 0, "stopped early"),
                                             ("expect(false, ('é'):rep(200))", [], 1, "é…"), ("error('mistake')", [], 2, "script error: ")]:
        replay(body, "--export", "run.svg", *arguments, status=status, name=name)
        plot = xml.parse("run.svg")
        texts = ["".join(text.itertext()) for text in plot.iterfind(".//{*}text")]
        has(texts[1], verdict)
        lacks(plot.find(".//{*}style").text, "@media")
        lacks(plot.find(".//{*}style").text, "--")

        command = texts[next(i for i, text in enumerate(texts) if "faultline replay" in text):]
        assert 1 < len(command) < 5 and name in shlex.split(" ".join(command)), command


def test_a_page_quotes_only_the_lines_around_a_failure():
    replay("\n-- far above" + "\n" * 300 + "-- just above\nexpect(false)\n-- just below" + "\n" * 300 + "-- far below\n",
           "--html", "run.html", status=1)
    same(re.findall(r"-- (\w+ (?:above|below))", read("run.html")), ["just above", "just below"])


def test_a_page_marks_the_statement_of_a_stale_read_and_no_line_of_a_module():
    write("reader.lua", "return function(cli) local value = cli:get('k') return value end")
    for call in "cli:get('k')", "require('reader')(cli)":
        replay(f"""local old = c:leader() local cli = c:client {{ endpoints = old }} old:stall {{ timer = 20*s }} c:isolate(old)
            c:client {{ endpoints = c:await_leader {{ other_than = old }} }}:put('k', 'v')
            {call}""", "--checks", "client", "--html", "run.html", status=1, options="cluster = { read = 'lease' },", seed=1)
        same(re.findall(r'"failing": ?(\d+)', read("run.html")), ["3"], call)


def test_an_issue_quotes_only_a_short_scenario():
    for padding in 0, 100000:
        issue = replay("expect(false)" + " " * padding, "--md", status=1)
        has(issue, "```lua", padding == 0)
        has(issue, "faultline shrink", padding > 0)


def test_an_intended_violation_keeps_its_checker():
    replay("expect(false)", "--export", "run.svg", options="shows = { 'expect' },")
    has(read("run.svg"), ">expect: ")


def test_diagrams_leave_out_what_a_disk_loses():
    replay("""c:leader():disk { stall = 1*s } c:client { endpoints = c:leader() }:async('put', 'k', ('v'):rep(9000)) sleep(50*ms)
        c:leader():power_off { tear = 'head' } expect(false)""", "--export", "run.csv", "--export", "run.mmd", "--export", "run.shiviz",
           status=1, seed=1)
    lost = [row["what"] for row in csv.DictReader(read("run.csv").splitlines()) if row["kind"] == "disk lost"]
    lacks(read("run.mmd") + read("run.shiviz"), lost[0])


def test_leases_share_a_row_unless_they_overlap():
    replay("local cli = c:client() cli:grant(60) for _ = 1, 40 do cli:grant(5):revoke() sleep(0.5) end", "--export", "run.svg")
    same(len(json.loads(xml.parse("run.svg").find("{*}metadata").text)["leases"]), 41)
    lacks(read("run.svg"), " of 41<")


main(globals())
