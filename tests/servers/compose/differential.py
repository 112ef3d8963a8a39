# SPDX-License-Identifier: Apache-2.0
# test: BUILD/tests/compose_dump HERE/rules/compose.yaml HERE/postgres/compose.yaml HERE/containers.yaml HERE/networks.yaml
"""differential.py DUMP [FILE...]: Faultline reads Compose files as `docker-compose config` does (conda-forge has it)."""
import json, os, pathlib, shutil, subprocess, sys, tempfile

ENV = """A=one
export B = "two ${A}\\n\\"x\\" \\$A" # comment
C='single $A \\n'
D=plain text # comment
E=
F=a#b
G="first
second"
"""
FILE = r"""
x-a: &a {environment: {FROM: a}, user: "1"}
x-b: &b {user: "2", working_dir: /b}
services:
  variables:
    image: x:${TAG:-1}
    env_file: [.env, {path: missing, required: false}]
    environment:
      PLAIN: $A/${A}x/$$A/$ A/$1/100$
      DEFAULTS: ${E:-d}|${E-d}|${U:-${V:-${A}}}|${U-}|${U:-{x}}
      OTHERS: ${A:+yes}|${E:+yes}|${E+yes}|${U+yes}|${A:?no}
      NUMBER: 7
      TRUTH: true
      S0: True
      S1: yes
      S2: 3.10
      S3: 0027
      S4: 089
      S5: 0x1F
      S6: 0o17
      S7: 0b11
      S8: 1_000
      S9: +5
      S10: -0
      S11: 1e3
      S12: 1.0
      S13: .5
      S14: 1234567.0
      S15: 1e21
      S16: 0.00001
      S17: 1.2.3
      S18: "3.10"
      S19: 12:30
      S20: 123456789012345678901234
      A:
      U:
      FOLDED: >
        a
        b
      NAME: ${COMPOSE_PROJECT_NAME}
  words:
    build: .
    entrypoint: sh -c 'echo "$$A" \ b'
    command: a\ b "c 'd' \"e\"" '' f"g"h ${D}
    environment: [X=1=2, Y=, A]
    volumes: [./here:/a/:ro, "data:/b", /c, {type: volume, source: data, target: /d, read_only: true}]
    depends_on: [variables]
  merged:
    <<: [*a, *b]
    image: x
    entrypoint: []
    command: ["1", "$A"]
    depends_on: {words: {condition: service_completed_successfully}}
  hidden: {image: x, profiles: [debug]}
volumes: {data: }
"""


def is_stored(project: dict, mount: dict) -> bool:
    source = mount.get("source", "")
    options = project.get("volumes", {}).get(source, {}).get("driver_opts", {})
    return "tmpfs" not in (mount["type"], options.get("type")) and not source.endswith("/docker.sock")


def theirs(path):
    files = [f"--file={part}" for part in path.split(":")]
    text = subprocess.run([compose, *files, "config", "--format", "json"], check=True, stdout=subprocess.PIPE, text=True)
    project, result = json.loads(text.stdout.replace("$$", "$")), {}
    for name, service in project["services"].items():
        deploy = service.get("deploy", {})
        replicas = service.get("scale", deploy.get("replicas", 1))
        if replicas == 0:
            continue
        result[name] = {
            "replicas": replicas,
            "memory": int(service.get("mem_limit", deploy.get("resources", {}).get("limits", {}).get("memory", 0))),
            "networks": {k: (v or {}).get("aliases", []) for k, v in service.get("networks", {}).items()},
            "image": service.get("image", f"{project['name']}-{name}"),
            "environment": {k: v for k, v in service.get("environment", {}).items() if v is not None},
            "depends_on": {k: v["condition"] for k, v in service.get("depends_on", {}).items()},
            "mounts": {m["target"].rstrip("/"): (m["type"], m.get("source"), m.get("read_only", False))
                       for m in service.get("volumes", []) if is_stored(project, m)},
            **{key: service.get(key) for key in PLAIN}}
    for service in result.values():
        service["depends_on"] = {k: v for k, v in service["depends_on"].items() if k in result}
    return result


def ours(path):
    containers = {each["name"]: each for each in json.loads(subprocess.check_output([sys.argv[1], path]))}
    return {service["service"]: {
        "replicas": service["replica"], "memory": service.get("memory", 0),
        "networks": {n["key"]: n["aliases"] for n in service["networks"] if n["key"]},
        "image": service["image"], "environment": service["environment"],
        "depends_on": {containers[d["service"]]["service"]: d["condition"] for d in service["depends_on"]},
        "mounts": {m["target"]: (m["type"], m.get("source"), m["read_only"]) for m in service["mounts"] if m["type"] != "tmpfs"},
        **{key: service.get(key) for key in PLAIN}} for service in containers.values()}


PLAIN = ("entrypoint", "command", "user", "working_dir", "hostname", "container_name")
compose = shutil.which("docker-compose")
if not compose:
    print("skipped: found no docker-compose")
    sys.exit(77)
failures = 0
with tempfile.TemporaryDirectory() as work:
    pathlib.Path(work, ".env").write_text(ENV)
    pathlib.Path(work, "compose.yaml").write_text(FILE)
    joined = pathlib.Path(__file__).resolve().parent / "joined"
    for path in [work + "/compose.yaml", f"{joined}/compose.yaml", f"{joined}/compose.yaml:{joined}/override.yaml",
                 *map(os.path.realpath, sys.argv[2:])]:
        expected, found = theirs(path), ours(path)
        assert sorted(expected) == sorted(found), path
        for name in expected:
            for key, value in expected[name].items():
                if found[name][key] != value:
                    failures += 1
                    print(f"{path}: {name}: {key}:\n  found    {found[name][key]}\n  expected {value}")
sys.exit(failures > 0)
