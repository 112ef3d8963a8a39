#!/usr/bin/python3 -S
"""web.py [OPTION...]: a store in memory, with HTTP on port 8080. Some keys misbehave.

  local   listen only on 127.0.0.1
  dies    exit at the third write
  vague   answer an absent key with an empty 500
"""
import json, socket, sys
from urllib.parse import parse_qsl, unquote

store, count, failures = {}, 0, {"flaky"}
unapplied = []  # Until the next write, reads miss the key "stale", or those that the key "hide" lists.

def apply(method, path, fields):
    global count, unapplied
    if not path.startswith("/kv"): return 404, "no such route"
    key = fields.get("key") or unquote(path[4:])
    if method == "GET":
        if key in failures: return failures.remove(key) or (500, "")
        if key not in store or key in unapplied: return (500, "") if "vague" in sys.argv else (404, {"error": "no key " + key})
        return 200, {"key": key, "value": "garbage" if key == "damaged" else store[key], "n": count}
    if key == "late": return 409, "timed out waiting for commit"
    count += 1
    unapplied = {"stale": [key], "hide": fields["value"].split()}.get(key, [])
    if "dies" in sys.argv and count == 3: sys.exit("the third write")
    if key not in ("dropped", "lost"): store[key] = fields["value"]
    return 200, {"ok": int(key not in ("dropped", "applied")), "n": count}

listener = socket.create_server(("127.0.0.1" if "local" in sys.argv else "", 8080))
while True:
    with listener.accept()[0] as client, client.makefile("rb") as stream:
        method, target, _ = stream.readline().decode().split()
        headers = dict(line.decode().strip().split(": ") for line in iter(stream.readline, b"\r\n"))
        body = stream.read(int(headers["Content-Length"])).decode()
        path, _, query = target.partition("?")
        is_json = headers.get("Content-Type") == "application/json"
        status, reply = apply(method, path, json.loads(body) if is_json else dict(parse_qsl(body or query, True)))
        client.sendall(f"HTTP/1.0 {status} \r\n\r\n{reply and json.dumps(reply)}".encode())
