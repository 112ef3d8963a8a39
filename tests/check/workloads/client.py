"""A client program that keeps its data to itself. Some keys make it misbehave."""
import json
import os
import sys
import time

values, lists, log, queue = {}, {}, [], []
for count, line in enumerate(sys.stdin, 1):
    request = json.loads(line)
    f, value, reply = request["f"], request["value"], {"id": request["id"], "type": "ok"}
    if f == "act":
        if value == "exit":
            sys.exit(3)
        if value == "hang":
            time.sleep(1000)
        if value == "chatter":
            print("hello")
        if value == "move" and request["member"] != "m2":
            reply.update(type="fail", redirect="m2")
        if value in ("fail", "info", "maybe"):
            reply.update(type=value, error="as asked")
        reply["value"] = {"pid": os.getpid(), "count": count, "member": request["member"], "big": "x" * 100000}
    elif f == "put":
        values[value[0]] = value[1]
    elif f == "get":
        reply["value"] = values.get(value[0])
    elif f == "cas":
        reply["value"] = values.get(value[0]) == value[1]
        values.update({value[0]: value[2]} if reply["value"] else {})
    elif f == "transact":
        for op in value:
            if op[0] == "r":
                op[2] = list(lists.get(op[1], []))
            else:
                lists.setdefault(op[1], []).append(op[2])
        reply["value"] = value
    elif f == "append":
        log.append([len(log), value[1]])
        reply["value"] = len(log) - 1
    elif f == "read_log":
        reply["value"] = log[value[1]:]
    elif f == "enqueue":
        queue.append(value[1])
    elif f == "dequeue":
        reply["value"] = queue.pop(0) if queue else None
    print(json.dumps(reply), flush=True)
