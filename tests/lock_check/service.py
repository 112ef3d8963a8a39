"""service.py ROLE [FLAW] [TTL]: a client of etcd's JSON gateway. The roles are lock, register, watch and work.

first      uses only the first member             forgetful  does not read the key again after it has lost its watch
patient    has no timeouts                        resuming   resumes its watch from a revision that may be compacted
weary      gives up after ten errors in a row     reading    reads the key after an error, but never watches again
hasty      gives up if its first request fails    deaf       ignores that its lease has ended
eternal    registers without a lease              changes    is sound, but does not show the value that it starts with
timid      gives up after ten unanswered requests brittle    gives up after ten requests that were reset
trusting   has no timeout until a reply begins    gapped     reads the key, and then watches it from the present
regapped   does so only after it has lost a watch
"""
import binascii, json, os, socket, sys
from time import sleep

ROLE, FLAW, TTL = sys.argv[1], (sys.argv[2:] or [""])[0], int((sys.argv[3:] or [5])[0])
KEY = binascii.b2a_base64(b"/services/api/1" if ROLE == "register" else b"/config", newline=False).decode()
hosts = [url[7:].split(":")[0] for url in os.environ["HOSTS"].split(",")][:1 if FLAW == "first" else None]
errors, replies, lease, revision, failed_requests = 0, 0, None, 0, 0


def read_lines(link):
    global failed_requests
    try:
        yield from link.makefile()
    except {"timid": socket.timeout, "brittle": ConnectionResetError}.get(FLAW, ()):
        failed_requests += 1
        if failed_requests == 10:
            sleep(1e6)


def send(path, body, timeout=1):
    global errors, replies
    text = json.dumps(body)
    link = socket.create_connection((hosts[0], 2379), 1)
    link.settimeout(None if FLAW in ("patient", "trusting") else timeout)
    link.sendall(f"POST /v3/{path} HTTP/1.0\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
    for line in read_lines(link):
        if FLAW == "trusting":
            link.settimeout(timeout)
        if line.startswith("{"):
            reply = json.loads(line)
            if "error" in reply:
                break
            errors, replies = 0, replies + 1
            yield reply.get("result", reply)
    raise OSError


def ask(path, **body):
    return next(send(path, body))


def lock():
    if "kvs" in ask("kv/range", key=KEY):
        return
    own = ask("lease/grant", TTL=TTL)["ID"]
    reply = ask("kv/txn", compare=[{"key": KEY, "target": "CREATE", "create_revision": 0}],
                success=[{"request_put": {"key": KEY, "lease": own}}])
    if reply.get("succeeded"):
        print("became leader", flush=True)
        while "TTL" in ask("lease/keepalive", ID=own):
            print("working", reply["header"]["revision"], flush=True)
            sleep(1)


def register():
    global lease
    if lease and ("TTL" in ask("lease/keepalive", ID=lease) or FLAW == "deaf"):
        return
    new = ask("lease/grant", TTL=TTL)["ID"]
    ask("kv/put", key=KEY, lease=0 if FLAW == "eternal" else new)
    lease = new


def show(records):
    global revision
    for record in records:
        if int(record["mod_revision"]) > revision and (revision or FLAW != "changes"):
            print("config is", binascii.a2b_base64(record["value"]).decode(), flush=True)
        revision = max(revision, int(record["mod_revision"]))


def watch():
    is_again = revision > 0
    request = {"key": KEY, "start_revision": revision + 1 if is_again and FLAW == "resuming" else 0}
    if FLAW == "gapped" or (is_again and FLAW == "regapped"):
        show(ask("kv/range", key=KEY).get("kvs", []))
        for reply in send("watch", {"create_request": request}, None):
            show(event["kv"] for event in reply.get("events", []))
    for reply in send("watch", {"create_request": request}, 10):
        if reply.get("created") and not (is_again and FLAW in ("forgetful", "resuming")):
            show(ask("kv/range", key=KEY).get("kvs", []))
        if is_again and FLAW == "reading":
            sleep(1e6)
        show(event["kv"] for event in reply.get("events", []))


def work():
    ask("kv/range", key=KEY)
    print("done", flush=True)


while True:
    try:
        globals()[ROLE]()
    except (OSError, ValueError):
        hosts.append(hosts.pop(0))
        errors += 1
        if (FLAW == "weary" and errors == 10) or (FLAW == "hasty" and replies == 0):
            sleep(1e6)
    sleep(1)
