# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
"""raft_trace.py PROGRAM: each line of an exported Raft trace is a step that Raft allows in the state that the line reports.

tla.sh asks etcd's specification itself, but needs TLC. The same run's CSV says which steps must be there."""
import csv
import json
from collections import Counter, defaultdict

from harness import HERE, ROUNDS, SEED, faultline, has, main, read, same, write


def identity(message):
    """The hints in a rejection only speed up the leader's search, so Raft does not tell such responses apart."""
    return str({**message, "logTerm": 0, "rejectHint": 0} if message["reject"] else message)


class Raft:
    def __init__(self):
        self.in_flight = Counter()
        self.previous = {}  # Each node's latest line.
        self.durable = {}
        self.votes = defaultdict(set)  # By candidate and term.
        self.asked = set()
        self.match = defaultdict(Counter)  # By leader and term.

    def send(self, line, message):
        node, term, commit = line["nid"], line["state"]["term"], line["state"]["commit"]
        match = self.match[node, term][message["to"]]
        last = message["index"] + message["entries"]
        same(message["from"], node)
        self.in_flight[identity(message)] += 1

        if line["name"].endswith("Request"):
            same((term, line["role"]), (message["term"], "StateCandidate" if message["type"] == "MsgVote" else "StateLeader"))
        if message["type"] == "MsgHeartbeat":
            same(message["commit"], min(commit, match))
        elif message["type"] == "MsgApp":
            same(message["commit"], min(commit, last))
            assert match <= message["index"] and last <= line["log"]
        elif message["type"] == "MsgVoteResp" and message["to"] != node:
            assert (node, message["to"], message["term"]) in self.asked
        elif message["type"] == "MsgAppResp":
            assert message["index"] > 0 or message["reject"]

    def receive(self, line, message):
        node, sender, term = line["nid"], message["from"], message["term"]
        same(message["to"], node)
        assert self.in_flight[identity(message)] > 0
        self.in_flight[identity(message)] -= 1

        if message["type"] == "MsgVote":
            self.asked.add((node, sender, term))
        elif message["type"] == "MsgVoteResp" and not message["reject"]:
            self.votes[node, term].add(sender)
        elif message["type"] == "MsgAppResp" and not message["reject"]:
            self.match[node, term][sender] = max(self.match[node, term][sender], message["index"])

    def check_transition(self, before, line):
        name, old, new = line["name"], before["state"], line["state"]
        if name == "InitState":
            durable = self.durable[line["nid"]]
            same((new, line["log"], line["role"]), (durable["state"], durable["log"], "StateFollower"))
            return

        same(line["role"], name.replace("Become", "State") if name.startswith("Become") else before["role"])
        received = before["msg"]["term"] if before["name"].startswith("Receive") else 0
        same(new["term"], max(old["term"], received) + (name == "BecomeCandidate"))
        assert new["commit"] >= old["commit"]
        assert new["term"] > old["term"] or old["vote"] in ("0", new["vote"])
        assert name == "ApplyConfChange" or line["conf"] == before["conf"]

        if before["name"] == "ReceiveAppendEntriesRequest":
            same(line["role"], "StateFollower")
        if name == "BecomeFollower":
            assert new["term"] > old["term"] or before["role"] != "StateFollower"
        if name == "BecomeLeader":
            same(before["role"], "StateCandidate")
        if line["role"] == "StateLeader":
            same(line["log"], before["log"] + (name in ("Replicate", "ChangeConf")))

    def step(self, line):
        name, node, state, voters = line["name"], line["nid"], line["state"], set(line["conf"][0])
        if node in self.previous:
            self.check_transition(self.previous[node], line)
        self.previous[node] = line

        if name.startswith("Send"):
            self.send(line, line["msg"])
        elif name.startswith("Receive"):
            self.receive(line, line["msg"])
        elif name in ("Ready", "InitState"):
            self.durable[node] = line
        elif name == "BecomeLeader":
            assert 2 * len(self.votes[node, state["term"]] & voters) > len(voters)
        elif name == "Commit":
            assert 2 * sum(self.match[node, state["term"]][voter] >= state["commit"] for voter in voters) > len(voters)


def validate(scenario, seed, *options):
    """Returns the trace's steps, and why it ends early."""
    faultline(0, "replay", HERE / "raft_trace.lua", "--scenario", scenario, "--seed", seed, "--export", "run.ndjson", *options)
    lines = [json.loads(line) for line in read("run.ndjson").splitlines()]
    warning = lines.pop()["msg"] if lines[-1]["level"] == "warn" else ""

    raft = Raft()
    for number, line in enumerate(lines, 1):
        try:
            raft.step(line["event"])
        except AssertionError as error:
            raise AssertionError(f"{scenario}, seed {seed}, line {number}: {line['event']}") from error
    return [line["event"] for line in lines], warning


def test_elections_are_exported_completely():
    for seed in range(SEED, SEED + ROUNDS):
        for scenario in "elections", "elections with PreVote", "rivals":
            steps, warning = validate(scenario, seed, "--export", "run.csv")
            same(warning, "", scenario)
            events = csv.DictReader(read("run.csv").splitlines())
            same([f"m{step['nid']} leads term {step['state']['term']}" for step in steps if step["name"] == "BecomeLeader"],
                 [f"{event['machine']} {event['what']}" for event in events if event["what"].startswith("leads term")])


def test_only_a_restart_ends_a_trace_with_crashes():
    for seed in range(SEED, SEED + 2 * ROUNDS):
        for scenario in "crash", "power_off":
            steps, warning = validate(scenario, seed)
            starts = sum(step["name"] == "InitState" for step in steps)
            assert starts == 3 + 6 or "restart" in warning, (scenario, seed, starts, warning)


def test_each_membership_change_is_proposed_and_applied_once():
    steps, warning = validate("changes", 1)
    same(warning, "")
    proposals = [step for step in steps if step["name"] == "ChangeConf"]
    changes = [step["prop"]["cc"]["changes"][0] for step in proposals]
    same([change["action"] for change in changes], ["AddLearner", "AddNewServer", "RemoveServer", "AddNewServer"])
    assert int(changes[3]["nid"]) > 4, "a new member on an old machine is a new node"

    for node in {"1", "2", "3"} - {changes[2]["nid"]}:
        sizes = [len(step["conf"][0]) for step in steps if (step["name"], step["nid"]) == ("ApplyConfChange", node)]
        same(sizes, [3, 3, 4, 3, 4], node)


def test_an_overwritten_change_is_not_applied():
    steps, warning = validate("overwritten change", 1)
    same(warning, "")
    same(len([step for step in steps if step["name"] == "Commit"][-1]["conf"][0]), 2)


def test_a_trace_ends_where_the_specification_does():
    for scenario in "joint consensus", "starts with learners", "installation of a snapshot", "lost state", "lost state: entries":
        has(validate(scenario, 1)[1], scenario.split(":")[0])


def test_a_trace_without_steps_is_replaced_but_a_log_of_etcd_is_not():
    for _ in range(2):
        same(validate("starts with learners", 1)[0], [])
    write("log.ndjson", '{"level":"warn","ts":1700000000.5,"msg":"slow fdatasync"}\n')
    has(faultline(2, "replay", HERE / "raft_trace.lua", "--scenario", "rivals", "--seed", 1, "--export", "log.ndjson"), "another kind")


main(globals())
