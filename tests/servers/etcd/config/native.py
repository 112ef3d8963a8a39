# SPDX-License-Identifier: Apache-2.0
"""native.py PROGRAM ETCD: --server-config agrees with the same etcd, run natively on loopback, about generated files.

Faultline must refuse a file exactly if etcd exits on it. Otherwise its member must have the election timeout that the
native one logs. Every URL is on loopback with a port that was free, and no file names discovery or tracing.
"""
import os
import random
import re
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

Settings = list[tuple[str, str]]

# Values as YAML writes them. Which of them etcd takes is for etcd to say, and differs between versions.
VALUES: dict[str, list[str]] = {
    "heartbeat-interval": ["50", "0x32", "100", "'100'", "100ms", "0", "900", "~"],
    "election-timeout": ["1000", "1_500", "2e3", "700", "1s", "-1", "60000", "1000.5"],
    "Election-Timeout": ["1200"],
    "snapshot-count": ["10000", "0", "1e4", "many", "[1]"],
    "max-wals": ["3", "0", "-3", "true"],
    "max-txn-ops": ["256", "'256'"],
    "quota-backend-bytes": ["0", "8589934592", "8GB"],
    "pre-vote": ["true", "no", "On", "'true'", "1"],
    "strict-reconfig-check": ["false", "true", "maybe"],
    "auto-compaction-mode": ["periodic", "revision", "daily", "''"],
    "auto-compaction-retention": ["'1'", "1h", "1", "!!str 2", "soon"],
    "backend-batch-interval": ["50000000", "50ms"],
    "grpc-keepalive-timeout": ["20000000000", "20s"],
    "experimental-watch-progress-notify-interval": ["5000000000", "5s"],
    "experimental-snapshot-catchup-entries": ["100", "few"],
    "experimental-snapshot-catch-up-entries": ["100", "few"],
    "raft-read-timeout": ["5s", "long"],
    "socket-options": ["{reuse-address: true}", "{reuse-port: 2}", "{other: 1}", "true"],
    "client-transport-security": ["{auto-tls: false}", "{auto-tls: never}", "none", "{cert-file: 5}"],
    "peer-cert-file": ["peer.crt"],
    "log-level": ["info", "verbose"],
    "log-outputs": ["[stderr]", "stderr", "[default, stderr]"],
    "logger": ["zap", "other"],
    "metrics": ["basic", "extensive", "2"],
    "cors": ["'*'", "[a]"],
    "cipher-suites": ["[TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]", "[ROT13]"],
    "initial-cluster-state": ["new", "old"],
    "initial-cluster-token": ["one", "1"],
    "auth-token": ["simple", "other"],
    "wal-dir": ["wal", "", "7"],
    "enable-v2": ["false", "off", "2"],
    "comment": ["managed by a tool", "{by: [a, b]}"],
    "<<": ["{max-snapshots: 2}", "{max-snapshots: two}"],
}

SCENARIO = """scenario "configured" { seeds = 1, cluster = { members = 1 }, run = function(c)
  c:await_healthy()
  expect(math.abs(param("election", 0) - %s) < 1e-6, "another election timeout")
end }
"""


def free_ports() -> list[int]:
    with socket.socket() as first, socket.socket() as second:
        first.bind(("127.0.0.1", 0))
        second.bind(("127.0.0.1", 0))
        return [first.getsockname()[1], second.getsockname()[1]]


def identity(rng: random.Random) -> Settings:
    client, peer = (f"http://127.0.0.1:{port}" for port in free_ports())
    settings = {"name": "one", "data-dir": "data", "listen-client-urls": client, "advertise-client-urls": client,
                "listen-peer-urls": peer, "initial-advertise-peer-urls": peer, "initial-cluster": f"one={peer}"}
    mistakes = [("name", "two"), ("initial-cluster", f"one={client}"), ("listen-peer-urls", client),
                ("listen-client-urls", client.replace("http", "https")), ("advertise-client-urls", "127.0.0.1"),
                ("listen-peer-urls", peer + "/path"), ("initial-cluster", f"one={peer},two={peer}")]
    if rng.random() < 0.2:
        settings.update([rng.choice(mistakes)])
    return list(settings.items())


def generate(rng: random.Random) -> Settings:
    """Half of the values are a key's first, so that about half of the files are valid."""
    keys = rng.sample(sorted(VALUES), rng.randint(1, 3))
    if "Election-Timeout" in keys and "election-timeout" in keys:
        keys.remove("election-timeout")
    settings = identity(rng) + [(key, rng.choice(VALUES[key][:rng.choice([1, None])])) for key in keys]
    rng.shuffle(settings)
    return settings


def as_variables(settings: Settings) -> dict[str, str]:
    return {"ETCD_" + key.upper().replace("-", "_"): value.strip("'[]") for key, value in settings
            if re.fullmatch("[a-z0-9-]+", key) and not re.search("[{ ]|^$", value)}


def run_natively(command: list[str], variables: dict[str, str], folder: Path) -> float | None:
    """Returns the election timeout in seconds once etcd serves clients, or None if it exits."""
    with open(folder / "log", "w") as log, subprocess.Popen(command, cwd=folder, env=variables, stdout=log,
                                                            stderr=log) as etcd:
        try:
            while etcd.poll() is None:
                text = (folder / "log").read_text()
                if re.search("serving (insecure )?client (requests|traffic)", text):
                    found = re.search(r'(?:election = |"election-timeout":")([\d.]+)(m?s)', text)
                    assert found, text
                    return float(found[1]) / (1000 if found[2] == "ms" else 1)
                time.sleep(0.02)
        finally:
            etcd.kill()
    return None


def compare(program: str, etcd: str, seed: int, folder: Path) -> bool:
    """Returns whether etcd starts."""
    rng = random.Random(seed)
    settings = generate(rng)
    path = folder / "config"
    if seed % 4 == 0:
        variables = as_variables(settings)
        path.write_text("".join(f"{name}={value}\n" for name, value in variables.items()))
        election = run_natively([etcd], variables, folder)
    else:
        path.write_text("".join(f"{key}: {value}\n" for key, value in settings))
        election = run_natively([etcd, "--config-file", str(path)], {}, folder)
    (folder / "case.lua").write_text(SCENARIO % (election or 0))
    ours = subprocess.run([program, "run", "case.lua", "--jobs", "1", "--server", "etcd", "--server-binary", etcd,
                           "--server-config", "config"], cwd=folder, capture_output=True, text=True, check=False)
    is_refused = ours.returncode == 2 and re.search(r"--server-config: config:\d+: ", ours.stderr) is not None
    if not (is_refused if election is None else ours.returncode == 0):
        sys.exit(f"FAIL: seed {seed}: etcd {'exits' if election is None else 'starts'} on\n{path.read_text()}"
                 f"{(folder / 'log').read_text()[-600:]}\nbut Faultline says:\n{ours.stdout}{ours.stderr}")
    return election is not None


def main() -> None:
    program, etcd = sys.argv[1:3]
    count = 300 if os.environ.get("FAULTLINE_DEEP") else 12
    first = int(os.environ.get("FAULTLINE_FIRST_SEED", "1"))
    started = 0
    for seed in range(first, first + count):
        with tempfile.TemporaryDirectory() as folder:
            started += compare(program, etcd, seed, Path(folder))
    print(f"etcd started on {started} of {count} files, and Faultline agreed on all")
    if not 0 < started < count:
        sys.exit("FAIL: expected both valid and invalid files")


if __name__ == "__main__":
    main()
