# SPDX-License-Identifier: Apache-2.0
"""A core for a cluster of one that speaks wrongly on purpose: the option says in which way."""
import json
import sys
import time

MISTAKES = {
    "no JSON": "{'effects': []}",
    "no object": "[]",
    "half a line": '{"effects": [',
    "two lines": "{}\n{}",
    "unknown field of a line": '{"efects": []}',
    "unknown effect": '{"effects": [{"do": "sned", "to": 2, "message": 1}]}',
    "unknown field of an effect": '{"effects": [{"do": "set_vote", "term": 1, "voet": 1}]}',
    "missing field": '{"effects": [{"do": "send", "message": 1}]}',
    "missing do": '{"effects": [{"to": 2}]}',
    "negative number": '{"effects": [{"do": "after", "delay_ns": -5, "done": 1}]}',
    "unknown status": '{"effects": [{"do": "answer", "request": 1, "status": "fine"}]}',
    "unknown role": '{"state": {"role": "king"}}',
    "bytes that are none": '{"effects": [{"do": "apply", "entry": {"index": 1, "term": 1, "bytes": "?"}}]}',
    "entry without term": '{"effects": [{"do": "append", "entries": [{"index": 1, "kind": 1}]}]}',
    "configuration not offered": '{"configuration": {"voters": [1]}}',
    "invalid voters": '{"configuration": {"voters": ["m1"]}}',
    "no line": None,
    "message to nobody": '{"effects": [{"do": "send", "to": 9, "message": 1}]}',
}


class Node:
    def __init__(self, start):
        self.id, self.term, self.vote = start["id"], start["term"], start["vote"]
        self.leads, self.last = False, len(start["entries"])
        self.mistake = start["options"]
        self.effects = [{"do": "apply", "entry": entry} for entry in start["entries"]]
        self.effects.append({"do": "after", "delay_ns": 1000000, "done": "lead"})

    def done(self, _):
        self.leads, self.term, self.vote = True, self.term + 1, self.id
        self.effects.append({"do": "set_vote", "term": self.term, "vote": self.id})

    def propose(self, event):
        if not self.leads:
            self.effects.append({"do": "answer", "request": event["request"], "status": "refused"})
            return
        self.last += 1
        entry = {"index": self.last, "term": self.term, "bytes": event["command"]}
        self.effects += [{"do": "append", "entries": [entry]}, {"do": "apply", "entry": entry},
                         {"do": "answer", "request": event["request"], "status": "ok"}]

    def answer(self):
        effects, self.effects = self.effects, []
        state = {"role": "leader" if self.leads else "follower", "term": self.term, "vote": self.vote,
                 "leader": self.id if self.leads else 0, "last": self.last, "commit": self.last}
        return json.dumps({"effects": effects, "state": state})


def main():
    node = None
    for line in sys.stdin:
        event = json.loads(line)
        if event["event"] == "start":
            node = Node(event)
        else:
            getattr(node, event["event"])(event)
        is_wrong = event["event"] == "propose" and node.mistake and node.leads
        if is_wrong and MISTAKES[node.mistake] is None:
            time.sleep(60)
        print(MISTAKES[node.mistake] if is_wrong else node.answer(), flush=True)


main()
