#!/usr/bin/env python
"""node.py [OPTION]: a node of lin-kv. n0 has the store, and the others forward requests with the client's src.

  chatty   print a line that is no message        service  ask the service lin-kv
  other    support no request                     stale    the others answer repeated reads from a cache
  pings    n0 numbers 20 messages to n1           unsure   apply a write, and answer every fourth with error 13
  no-swap  support no cas                         creates  a cas of an absent key succeeds
"""
import json, sys

store, count = {}, 0

def send(src, dest, **body): print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)

def apply(kind, key, body):
    global count
    assert type(key) is int
    if kind == "cas" and "no-swap" in sys.argv: return {"type": "error", "code": 10}
    if kind == "cas" and "creates" in sys.argv: store.setdefault(key, body["from"])
    if kind != "write" and key not in store: return {"type": "error", "code": 20}
    if kind == "read": return {"type": "read_ok", "value": store[key]}
    if kind == "cas" and store[key] != body["from"]: return {"type": "error", "code": 22}
    store[key], count = body.get("to", body.get("value")), count + 1
    send(me, "n1", type="replicate", key=key, value=store[key])
    return {"type": "error", "code": 13} if "unsure" in sys.argv and count % 4 == 0 else {"type": kind + "_ok"}

for line in sys.stdin:
    message = json.loads(line)
    src, body = message["src"], message["body"]
    kind = body["type"]
    if kind == "init":
        me = body["node_id"]
        send(me, src, type="init_ok", in_reply_to=body["msg_id"])
        if "chatty" in sys.argv: print("hello from", me, flush=True)
        for number in range(20 if "pings" in sys.argv and me == "n0" else 0): send(me, "n1", type="ping", number=number)
    elif kind == "ping": print("ping", body["number"], file=sys.stderr)
    elif kind == "replicate": store.setdefault(body["key"], body["value"])
    elif "service" in sys.argv: send(me, "lin-kv", **body)
    elif "other" in sys.argv: send(me, src, type="error", code=10, in_reply_to=body["msg_id"])
    elif me == "n0" or "stale" in sys.argv and kind == "read" and body["key"] in store:
        send(me, src, in_reply_to=body["msg_id"], **apply(kind, body["key"], body))
    else: send(src, "n0", **body)
