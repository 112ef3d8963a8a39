"""Runs an experiment on three etcd processes on loopback, without the simulator."""
# SPDX-License-Identifier: Apache-2.0
import argparse
import http.client
import json
import resource
import signal
import socket
import subprocess
import tempfile
import time
from typing import Any

KEY = "a2V5"  # The JSON gateway takes base64.


def free_ports(count: int) -> list[int]:
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return ports


class Cluster:
    """Members 0 to 2 form the cluster; member 3 is spare."""

    def __init__(self, binary: str, folder: str) -> None:
        ports = free_ports(8)
        self.binary, self.folder, self.client_ports = binary, folder, ports[:4]
        self.peer_urls = [f"http://127.0.0.1:{port}" for port in ports[4:]]
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def start(self, member: int, *flags: str, peers: tuple[int, ...] = (0, 1, 2)) -> None:
        client, peer = f"http://127.0.0.1:{self.client_ports[member]}", self.peer_urls[member]
        self.processes[member] = subprocess.Popen(
            [self.binary, f"--name=m{member}", f"--data-dir={self.folder}/{member}", "--pre-vote",
             f"--listen-client-urls={client}", f"--advertise-client-urls={client}",
             f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}",
             "--initial-cluster=" + ",".join(f"m{i}={self.peer_urls[i]}" for i in peers), *flags],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env={"LC_ALL": "C"})

    def kill(self, *members: int) -> None:
        for member in members:
            self.processes[member].kill()
        for member in members:
            self.processes.pop(member).wait()

    def call(self, member: int, path: str, timeout: float = 1, **request: Any) -> Any:
        """Retries for up to 30 s."""
        deadline = time.monotonic() + 30
        while time.monotonic() < deadline:
            connection = http.client.HTTPConnection("127.0.0.1", self.client_ports[member], timeout=timeout)
            try:
                connection.request("POST", "/v3/" + path, json.dumps(request))
                reply = json.loads(connection.getresponse().readline())
                if "error" not in reply:
                    return reply.get("result", reply)
            except (OSError, http.client.HTTPException):
                pass
            finally:
                connection.close()
            time.sleep(0.02)
        raise TimeoutError(f"member {member} did not answer {path}")

    def leader_first(self) -> list[int]:
        def is_follower(member: int) -> bool:
            status = self.call(member, "maintenance/status")
            return bool(status["leader"] != status["header"]["member_id"])
        return sorted(self.processes, key=is_follower)


def leader_failure(cluster: Cluster) -> str:
    """The steps of "a failed leader is replaced" in ../claims/leader.lua, including the final recovery."""
    old, survivor, _ = cluster.leader_first()
    time.sleep(0.5)
    cluster.kill(old)
    failed = time.monotonic()
    cluster.call(survivor, "kv/put", timeout=0.2, key=KEY)
    gap = time.monotonic() - failed
    cluster.start(old)
    cluster.call(old, "kv/range", key=KEY)
    return f"writes resumed after {gap:.2f} s"


def queued_revocations(cluster: Cluster) -> str:
    """Killing the followers and then pausing the leader stands in for the partition."""
    old, *others = cluster.leader_first()
    leases = [cluster.call(old, "lease/grant", TTL=10)["ID"] for _ in range(34)]
    began = time.monotonic()
    for lease in leases:
        cluster.call(old, "lease/keepalive", ID=lease)
    time.sleep(began + 9.8 - time.monotonic())
    cluster.kill(*others)
    time.sleep(1.5)
    cluster.processes[old].send_signal(signal.SIGSTOP)
    for member in others:
        cluster.start(member)
    cluster.call(others[0], "kv/put", key=KEY)
    began = time.monotonic()
    renewed = {lease for lease in leases if "TTL" in cluster.call(others[0], "lease/keepalive", ID=lease)}
    cluster.processes[old].send_signal(signal.SIGCONT)
    time.sleep(6)
    alive = {lease["ID"] for lease in cluster.call(others[0], "lease/leases").get("leases", [])}
    return (f"{len(renewed - alive)} of {len(renewed)} leases are gone "
            f"{time.monotonic() - began:.1f} s after a renewal for 10 s")


def forced_cluster(cluster: Cluster) -> str:
    cluster.call(0, "kv/put", key=KEY)
    time.sleep(1)
    cluster.kill(0, 1, 2)
    cluster.start(0, "--force-new-cluster")
    cluster.call(0, "cluster/member/add", timeout=10, peerURLs=[cluster.peer_urls[3]])
    cluster.start(3, "--initial-cluster-state=existing", peers=(0, 3))
    count = sum("kvs" in cluster.call(member, "kv/range", key=KEY) for member in (0, 3))
    return f"{count} of 2 members have the acknowledged key"


def main() -> None:
    experiments = {run.__name__.replace("_", "-"): run for run in (leader_failure, queued_revocations, forced_cluster)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", help="path of the server binary")
    parser.add_argument("experiment", choices=experiments)
    arguments = parser.parse_args()
    began = time.monotonic()
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(arguments.etcd, folder)
        try:
            for member in range(3):
                cluster.start(member)
            for member in range(3):
                cluster.call(member, "kv/range", key=KEY)
            print(experiments[arguments.experiment](cluster))
        except OSError as error:
            parser.exit(2, f"{parser.prog}: {error}\n")
        finally:
            cluster.kill(*cluster.processes)
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    print(f"{time.monotonic() - began:.2f} s elapsed; etcd used {usage.ru_utime + usage.ru_stime:.2f} CPU-seconds")


if __name__ == "__main__":
    main()
