# SPDX-License-Identifier: Apache-2.0
"""worker.py naive|fenced: issues consecutive numbers from a counter in etcd, under a lock.

It uses etcd's JSON gateway, so it needs only the standard library. ETCD lists the members' URLs.
"""
import base64
import http.client
import json
import os
import sys
import time
from typing import Any

LEASE_SECONDS = 2
hosts = [url.removeprefix("http://") for url in os.environ["ETCD"].split(",")]


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


LOCK, COUNTER = encode("numbers/lock"), encode("numbers/counter")


def call(path: str, **request: Any) -> dict[str, Any]:
    connection = http.client.HTTPConnection(hosts[0], timeout=1)
    try:
        connection.request("POST", "/v3/" + path, json.dumps(request))
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(response.read().decode())
        return json.load(response)
    finally:
        connection.close()


def put_if_lock_created_at(revision: str, **put: str) -> dict[str, Any]:
    condition = {"key": LOCK, "target": "CREATE", "create_revision": revision}
    return call("kv/txn", compare=[condition], success=[{"request_put": put}])


def issue(is_fenced: bool) -> None:
    if call("kv/range", key=LOCK).get("kvs"):
        return
    lease = call("lease/grant", TTL=LEASE_SECONDS)["ID"]
    lock = put_if_lock_created_at("0", key=LOCK, lease=lease)  # 0: the key does not exist.
    if lock.get("succeeded"):
        token = lock["header"]["revision"]
        records = call("kv/range", key=COUNTER).get("kvs")
        number = int(base64.b64decode(records[0]["value"])) + 1 if records else 1
        print("entered with token", token)
        time.sleep(0.5)  # The work that needs the lock.
        if not is_fenced:
            call("kv/put", key=COUNTER, value=encode(str(number)))
            print("issued", number)
        elif put_if_lock_created_at(token, key=COUNTER, value=encode(str(number))).get("succeeded"):
            print("issued", number)
        else:
            print("fenced off with token", token)
    call("lease/revoke", ID=lease)


while True:
    try:
        issue(sys.argv[1] == "fenced")
    except (OSError, http.client.HTTPException) as error:
        print("error:", error)
        hosts.append(hosts.pop(0))
    time.sleep(0.4)
