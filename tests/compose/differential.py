# SPDX-License-Identifier: Apache-2.0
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


def theirs(path):
    text = subprocess.run([compose, "-f", path, "config", "--format", "json"], check=True, stdout=subprocess.PIPE, text=True)
    project, result = json.loads(text.stdout.replace("$$", "$")), {}
    for name, service in project["services"].items():
        result[name] = {
            "image": service.get("image", f"{project['name']}-{name}"),
            "environment": {k: v for k, v in service.get("environment", {}).items() if v is not None},
            "depends_on": {k: v["condition"] for k, v in service.get("depends_on", {}).items()},
            "mounts": {m["target"].rstrip("/"): (m["type"], m.get("source"), m.get("read_only", False))
                       for m in service.get("volumes", [])},
            **{key: service.get(key) for key in PLAIN}}
    return result


def ours(path):
    return {service["name"]: {
        "image": service["image"], "environment": service["environment"],
        "depends_on": {d["service"]: d["condition"] for d in service["depends_on"]},
        "mounts": {m["target"]: (m["type"], m.get("source"), m["read_only"]) for m in service["mounts"] if m["type"] != "tmpfs"},
        **{key: service.get(key) for key in PLAIN}} for service in json.loads(subprocess.check_output([sys.argv[1], path]))}


PLAIN = ("entrypoint", "command", "user", "working_dir", "hostname", "container_name")
compose = shutil.which("docker-compose")
if not compose:
    print("skipped: found no docker-compose")
    sys.exit(77)
failures = 0
with tempfile.TemporaryDirectory() as work:
    pathlib.Path(work, ".env").write_text(ENV)
    pathlib.Path(work, "compose.yaml").write_text(FILE)
    for path in [work + "/compose.yaml", *map(os.path.realpath, sys.argv[2:])]:
        expected, found = theirs(path), ours(path)
        assert sorted(expected) == sorted(found), path
        for name in expected:
            for key, value in expected[name].items():
                if found[name][key] != value:
                    failures += 1
                    print(f"{path}: {name}: {key}:\n  found    {found[name][key]}\n  expected {value}")
sys.exit(failures > 0)
