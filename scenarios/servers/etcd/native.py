"""Runs an experiment on three etcd processes on loopback, without the simulator."""
# SPDX-License-Identifier: Apache-2.0
import argparse
import base64
import contextlib
import glob
import http.client
import json
import pathlib
import resource
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from typing import IO, Any, cast

KEY = "a2V5"  # The JSON gateway takes base64.


def free_ports(count: int) -> list[int]:
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return ports


class Relay:
    """Forwards connections to one member's peer port, unless it is blocked."""

    def __init__(self, target: int) -> None:
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.target, self.is_blocked = target, False
        self.sockets: list[socket.socket] = []
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        while True:
            near, far = self.listener.accept()[0], socket.socket()
            if self.is_blocked or far.connect_ex(("127.0.0.1", self.target)) != 0:
                near.close()
                far.close()
                continue
            self.sockets += [near, far]
            for pair in ((near, far), (far, near)):
                threading.Thread(target=self.copy, args=pair, daemon=True).start()

    @staticmethod
    def copy(source: socket.socket, sink: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                sink.sendall(data)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def reset(self, is_blocked: bool) -> None:
        self.is_blocked = is_blocked
        while self.sockets:
            with contextlib.suppress(OSError):
                self.sockets.pop().shutdown(socket.SHUT_RDWR)


class Cluster:
    """Members 0 to 2 form the cluster; member 3 is spare."""

    def __init__(self, binary: str, folder: str, has_relays: bool) -> None:
        ports = free_ports(8)
        self.binary, self.folder, self.client_ports = binary, folder, ports[:4]
        self.listen_urls = [f"http://127.0.0.1:{port}" for port in ports[4:]]
        self.relays = [Relay(port) for port in ports[4:] if has_relays]
        self.peer_urls = [relay.url for relay in self.relays] or self.listen_urls
        self.processes: dict[int, subprocess.Popen[bytes]] = {}

    def start(self, member: int, *flags: str, peers: tuple[int, ...] = (0, 1, 2),
              stderr: int | IO[bytes] = subprocess.DEVNULL) -> None:
        client, peer = f"http://127.0.0.1:{self.client_ports[member]}", self.peer_urls[member]
        self.processes[member] = subprocess.Popen(
            [self.binary, f"--name=m{member}", f"--data-dir={self.folder}/{member}", "--pre-vote",
             f"--listen-client-urls={client}", f"--advertise-client-urls={client}",
             f"--listen-peer-urls={self.listen_urls[member]}", f"--initial-advertise-peer-urls={peer}",
             "--initial-cluster=" + ",".join(f"m{i}={self.peer_urls[i]}" for i in peers), *flags],
            stdout=subprocess.DEVNULL, stderr=stderr, env={"LC_ALL": "C"})

    def kill(self, *members: int) -> None:
        for member in members:
            self.processes[member].kill()
        for member in members:
            self.processes.pop(member).wait()

    def ask(self, member: int, path: str, timeout: float = 1, **request: Any) -> Any:
        """One attempt. A failure is a reply with the key "error"."""
        connection = http.client.HTTPConnection("127.0.0.1", self.client_ports[member], timeout=timeout)
        try:
            connection.request("POST", "/v3/" + path, json.dumps(request))
            response = connection.getresponse()
            reply = json.loads(response.readline())
            return reply.get("result", reply) if response.status == 200 else {"error": reply.get("message", reply)}
        except (OSError, http.client.HTTPException) as error:
            return {"error": str(error)}
        finally:
            connection.close()

    def call(self, member: int, path: str, timeout: float = 1, **request: Any) -> Any:
        """Retries for up to 30 s."""
        deadline = time.monotonic() + 30
        while time.monotonic() < deadline:
            reply = self.ask(member, path, timeout, **request)
            if "error" not in reply:
                return reply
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


def depose(cluster: Cluster, old: int, other: int) -> None:
    """Pauses the leader, and keeps the election of its successor from it."""
    cluster.processes[old].send_signal(signal.SIGSTOP)
    for member, relay in enumerate(cluster.relays):
        relay.reset(is_blocked=member == old)
    cluster.call(other, "kv/put", timeout=0.3, key=KEY)


def renew_on_deposed(cluster: Cluster, old: int, lease: str) -> Any:
    """Resumes the old leader, and heals the partition after one renewal."""
    for relay in cluster.relays:
        relay.reset(is_blocked=True)
    cluster.processes[old].send_signal(signal.SIGCONT)
    time.sleep(0.15)
    reply = cluster.ask(old, "lease/keepalive", timeout=0.3, ID=lease)
    for relay in cluster.relays:
        relay.reset(is_blocked=False)
    return reply


def denied_lease(cluster: Cluster) -> str:
    old, other, _ = cluster.leader_first()
    depose(cluster, old, other)
    lease = cluster.call(other, "lease/grant", TTL=60)["ID"]
    reply = renew_on_deposed(cluster, old, lease)
    if "error" in reply:
        return "the old leader did not answer the renewal"
    left = cluster.call(other, "lease/timetolive", ID=lease)["TTL"]
    return f"the old leader reported a TTL of {reply.get('TTL', 0)} s for a lease that has {left} s left"


def renewal_by_deposed_leader(cluster: Cluster) -> str:
    old, other, _ = cluster.leader_first()
    lease = cluster.call(other, "lease/grant", TTL=10)["ID"]
    depose(cluster, old, other)
    time.sleep(5)
    began = time.monotonic()
    reply = renew_on_deposed(cluster, old, lease)
    if "TTL" not in reply:
        return "the old leader did not renew the lease"
    while cluster.call(other, "lease/leases").get("leases"):
        time.sleep(0.1)
    return f"the lease ended {time.monotonic() - began:.1f} s after a renewal for {reply['TTL']} s"


def rejected_update(cluster: Cluster) -> str:
    def listed(member: int) -> Any:
        members = cluster.call(member, "cluster/member/list", linearizable=True)["members"]
        return next(entry for entry in members if entry["name"] == "m1")
    reply = cluster.ask(0, "cluster/member/update", timeout=5, ID=listed(0)["ID"], peerURLs=[cluster.peer_urls[2]])
    cluster.call(0, "kv/put", key=KEY)
    time.sleep(1)
    cluster.kill(0)
    cluster.start(0)
    cluster.call(0, "kv/put", key=KEY)
    owner = cluster.peer_urls.index(listed(0)["peerURLs"][0])
    return f"the update got {reply.get('error', 'no error')!r}; after its restart, m0 lists m1 under the URL of m{owner}"


def compaction_at_zero(cluster: Cluster) -> str:
    cluster.call(0, "kv/put", key=KEY)
    cluster.ask(0, "kv/compaction", timeout=5, revision=0)
    time.sleep(3)
    return f"the next put got {cluster.ask(0, 'kv/put', timeout=5, key=KEY).get('error', 'no error')!r}"


def invalid_peer_url(cluster: Cluster) -> str:
    leader = cluster.leader_first()[0]
    own_id = cluster.call(leader, "maintenance/status")["leader"]
    cluster.ask(leader, "cluster/member/update", timeout=5, ID=own_id, peerURLs=["no-scheme"])
    time.sleep(2)
    return f"{sum(process.poll() is not None for process in cluster.processes.values())} of 3 members have exited"


def forced_cluster(cluster: Cluster) -> str:
    cluster.call(0, "kv/put", key=KEY)
    time.sleep(1)
    cluster.kill(0, 1, 2)
    cluster.start(0, "--force-new-cluster")
    cluster.call(0, "cluster/member/add", timeout=10, peerURLs=[cluster.peer_urls[3]])
    cluster.start(3, "--initial-cluster-state=existing", peers=(0, 3))
    count = sum("kvs" in cluster.call(member, "kv/range", key=KEY) for member in (0, 3))
    return f"{count} of 2 members have the acknowledged key"


def truncated_entries(cluster: Cluster) -> str:
    """The steps of 22442-truncated-entries-return.lua. Killing the followers stands in for the partition."""
    def restart(*members: int) -> None:
        for member in members:
            cluster.start(member, "--snapshot-count=5")

    voter, *others = cluster.leader_first()
    cluster.kill(*others)
    for _ in range(30):
        cluster.ask(voter, "kv/put", timeout=0.02, key=KEY)
    cluster.kill(voter)
    restart(*others)
    cluster.call(others[0], "kv/put", key=KEY)
    leader, candidate = cluster.leader_first()
    restart(voter)
    cluster.call(voter, "kv/put", key=KEY)
    time.sleep(0.5)
    cluster.kill(candidate)
    pattern = f"{glob.escape(cluster.folder)}/{voter}/member/snap/*.snap"
    snapshots = set(glob.glob(pattern))
    while True:
        acknowledged = cluster.call(leader, "kv/put", key=KEY)["header"]["revision"]
        time.sleep(0.3)
        if set(glob.glob(pattern)) - snapshots:
            break
    cluster.kill(leader, voter)
    restart(voter, candidate)
    found = cluster.call(candidate, "kv/range", key=KEY)["kvs"][0]["mod_revision"]
    return f"a put was acknowledged at revision {acknowledged}; a linearizable read then found revision {found}"


def restart_with_log(cluster: Cluster, member: int, *flags: str) -> pathlib.Path:
    """Adds flags to those that the member has, and returns the path of its log."""
    command, log = [*cast(list[str], cluster.processes[member].args), *flags], pathlib.Path(cluster.folder, "log")
    cluster.kill(member)
    with log.open("wb") as file:
        cluster.processes[member] = subprocess.Popen(command, stdout=file, stderr=file, env={"LC_ALL": "C"})
    return log


def panic_in(log: pathlib.Path) -> str:
    lines = log.read_text().splitlines()
    first = next((i for i, line in enumerate(lines) if line.startswith("panic:")), None)
    if first is None:
        return "no panic"
    frames = [line.rsplit("(", 1)[0].rsplit("/", 1)[-1] for line in lines[first:] if line.startswith("go.etcd.io")]
    return " < ".join([lines[first], *frames[:7]])


def compaction_before_start(cluster: Cluster) -> str:
    """A paused peer delays the initial corruption check of a restarting member. The flags are those of 3.7."""
    leader, member, other = cluster.leader_first()
    for _ in range(3):
        cluster.call(leader, "kv/put", key=KEY)
    time.sleep(1)
    cluster.processes[other].send_signal(signal.SIGSTOP)
    log = restart_with_log(cluster, member, "--auto-compaction-retention=1s", "--feature-gates=InitialCorruptCheck=true")
    with contextlib.suppress(subprocess.TimeoutExpired):
        cluster.processes[member].wait(20)
    return panic_in(log)


def false_corruption_alarm(cluster: Cluster) -> str:
    """One member compacts an empty store more slowly than the others. The flags are those of 3.7."""
    leader, slow, _ = cluster.leader_first()
    restart_with_log(cluster, slow, "--compaction-sleep-interval=300ms")
    for _ in range(30):
        cluster.call(slow, "kv/put", key=KEY)
    revision = cluster.call(leader, "kv/deleterange", key=KEY)["header"]["revision"]
    cluster.call(leader, "kv/compaction", timeout=5, revision=revision)
    time.sleep(5)
    alarms = [alarm["alarm"] for alarm in cluster.call(leader, "maintenance/alarm").get("alarms", [])]
    return f"alarms: {alarms}; a put got: {cluster.ask(leader, 'kv/put', timeout=5, key=KEY).get('error', 'no error')}"


def auth_during_snapshot(cluster: Cluster) -> str:
    """Clients read from a member while it catches up by snapshot. The flags are those of 3.7."""
    leader, member, _ = cluster.leader_first()
    log = restart_with_log(cluster, member)
    cluster.call(member, "kv/range", key=KEY)
    cluster.call(leader, "auth/user/add", timeout=5, name="root", password="secret")
    cluster.call(leader, "auth/user/grant", timeout=5, user="root", role="root")
    cluster.call(leader, "auth/enable", timeout=5)
    token = cluster.call(member, "auth/authenticate", timeout=5, name="root", password="secret")["token"]

    def repeat(target: int, path: str, is_done: Callable[[], bool], **request: Any) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", cluster.client_ports[target], timeout=10)
        with contextlib.suppress(OSError, http.client.HTTPException):
            while not is_done():
                connection.request("POST", "/v3/" + path, json.dumps(request), {"Authorization": token})
                connection.getresponse().read()

    cluster.processes[member].send_signal(signal.SIGSTOP)
    for index, relay in enumerate(cluster.relays):
        relay.reset(is_blocked=index == member)
    time.sleep(2)
    puts = iter(range(30))
    repeat(leader, "kv/put", lambda: next(puts, None) is None, key=KEY)
    cluster.processes[member].send_signal(signal.SIGCONT)
    end = time.monotonic() + 6
    readers = [threading.Thread(target=repeat, args=(member, "kv/range", lambda: time.monotonic() > end),
                                kwargs={"key": KEY, "serializable": True}) for _ in range(4)]
    for reader in readers:
        reader.start()
    time.sleep(0.5)
    cluster.relays[member].reset(is_blocked=False)
    for reader in readers:
        reader.join()
    time.sleep(1)
    return f"{log.read_text().count('closing old backend')} snapshot installed; {panic_in(log)}"


def stop_beside_silent_peer(cluster: Cluster) -> str:
    """A suspended follower stands in for one that has lost power."""
    leader, follower, _ = (cluster.processes[member] for member in cluster.leader_first())
    time.sleep(5)
    follower.send_signal(signal.SIGSTOP)
    time.sleep(5)
    began = time.monotonic()
    leader.terminate()
    with contextlib.suppress(subprocess.TimeoutExpired):
        leader.wait(45)
        return f"the leader exited {time.monotonic() - began:.1f} s after SIGTERM"

    began = time.monotonic()
    follower.send_signal(signal.SIGCONT)
    leader.wait(45)
    delay = time.monotonic() - began
    return f"the leader ignored SIGTERM for 45 s, and exited {delay:.1f} s after the follower resumed"


def renewal_behind_checkpoint(cluster: Cluster) -> str:
    """Suspended followers stand in for slow disks. It takes over five minutes."""
    leader, *followers = cluster.leader_first()
    began = time.monotonic()
    leases = [cluster.call(leader, "lease/grant", TTL=312)["ID"] for _ in range(12)]
    time.sleep(began + 307 - time.monotonic())

    renewed: set[str] = set()

    def renew(lease: str) -> None:
        if "TTL" in cluster.ask(leader, "lease/keepalive", timeout=20, ID=lease):
            renewed.add(lease)

    for member in followers:
        cluster.processes[member].send_signal(signal.SIGSTOP)
    for lease in leases:
        threading.Thread(target=renew, args=(lease,), daemon=True).start()
    time.sleep(7)
    for member in followers:
        cluster.processes[member].send_signal(signal.SIGCONT)
    time.sleep(4)
    alive = {lease["ID"] for lease in cluster.call(leader, "lease/leases").get("leases", [])}
    return f"{len(renewed - alive)} of {len(renewed)} leases are gone 4 s after a renewal for 312 s"


def misdirected_renewals(cluster: Cluster) -> str:
    """A relay that sends new connections to another member stands in for a wrong address."""
    leader, follower, other = cluster.leader_first()
    lease = cluster.call(leader, "lease/grant", TTL=300)["ID"]
    relay, right_target = cluster.relays[leader], cluster.relays[leader].target
    time.sleep(6)  # The follower would otherwise reuse an idle connection to the leader.
    relay.target = cluster.relays[other].target
    cluster.ask(follower, "lease/keepalive", ID=lease)
    relay.target = right_target

    counts = [sum("TTL" in cluster.ask(member, "lease/keepalive", ID=lease) for _ in range(10))
              for member in (follower, other)]
    return f"of 10 renewals, {counts[0]} succeeded through that follower, and {counts[1]} through the other"


def former_id(cluster: Cluster) -> str:
    """Only the member that serves a transaction runs its reads, so expensive ones make the leader apply late."""
    leader, other, member = sorted(cluster.processes, key=lambda own: cluster.peer_urls[own])  # As a new member asks.
    ids = {own: cluster.call(own, "maintenance/status")["header"]["member_id"] for own in cluster.processes}
    cluster.call(cluster.leader_first()[0], "maintenance/transfer-leadership", timeout=5, targetID=ids[leader])
    for batch in range(400):
        keys = (base64.b64encode(f"k{batch}-{i}".encode()).decode() for i in range(128))
        cluster.call(leader, "kv/txn", timeout=5, success=[{"request_put": {"key": key}} for key in keys])
    time.sleep(5)  # etcd refuses a change until its peers have been connected that long.

    scan = {"request_range": {"key": "AA==", "range_end": "AA==", "limit": 1, "sort_target": "VALUE"}}
    cluster.ask(leader, "kv/txn", timeout=0.2, success=[{"request_put": {"key": KEY}}, *[scan] * 127])
    cluster.call(other, "cluster/member/remove", timeout=5, ID=ids[member])
    cluster.kill(member)
    shutil.rmtree(f"{cluster.folder}/{member}")
    cluster.call(other, "cluster/member/add", timeout=5, peerURLs=[cluster.peer_urls[member]])

    log = pathlib.Path(cluster.folder, "log")
    with log.open("wb") as file:
        cluster.start(member, "--initial-cluster-state=existing", stderr=file)
    time.sleep(5)
    if f"{int(ids[member]):x} became follower at term 0" not in log.read_text():
        return "the member has not taken its former id"
    state = "still runs" if cluster.processes[member].poll() is None else "has exited"
    return f"the member has taken its former id, and {state}; {panic_in(log)}"


def proxy_watch(cluster: Cluster) -> str:
    """etcdctl, which must be beside the binary, watches through the proxy while the member restarts."""
    member = cluster.leader_first()[1]
    cluster.call(member, "auth/user/add", timeout=5, name="root", password="secret")
    cluster.call(member, "auth/user/grant", timeout=5, user="root", role="root")
    cluster.call(member, "auth/enable", timeout=5)
    direct, proxy = (f"127.0.0.1:{port}" for port in (cluster.client_ports[member], cluster.client_ports[3]))
    etcdctl = [str(pathlib.Path(cluster.binary).with_name("etcdctl")), "--user=root:secret"]

    cluster.processes[3] = subprocess.Popen(
        [cluster.binary, "grpc-proxy", "start", f"--endpoints={direct}", f"--listen-addr={proxy}",
         f"--advertise-client-url={proxy}", f"--data-dir={cluster.folder}/proxy"], stderr=subprocess.DEVNULL)
    time.sleep(2)
    events = pathlib.Path(cluster.folder, "events")
    with events.open("wb") as file:
        cluster.processes[4] = subprocess.Popen([*etcdctl, f"--endpoints={proxy}", "watch", "k"], stdout=file)

    def put_and_count() -> int:
        subprocess.run([*etcdctl, f"--endpoints={proxy}", "put", "k", "v"], stdout=subprocess.DEVNULL, check=True)
        time.sleep(10)  # The watch's token expires meanwhile.
        return events.read_text().count("PUT")

    time.sleep(1)
    before = put_and_count()
    restart_with_log(cluster, member)
    time.sleep(5)
    after = put_and_count() - before
    state = "still runs" if cluster.processes[4].poll() is None else "has ended"
    return f"the watch delivered {before} of 1 events before the restart and {after} of 1 after it, and {state}"


def main() -> None:
    with_relays = (denied_lease, renewal_by_deposed_leader, auth_during_snapshot, misdirected_renewals)
    flags = {"false-corruption-alarm": ["--corrupt-check-time=1s", "--compaction-batch-limit=1"],
             "renewal-behind-checkpoint": ["--election-timeout=9000", "--heartbeat-interval=900"],
             "proxy-watch": ["--auth-token-ttl=3"],
             "compaction-at-zero": ["--experimental-corrupt-check-time=1s"],
             "auth-during-snapshot": ["--snapshot-count=5", "--snapshot-catchup-entries=2", "--bcrypt-cost=4"]}
    experiments = {run.__name__.replace("_", "-"): run
                   for run in (leader_failure, queued_revocations, forced_cluster, rejected_update,
                               compaction_at_zero, invalid_peer_url, stop_beside_silent_peer,
                               renewal_behind_checkpoint, former_id, proxy_watch,
                               truncated_entries, compaction_before_start, false_corruption_alarm, *with_relays)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("etcd", help="path of the server binary")
    parser.add_argument("experiment", choices=experiments)
    parser.add_argument("flags", nargs=argparse.REMAINDER, help="further flags for every member")
    arguments = parser.parse_args()
    began = time.monotonic()
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(arguments.etcd, folder, experiments[arguments.experiment] in with_relays)
        try:
            for member in range(3):
                cluster.start(member, *flags.get(arguments.experiment, []), *arguments.flags)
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
