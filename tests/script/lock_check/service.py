"""service.py ROLE [FLAW] [TTL]: a client of etcd's JSON gateway. The roles are lock, register, watch and work.

first      uses only the first member             forgetful  does not read the key again after it has lost its watch
patient    has no timeouts                        resuming   resumes its watch from a revision that may be compacted
weary      gives up after ten errors in a row     reading    reads the key after an error, but never watches again
hasty      gives up if its first request fails    deaf       ignores that its lease has ended
eternal    registers without a lease              changes    is sound, but does not show the value that it starts with
timid      gives up after ten unanswered requests brittle    gives up after ten requests that were reset
trusting   has no timeout until a reply begins    gapped     reads the key, and then watches it from the present
regapped   does so only after it has lost a watch  skipping   applies only the first event of each reply
orphaned   stops watching after a deletion        resigned   prints its line without the store after an error
rotating   takes the members in turn              stale      polls the members in turn for their own copies
limping    keeps its backoff after an error

These are sound: polling does that with linearizable reads, caching prints its line even after an error, pausing sleeps at
random, and bursting works in bursts. spinning is weary, and has a second process that polls the clock.
"""
import binascii, json, os, random, socket, sys
from time import monotonic, sleep

ROLE, FLAW, TTL = sys.argv[1], (sys.argv[2:] or [""])[0], int((sys.argv[3:] or [5])[0])
KEY = binascii.b2a_base64(b"/services/api/1" if ROLE == "register" else b"/config", newline=False).decode()
hosts = [url[7:].split(":")[0] for url in os.environ["HOSTS"].split(",")][:1 if FLAW == "first" else None]
errors, replies, lease, revision, failed_requests, has_failed = 0, 0, None, 0, 0, False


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
        if "value" not in record:
            print("the config is gone", flush=True)
            if FLAW == "orphaned":
                sleep(1e6)
        elif int(record["mod_revision"]) > revision and (revision or FLAW != "changes"):
            print("config is", binascii.a2b_base64(record["value"]).decode(), flush=True)
        revision = max(revision, int(record["mod_revision"]))


def poll():
    hosts.append(hosts.pop(0))
    for record in ask("kv/range", key=KEY, serializable=FLAW == "stale").get("kvs", []):
        print("config is", binascii.a2b_base64(record["value"]).decode(), flush=True)


def resume():
    global revision
    if not revision:
        reply = ask("kv/range", key=KEY)
        show(reply.get("kvs", []))
        revision = int(reply["header"]["revision"])
    for reply in send("watch", {"create_request": {"key": KEY, "start_revision": revision + 1}}, 10):
        if reply.get("canceled"):
            revision = 0
            return
        records = [event["kv"] for event in reply.get("events", [])]
        show(records[:1])
        revision = max([revision] + [int(record["mod_revision"]) for record in records])


def watch():
    if FLAW in ("stale", "polling"):
        return poll()
    if FLAW == "skipping":
        return resume()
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
        if reply.get("canceled"):
            print("error: the watch was canceled", flush=True)
        show(event["kv"] for event in reply.get("events", []))


def work():
    if FLAW in ("caching", "resigned") and errors > 0:
        print("done from memory", flush=True)
        if FLAW == "resigned":
            return
    for _ in range(random.randint(5, 15) if FLAW == "bursting" else 1):
        ask("kv/range", key=KEY)
        print("done", flush=True)
    if FLAW == "limping" and has_failed:
        sleep(1)
    if FLAW == "rotating":
        hosts.append(hosts.pop(0))
    if FLAW == "bursting" or (FLAW == "pausing" and random.random() < 0.1):
        sleep(random.uniform(0, 20))


if FLAW == "spinning" and os.fork() == 0:
    while True:
        due = monotonic() + 1
        sleep(0.99)
        while monotonic() < due:
            pass

while True:
    try:
        globals()[ROLE]()
    except (OSError, ValueError):
        hosts.append(hosts.pop(0))
        errors, has_failed = errors + 1, True
        if (FLAW in ("weary", "spinning") and errors == 10) or (FLAW == "hasty" and replies == 0):
            sleep(1e6)
    sleep(1)
