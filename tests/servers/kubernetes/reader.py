# SPDX-License-Identifier: Apache-2.0
# test: BUILD/tests/kubernetes_dump
"""reader.py DUMP: what the reader makes of manifests, and what it refuses. DUMP is the program of dump.c."""
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
DUMP = Path(sys.argv.pop(1)).resolve()
SOUND = (HERE / "cases/sound.yaml").read_text()
FULL = (HERE / "reader.yaml").read_text()
POD_IP = "\ufdd0podIP"
Json = Any


def dump(*files: str | bytes) -> subprocess.CompletedProcess[str]:
    """The files are called 1.yaml, 2.yaml and so on."""
    with tempfile.TemporaryDirectory() as folder:
        names = [f"{number}.yaml" for number in range(1, len(files) + 1)]
        for name, text in zip(names, files):
            Path(folder, name).write_bytes(text.encode() if isinstance(text, str) else text)
        return subprocess.run([DUMP, ":".join(names), "etcd"], cwd=folder, capture_output=True, encoding="utf-8",
                              check=False)


def read(*files: str | bytes) -> Json:
    result = dump(*files)
    assert result.returncode == 0, result.stderr
    return json.loads(result.stdout)


def changed(old: str, new: str, text: str = SOUND) -> str:
    assert old in text, old
    return text.replace(old, new, 1)


def line_of(part: str, text: str) -> int:
    return text[:text.index(part)].count("\n") + 1


def without_places(value: Json) -> Json:
    if isinstance(value, dict):
        return {key: without_places(part) for key, part in value.items()
                if key not in ("line", "lines", "file", "files", "notes", "setting_places")}
    return [without_places(part) for part in value] if isinstance(value, list) else value


class Case(unittest.TestCase):
    def has(self, found: Json, **expected: Json) -> None:
        self.assertEqual({key: without_places(found.get(key)) for key in expected}, expected)

    def refuses(self, text: str, where: str, cause: str) -> None:
        """The refusal names the first line that has `where`."""
        result = dump(text)
        self.assertEqual(result.returncode, 1, result.stderr)
        self.assertRegex(result.stderr, rf"(?m)^1\.yaml:{line_of(where, text)}: .*{cause}")


class Translation(Case):
    def setUp(self) -> None:
        self.containers = read(FULL)
        self.first = self.containers[0]

    def test_pods_have_ordinals_and_the_namespace(self) -> None:
        self.assertEqual([each["name"] for each in self.containers], ["store-1", "store-2", "store-3"])
        self.has(self.first["pod"], namespace="data", ordinal=1, grace_period=7, fs_group=3, ndots=2,
                 searches=["data.svc.cluster.local", "svc.cluster.local", "cluster.local", "example.org"])
        self.has(self.first["pod"]["set"], policy="OrderedReady", min_ready=4, update="RollingUpdate", partition=2)

    def test_a_variable_sees_only_earlier_ones(self) -> None:
        self.has(self.first["environment"], EARLY="$(POD)/fast", POD="store-1", IP=POD_IP, TIER="gold", CPUS="2",
                 MIB="1536", PASSWORD="hunter2", USER="admin", NONE=None, EMPTY="")

    def test_arguments_expand(self) -> None:
        self.has(self.first, entrypoint=["etcd"],
                 command=["--name=store-1", "$(POD)", "$(UNKNOWN)", POD_IP, "$store-1", "$(POD", "a$"])

    def test_the_container_overrides_the_pods_user(self) -> None:
        self.has(self.first, user="1001:2", groups=["3", "4"], read_only=True, memory=3 << 29, hosts=["10.1.2.3 a b"])

    def test_probes_have_defaults_and_named_ports(self) -> None:
        self.has(self.first["probes"]["startup"], kind="tcp", port=2380, initial_delay=0, period=10, timeout=1,
                 failure_threshold=30, success_threshold=1)

    def test_probes_expand_written_values_and_hooks_nothing(self) -> None:
        self.has(self.first["probes"]["liveness"], command=["check", "$(POD)/$(MY_MODE)", "", "$(MY_MODE)"])
        self.has(self.first["hooks"], post_start={"kind": "exec", "command": ["echo", "$(POD)"]},
                 pre_stop={"kind": "sleep", "seconds": 3})

    def test_volumes_have_lifetimes(self) -> None:
        claim, scratch, files = self.first["mounts"]
        self.has(claim, target="/data", lifetime="claim", source="data-store-1", sub_path="store-1", gid=3)
        self.has(scratch, lifetime="pod", source="store-1/scratch", is_memory=True)
        self.has(files, target="/etc/all", lifetime="container", type="tmpfs", read_only=True)
        self.has(self.first["pod"]["init_containers"][0]["mounts"][0], source="store-1/scratch")

    def test_files_have_modes_and_any_bytes(self) -> None:
        script, blob, space = self.first["contents"][:3]  # The kubelet's own follow.
        self.has(script, target="/bin/start.sh", text="echo $HOME {{ .x }}\n", mode=0o755)
        self.has(blob, target="/etc/all/keys/blob", hex="ff0001", mode=0o440, gid=3)
        self.has(space, text="data", mode=0o644)

    def test_services_select_pods(self) -> None:
        self.assertEqual([len(each["pod"]["services"]) for each in self.containers], [2, 1, 1])
        peers, first = self.first["pod"]["services"]
        self.has(peers, is_headless=True, is_governing=True, publishes_unready=True)
        (port,) = peers["ports"]
        self.has(port, name="peer", protocol="TCP", port=80, target=2380)
        self.has(first, is_headless=False, is_governing=False, publishes_unready=False)

    def test_budgets_round_up(self) -> None:
        for amount, desired in ("minAvailable: 51%", 2), ("maxUnavailable: 34%", 1), ("maxUnavailable: 5", 0):
            (budget,) = read(changed("minAvailable: 51%", amount, FULL))[0]["pod"]["budgets"]
            self.has(budget, expected=3, desired_healthy=desired)

    def test_sidecars_are_left_out_with_their_probes(self) -> None:
        self.has(self.first, container="server")
        self.assertEqual([each["container"] for each in self.first["pod"]["sidecars"]], ["logs", "metrics"])
        self.assertNotIn("readiness", self.first["probes"])

    def test_an_annotation_chooses_the_container(self) -> None:
        text = changed("      containers:\n", "      containers:\n      - {name: other, image: x}\n")
        self.has(read(text)[0], container="etcd")
        text = changed("{labels:", "{annotations: {kubectl.kubernetes.io/default-container: other}, labels:", text)
        self.has(read(text)[0], container="other")

    def test_a_login_may_come_from_a_secret(self) -> None:
        self.has(self.first, client={"user": "root", "password": "hunter2"})

    def test_notes_name_what_is_ignored(self) -> None:
        notes = "\n".join(self.first["notes"])
        for subject, where in (("tolerations", "tolerations"), ("CronJob backup", "kind: CronJob"),
                               ("metrics", "name: metrics"), ("readinessProbe", "readinessProbe")):
            self.assertIn(f"{subject} (1.yaml:{line_of(where, FULL)})", notes)

    def test_fields_have_their_lines(self) -> None:
        self.assertEqual(self.first["probes"]["liveness"]["lines"]["command"], line_of("[check", FULL))
        self.assertNotIn("podManagementPolicy", self.first["pod"]["set"]["lines"])


class Forms(Case):
    def same(self, *files: str | bytes) -> None:
        self.assertEqual(without_places(read(*files)), without_places(read(SOUND)))

    def test_encodings(self) -> None:
        self.same("\ufeff" + SOUND)
        self.same(SOUND.replace("\n", "\r\n"))
        self.same(SOUND.replace("\n", "\r\n").encode("utf-16"))  # PowerShell's >

    def test_several_files_keep_their_places(self) -> None:
        service, servers = SOUND.split("---\n")
        self.same(service, "", servers)
        first = read(service, servers)[0]
        self.assertEqual((first["file"], first["line"]), ("2.yaml", line_of("name: etcd", servers)))
        self.assertNotIn("file", first["pod"]["services"][0])

    def test_json(self) -> None:
        labels = {"app": "a"}
        template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "a", "image": "a/b"}]}}
        servers = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "a"}, "status": {},
                   "spec": {"replicas": 2, "selector": {"matchLabels": labels}, "template": template}}
        whole = {"apiVersion": "v1", "kind": "List", "items": [servers]}
        for text in json.dumps(whole, separators=(",", ":")), json.dumps(whole, indent="\t").replace("/", "\\/"):
            self.assertEqual([each["image"] for each in read(text)], ["a/b", "a/b"])

    def test_the_last_of_a_repeated_key_or_object_counts(self) -> None:
        self.same(changed("  replicas: 3", "  replicas: 1\n  replicas: 3"))
        self.same(changed("replicas: 3", "replicas: 1"), SOUND)

    def test_peers_names_show_the_namespace(self) -> None:
        self.has(read(changed("store-0.peers", "store-0.peers.prod.svc"))[0]["pod"], namespace="prod")

    def test_a_compose_file_is_no_manifest(self) -> None:
        text = "services: {a: {image: a}}\nconfigs:\n  b:\n    content: |\n      apiVersion: v1\n      kind: Pod\n"
        self.assertEqual(dump(text).returncode, 2)


class Refusals(Case):
    def test_each_names_its_line_and_a_remedy(self) -> None:
        pod = "      containers:"
        mounts = "        volumeMounts: [{name: data, mountPath: /data}]"
        for old, new, cause in (
            ("  podManagementPolicy: Parallel", "  podManagmentPolicy: Parallel", "did you mean podManagementPolicy"),
            ("  podManagementPolicy: Parallel", "  podManagementPolicy: parallel", "OrderedReady Parallel"),
            ("  publishNotReadyAddresses: true", '  publishNotReadyAddresses: "true"', "without quotes"),
            ("  replicas: 3", "  replicas: -3", "a whole number"),
            ("  replicas: 3", "  replicas: 65", "more than 64 pods"),
            ("  replicas: 3", "  replicas: 0", "found no pod"),
            ("  replicas: 3", "  replicas: {{ .Values.count }}", "helm template"),
            ("  replicas: 3", "  {{- if .Values.count }}", "helm template"),
            ("image: etcd:test", 'image: "etcd:{{ .Values.tag }}"', "render"),
            ("apiVersion: apps/v1", "apiVersion: apps/v1beta2", "use apps/v1"),
            ("kind: Service", "kind: Servce", "check its spelling"),
            ("{matchLabels: {app: store}}", "{matchLabels: {app: other}}", "matches the labels"),
            ("{name: store}", "{name: " + "s" * 62 + "}", "shorten it"),
            (pod, "      livenessProbe: {}\n" + pod, "check its indentation"),
            (pod, "      hostNetwork: true\n" + pod, "headless Service"),
            (pod, "      dnsPolicy: Default\n" + pod, "use ClusterFirst"),
            ("/livez, port: probes", "/livez, port: other", "a name from this container's ports"),
            ("{httpGet: {path: /livez, port: probes}}", "{grpc: {port: 2379}}", "use httpGet or exec"),
            ("{httpGet: {path: /livez, port: probes}}", "{periodSeconds: 1}", "exactly one of"),
            ("/livez, port: probes}", "/livez, port: probes}, successThreshold: 2", "must be 1"),
            ("valueFrom: {fieldRef: {fieldPath: metadata.name}}", "value: 3", "in quotes"),
            ("valueFrom: {fieldRef: {fieldPath: metadata.name}}", "value: yes", "in quotes"),
            ("fieldRef: {fieldPath: metadata.name}", "secretKeyRef: {name: a, key: b}", "kubectl create secret"),
            ("fieldPath: metadata.name", "fieldPath: metadata.nam", "such as metadata.name"),
            ("{name: data, mountPath: /data}", "{name: other, mountPath: /data}", "add it to volumes"),
            ("mountPath: /data}", "mountPath: /data, subPath: ../a}", "a relative path"),
            (mounts, "        resources: {limits: {memroy: 1Gi}}", "did you mean memory"),
            (mounts, "        resources: {limits: {memory: 512m}}", "use Mi"),
        ):
            with self.subTest(new):
                self.refuses(changed(old, new), new, cause)

    def test_in_data_and_volumes(self) -> None:
        for old, new, cause in (
            ("password: aHVudGVyMg==", "password: hunter2", "under stringData"),
            ("key: password", "key: other", "add it there"),
            ("key: password", "key: blob", "mount it as a file"),
            ("emptyDir: {medium: Memory}", "hostPath: {path: /a}", "use volumeClaimTemplates"),
            ("emptyDir: {medium: Memory}", "csi: {driver: a}", "use volumeClaimTemplates"),
            ("defaultMode: 0755", "defaultMode: 755", "is decimal"),
            ("minAvailable: 51%", "minAvailable: most", "a percentage"),
            ("client: {user", "cleint: {user", "unknown"),
            ("image: etcd-exporter:1", "imgae: etcd-exporter:1", "did you mean image"),
        ):
            with self.subTest(new):
                text = changed(old, new, FULL)
                self.refuses(text, new, cause)
                self.assertNotIn("hunter2", dump(text).stderr)

    def test_other_documents(self) -> None:
        self.refuses("apiVersion: v1\nkind: Pod\n", "Pod", "--server-config")
        self.refuses("apiVersion: apps/v1\nkind: Deployment\n", "Deployment", "no StatefulSet")
        self.refuses("apiVersion: v2\nname: etcd\nversion: 1.0.0\n", "v2", "helm template")
        self.refuses("Pulled: chart\n---\n" + SOUND, "Pulled", "without apiVersion")

    def test_what_the_api_server_rejects(self) -> None:
        command = "        command: [etcd]\n"
        for old, new, where, cause in (
                ("  clusterIP: None\n", "  clusterIP: None\n  type: NodePort\n", "NodePort", "headless"),
                ("port: 2380}", "port: 2379}", "name: peer,", "2379/TCP twice"),
                ("name: peer, ", "", "name: client", "needs a name"),
                ("{labels: {app: store}}", "{labels: {app: store, chart: a+b}}", "a+b", "value of chart"),
                ("name: probes", "name: metrics-and-probes", "metrics-and", "at most 15"),
                ("- metadata: {name: data}", "- metadata: {name: my_data}", "my_data", "rejects"),
                (", resources: {requests: {storage: 1Gi}}", "", "accessModes", "needs a size"),
                ("  replicas:", "  updateStrategy: {type: OnDelete, rollingUpdate: {}}\n  replicas:", "OnDelete", "remove"),
                ("      containers:", "      initContainers: [{name: etcd, image: a}]\n      containers:", "- name: etcd", "twice"),
                (command, command + "        lifecycle: {preStop: {sleep: {seconds: 31}}}\n", "preStop", "exceeds"),
                (command, command + "        resources: {requests: {cpu: 2}, limits: {cpu: 1}}\n", "cpu", "exceeds")):
            with self.subTest(new):
                self.refuses(changed(old, new), where, cause)
        read(changed(command, command + "        resources: {requests: {cpu: 700m}, limits: {cpu: 0.7}}\n"))
        read(changed("port: 2380}", "port: 2379, protocol: UDP}"))

    def test_all_are_listed_at_once(self) -> None:
        text = changed("serviceName", "servicename", changed("port: probes}}", "port: none}}"))
        self.assertEqual(len(dump(text).stderr.splitlines()), 2)

    def test_limits(self) -> None:
        aliases = "".join(f"  a{n + 1}: &a{n + 1} [{f'*a{n},' * 10}]\n" for n in range(9))
        doubling = "".join(f"        - {{name: POD, value: {'$(POD)' * 10}}}\n" for _ in range(12))
        for text, cause in ((SOUND + "#" * (1 << 20), "at most 1 MiB"),
                            (SOUND + "status:\n  a0: &a0 a\n" + aliases, "more than 100000 values"),
                            (SOUND + "status: " + "[" * 99 + "]" * 99, "more than 64 levels"),
                            (changed("        ports:", doubling + "        ports:"), "more than 64 MiB")):
            with self.subTest(cause):
                result = dump(text)
                self.assertIn(cause, result.stderr)


if __name__ == "__main__":
    unittest.main()
