#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM BUILD/tests/kubernetes_dump
"""controllers.py PROGRAM DUMP [SEED]: compares the model of the controllers with Kubernetes' own.

It draws manifests, reads them with the real reader, and lets controllers.lua draw events and apply them to
sim/script/kubernetes/controller.lua. It then starts etcd, kube-apiserver and kube-controller-manager on loopback, plays the
kubelet, and requires the same pods, endpoints and evictions after each event. No container runs.

It needs FAULTLINE_DEEP, openssl, etcd (or FAULTLINE_ETCD), and conda-forge's kubernetes-server on PATH or in the folder
FAULTLINE_KUBERNETES."""
import json
import os
import random
import secrets
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
GROUPS = {"StatefulSet": "apis/apps/v1", "PodDisruptionBudget": "apis/policy/v1"}
MANIFEST_COUNT, PATIENCE, QUIET = 12, 30.0, 0.5
Json = dict[str, Any]
BUDGETS: list[Json] = [{"maxUnavailable": 1}, {"maxUnavailable": "50%"}, {"minAvailable": 2}, {"minAvailable": "51%"},
                       {"minAvailable": "100%"}, {}]


def draw_manifest(number: int, draws: random.Random) -> list[Json]:
    labels, replicas = {"app": "store"}, draws.choice([2, 3, 3, 4, 5])
    metadata = {"name": "store", "namespace": f"trial-{number}"}
    strategy = draws.choice([{}, {}, {}, {"rollingUpdate": {"partition": 1}}, {"type": "OnDelete"}])
    budget = BUDGETS[(number - 1) // 2 % len(BUDGETS)]
    container = {"name": "store", "image": "store:1"}
    return [
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata,
         "spec": {"clusterIP": "None", "selector": labels, "ports": [{"port": 80}],
                  "publishNotReadyAddresses": number % 4 < 2}},
        {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": metadata,
         "spec": {"selector": {"matchLabels": labels}, **budget,
                  "unhealthyPodEvictionPolicy": draws.choice(["IfHealthyBudget", "IfHealthyBudget", "AlwaysAllow"])}},
        {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": metadata,
         "spec": {"replicas": replicas, "serviceName": "store", "selector": {"matchLabels": labels},
                  "podManagementPolicy": "Parallel" if number % 2 else "OrderedReady", "updateStrategy": strategy,
                  "ordinals": {"start": draws.choice([0, 0, 3])},
                  "template": {"metadata": {"labels": labels},
                               "spec": {"nodeName": "node", "containers": [container]}}}}]


def run_model(program: str, dump: str, seed: int, manifests: list[list[Json]], folder: Path) -> list[Json]:
    containers = []
    for objects in manifests:
        (folder / "manifest.yaml").write_text("\n---\n".join(json.dumps(item) for item in objects))
        containers.append(json.loads(subprocess.check_output([dump, str(folder / "manifest.yaml")])))
    (folder / "manifests.lua").write_text(f"return json.decode [==[{json.dumps(containers)}]==]\n")
    shutil.copy(HERE.parents[2] / "sim/script/kubernetes/controller.lua", folder)
    shutil.copy(HERE / "controllers.lua", folder)
    output = subprocess.check_output([program, "replay", "controllers.lua", "--seed", str(seed), "-v"], cwd=folder,
                                     text=True)
    return [json.loads(line.split("STEP ", 1)[1]) for line in output.splitlines() if "STEP " in line]


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


class ControlPlane:
    def __init__(self, folder: Path) -> None:
        self.folder, self.port, self.token = folder, free_port(), secrets.token_hex()
        self.processes: list[subprocess.Popen[bytes]] = []
        subprocess.run("openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=trial -addext "
                       "subjectAltName=IP:127.0.0.1".split(), cwd=folder, check=True, stderr=subprocess.DEVNULL)
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(
            context=ssl.create_default_context(cafile=folder / "cert")))

    def spawn(self, *command: str) -> None:
        self.processes.append(subprocess.Popen(command, cwd=self.folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))

    def start(self, etcd: str, server: str, manager: str) -> None:
        clients, peers = f"http://127.0.0.1:{free_port()}", f"http://127.0.0.1:{free_port()}"
        (self.folder / "tokens").write_text(f"{self.token},trial,trial,system:masters\n")
        (self.folder / "config").write_text(json.dumps({
            "current-context": "a", "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}],
            "clusters": [{"name": "a", "cluster": {"server": f"https://127.0.0.1:{self.port}", "certificate-authority": "cert"}}],
            "users": [{"name": "a", "user": {"token": self.token}}]}))
        self.spawn(etcd, f"--listen-client-urls={clients}", f"--advertise-client-urls={clients}", "--unsafe-no-fsync",
                   f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}")
        self.spawn(server, f"--etcd-servers={clients}", "--bind-address=127.0.0.1", f"--secure-port={self.port}",
                   "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--tls-cert-file=cert",
                   "--tls-private-key-file=key", "--token-auth-file=tokens", "--service-account-key-file=key",
                   "--service-account-signing-key-file=key", "--service-account-issuer=trial",
                   "--disable-admission-plugins=ServiceAccount", "--service-cluster-ip-range=198.51.100.0/24")
        deadline = time.monotonic() + 4 * PATIENCE
        while not self.is_up():
            assert time.monotonic() < deadline, "kube-apiserver has not started"
            time.sleep(1)
        self.spawn(manager, "--kubeconfig=config", "--leader-elect=false", "--secure-port=0", "--kube-api-qps=500",
                   "--kube-api-burst=500", "--controllers=statefulset,endpointslice,disruption")
        self.must("POST", "api/v1/nodes", {"metadata": {"name": "node"}})

    def is_up(self) -> bool:
        try:
            return bool(self.call("GET", "api/v1/namespaces/default")["kind"] == "Namespace")
        except OSError:
            return False

    def stop(self) -> None:
        for process in reversed(self.processes):
            process.kill()
            process.wait()

    def call(self, method: str, path: str, body: Json | None = None) -> Json:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(f"https://127.0.0.1:{self.port}/{path}", json.dumps(body).encode() if body else None,
                                         {"Authorization": "Bearer " + self.token, "Content-Type": kind}, method=method)
        try:
            return dict(json.load(self.opener.open(request, timeout=PATIENCE)))
        except urllib.error.HTTPError as error:
            return dict(json.load(error))

    def must(self, method: str, path: str, body: Json | None = None) -> None:
        reply = self.call(method, path, body)
        assert reply.get("status") != "Failure", f"{method} {path}: {reply['message']}"


class Trial:
    """One manifest, in a namespace of its own."""

    def __init__(self, plane: ControlPlane, objects: list[Json]) -> None:
        self.plane, self.objects, self.space = plane, objects, objects[0]["metadata"]["namespace"]
        self.pods = f"api/v1/namespaces/{self.space}/pods"

    def path_of(self, kind: str) -> str:
        return f"{GROUPS.get(kind, 'api/v1')}/namespaces/{self.space}/{kind.lower()}s"

    def evict(self, pod: str, query: str = "") -> bool:
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
        return bool(self.plane.call("POST", f"{self.pods}/{pod}/eviction{query}", eviction)["code"] == 201)

    def apply(self, number: int, event: str, pod: str) -> None:
        if event == "create":
            self.plane.must("POST", "api/v1/namespaces", {"metadata": {"name": self.space}})
            for item in self.objects:
                self.plane.must("POST", self.path_of(item["kind"]), item)
        elif event == "rollout":
            self.plane.must("PATCH", self.path_of("StatefulSet") + "/store",
                            {"spec": {"template": {"metadata": {"annotations": {"restarted": str(number)}}}}})
        elif event in ("delete", "finish"):
            self.plane.must("DELETE", f"{self.pods}/{pod}" + ("?gracePeriodSeconds=0" if event == "finish" else ""))
        elif event == "evict":
            self.evict(pod)
        else:
            address = f"192.0.2.{int(pod.rsplit('-', 1)[1]) + 1}"
            ready = {"type": "Ready", "status": str(event == "ready"), "lastTransitionTime": "2020-01-01T00:00:00Z"}
            self.plane.must("PATCH", f"{self.pods}/{pod}/status", {"status": {
                "phase": "Pending" if event == "place" else "Running", "podIP": address, "podIPs": [{"ip": address}],
                "conditions": [ready]}})

    def look(self) -> Json:
        pods = [item["metadata"] for item in self.plane.call("GET", self.pods)["items"]]
        slices = self.plane.call("GET", f"apis/discovery.k8s.io/v1/namespaces/{self.space}/endpointslices")["items"]
        lists = {"pods": [pod["name"] for pod in pods],
                 "terminating": [pod["name"] for pod in pods if "deletionTimestamp" in pod],
                 "endpoints": [end["hostname"] for item in slices for end in item["endpoints"] or [] if end["conditions"]["ready"]],
                 "evictable": [pod["name"] for pod in pods if self.may_evict(pod["name"])]}
        return {name: " ".join(sorted(values)) for name, values in lists.items()}

    def may_evict(self, pod: str) -> bool:
        return self.evict(pod, "?dryRun=All")

    def play(self, steps: list[Json]) -> str | None:
        """Returns the first difference. The controllers lag, so a state counts only if it lasts."""
        for number, step in enumerate(steps):
            self.apply(number, step["event"], step["pod"])
            deadline = time.monotonic() + PATIENCE
            while True:
                time.sleep(QUIET)
                found = self.look()
                if found == step["state"]:
                    break
                if time.monotonic() > deadline:
                    events = ", ".join(f"{one['event']} {one['pod']}" for one in steps[:number + 1])
                    return f"{json.dumps(self.objects)}\n  after {events}\n  model:      {step['state']}\n  Kubernetes: {found}"
        return None


def main() -> int:
    path = os.environ.get("FAULTLINE_KUBERNETES")
    etcd = shutil.which(os.environ.get("FAULTLINE_ETCD", "etcd"))
    server, manager = shutil.which("kube-apiserver", path=path), shutil.which("kube-controller-manager", path=path)
    if not (os.environ.get("FAULTLINE_DEEP") and etcd and server and manager and shutil.which("openssl")):
        print("skipped: it needs FAULTLINE_DEEP, openssl, etcd, kube-apiserver and kube-controller-manager")
        return 77
    program, dump, seed = os.path.abspath(sys.argv[1]), sys.argv[2], int(sys.argv[3]) if len(sys.argv) > 3 else 1
    draws = random.Random(seed)
    manifests = [draw_manifest(number, draws) for number in range(1, MANIFEST_COUNT + 1)]
    with tempfile.TemporaryDirectory() as folder:
        steps = run_model(program, dump, seed, manifests, Path(folder))
        assert {step["event"] for step in steps} == {"create", "place", "ready", "unready", "delete", "evict", "finish", "rollout"}
        plane = ControlPlane(Path(folder))
        try:
            plane.start(etcd, server, manager)
            with ThreadPoolExecutor(MANIFEST_COUNT) as pool:
                plays = [pool.submit(Trial(plane, objects).play, [step for step in steps if step["manifest"] == number])
                         for number, objects in enumerate(manifests, 1)]
                differences = [text for play in plays if (text := play.result())]
        finally:
            plane.stop()
    print(*differences, f"{len(steps)} states of {MANIFEST_COUNT} manifests, {len(differences)} differences", sep="\n")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
