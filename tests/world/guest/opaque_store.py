# SPDX-License-Identifier: Apache-2.0
"""A one-member core whose storage is no Raft log: it writes records backwards, with gaps, and overwrites them."""
import json
import sys

for line in sys.stdin:
    event = json.loads(line)
    if event["event"] == "start":
        commands = [record["bytes"] for record in reversed(event["entries"]) if record["kind"] == 0]
        effects = [{"do": "apply", "entry": {"index": 10 * i, "term": 0, "bytes": command}}
                   for i, command in enumerate(commands)]
    else:
        key, command = 1000 - 2 * len(commands), event["command"]
        effects = [{"do": "append", "entries": [{"index": key, "term": 9, "kind": 1, "bytes": "reserved"}]},
                   {"do": "append", "entries": [{"index": key, "term": 0, "bytes": command}]},
                   {"do": "apply", "entry": {"index": 10 * len(commands), "term": 0, "bytes": command}},
                   {"do": "answer", "request": event["request"], "status": "ok"}]
        commands.append(command)
    print(json.dumps({"effects": effects, "offers": ["not_raft"]}), flush=True)
