# SPDX-License-Identifier: Apache-2.0
"""client.py LEASE ADDRESS...: reads, watches and renews a lease with python-etcd3, and prints what it sees."""
import sys
import threading
import time
from typing import Any, Callable

import etcd3  # type: ignore

lease, *addresses = sys.argv[1:]
# The library takes one host. gRPC accepts a list in its place, and then fails over by itself.
client = etcd3.client("ipv4:" + ":2379,".join(addresses), 2379, timeout=5)


def repeat(name: str, seconds: float, request: Callable[[], Any]) -> None:
    while True:
        try:
            request()
            print(f"{name} succeeded\n", end="")  # One write, so that the threads' lines do not mix.
        except Exception as error:
            print(f"{name} failed: {type(error).__name__}\n", end="")
        time.sleep(seconds)


threading.Thread(target=repeat, args=("read", 1, lambda: client.get("service"))).start()
threading.Thread(target=repeat, args=("renewal", 10 / 3, lambda: list(client.refresh_lease(int(lease, 16))))).start()
try:
    events, _ = client.watch("tick")
    print("watching\n", end="")
    for event in events:
        print(f"{event.value.decode()}\n", end="")
except Exception as error:
    print(f"watch failed: {type(error).__name__}\n", end="")
