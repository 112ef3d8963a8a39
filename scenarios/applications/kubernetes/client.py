# SPDX-License-Identifier: Apache-2.0
"""client.py work HOST: creates ConfigMaps, and watches them as an informer does.
client.py list HOST: prints their names."""
import http.client
import itertools
import json
import ssl
import sys
import threading
import time
from typing import Any, Callable

PATH = "/api/v1/namespaces/default/configmaps"
# The server's certificate is self-signed, and exists only inside the simulation.
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
names = (f"map-{number}" for number in itertools.count(1))
version = ""  # Up to which the watch has reported.


def say(line: str) -> None:
    print(line + "\n", end="")  # One write, so that the threads' lines do not mix.


def request(connection: http.client.HTTPSConnection, query: str = "", body: Any = None) -> http.client.HTTPResponse:
    headers = {"Authorization": "Bearer test", "Content-Type": "application/json"}
    connection.request("POST" if body else "GET", PATH + query, body and json.dumps(body), headers)
    response = connection.getresponse()
    if response.status not in (200, 201):
        raise OSError(f"status {response.status}: {response.read(200)!r}")
    return response


def create(connection: http.client.HTTPSConnection) -> None:
    while True:
        created = json.load(request(connection, body={"metadata": {"name": next(names)}}))["metadata"]
        say(f"created {created['name']} at {created['resourceVersion']}")
        time.sleep(0.25)


def watch(connection: http.client.HTTPSConnection) -> None:
    global version
    if not version:
        version = json.load(request(connection))["metadata"]["resourceVersion"]
        say(f"listed at {version}")
    for line in request(connection, f"?watch=true&resourceVersion={version}"):
        event = json.loads(line)
        if event["type"] == "ERROR":
            version = "" if event["object"]["code"] == 410 else version  # 410: too old, so list again.
            raise OSError(event["object"]["message"])
        version = event["object"]["metadata"]["resourceVersion"]
        say(f"watched {event['object']['metadata']['name']} at {version}")


def list_names(connection: http.client.HTTPSConnection) -> None:
    print("names", *(item["metadata"]["name"] for item in json.load(request(connection))["items"]))


def repeat(work: Callable[[http.client.HTTPSConnection], None]) -> None:
    while True:
        connection = http.client.HTTPSConnection(sys.argv[2], 6443, timeout=5, context=tls)
        try:
            work(connection)
        except (OSError, ValueError, http.client.HTTPException) as error:
            say(f"{work.__name__} failed: {error}")
        connection.close()
        time.sleep(0.5)


for task in (list_names,) if sys.argv[1] == "list" else (create, watch):
    threading.Thread(target=repeat, args=(task,)).start()
