#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# forms.sh PROGRAM: less common forms of a Compose project, from the file to the running services.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
image app app:1
echo 'scenario "up" { seeds = 1, run = function(c) c:compose() sleep(1) end }' >up.lua

test_case "a project's files are inputs, but its folder may hold reports"
mkdir project
cd project
echo 'A=1' >settings
echo '{"a": 1}' >data.json
echo 'services: {a: {image: "app:1", command: [sleep, "100"], env_file: settings, volumes: [".:/app:ro"]}}' >compose.yaml
set -- run ../up.lua --compose compose.yaml --images ../images
for file in compose.yaml settings data.json ../images/app.tar; do
    cp "$file" ../before
    ends_saying 2 'choose another name' "$@" --json "$file"
    cmp -s ../before "$file" || abort "$file changed"
done
for _ in first second; do
    ends 0 "$@" --json report.json --html report.html --junit report.xml --db results.db
done
cd ..

# service STATUS TEXT KEYS [OPTION…]: a service with these keys, in flow style.
service() {
    printf 'services:\n  a: {%s}\n' "$3" >compose.yaml
    status=$1 text=$2
    shift 3
    ends_saying "$status" "$text" run up.lua --compose compose.yaml --jobs 1 "$@"
}
app='image: "app:1", command: [sleep, "100"]'

test_case "what Compose refuses is refused"
service 2 'compose.yaml:2: "typo" is not declared in the top-level networks' "$app, networks: [typo]" --images images
service 2 'create_host_path is false' \
    "$app, volumes: [{type: bind, source: ./absent, target: /x, bind: {create_host_path: false}}]" --images images
service 2 'a second mount at /x' "$app, volumes: ['./project:/x'], tmpfs: /x" --images images

test_case "what Compose accepts has its meaning"
mkdir x y
touch y/last
cat >compose.yaml <<'END'
services:
  a:
    image: app:1
    command: [sleep, "1000"]
    restart: ${UNSET_RESTART:-}
    read_only: Yes
    networks: [default]
    healthcheck: {test: [CMD, "true"], interval: 1s, timeout: 1w}
    extra_hosts: ["h=10.0.0.1,10.0.0.2"]
    volumes: ["undeclared:/x", "./x:/x", {type: bind, source: ./y, target: /x/, bind: {create_host_path: false}}]
END
# shell SERVICE COMMAND…: each command succeeds in its service, in this order.
shell() {
    echo 'scenario "shell" { seeds = 1, run = function(c) local s = c:compose() sleep(1)' >shell.lua
    while [ $# -gt 0 ]; do
        echo "expect(c:exec({ 'sh', '-c', [[$2]] }, { on = s['$1'] }).status == 0)" >>shell.lua
        shift 2
    done
    echo 'end }' >>shell.lua
    ends 0 run shell.lua --compose compose.yaml --images images --jobs 1
}
shell a 'test -e /x/last' a '! touch /new' a 'grep "10.0.0.1 h" /etc/hosts && grep "10.0.0.2 h" /etc/hosts'

test_case "a bind within another service's bind is the same folder"
mkdir -p state/old/deep
echo host >state/old/deep/file
cat >compose.yaml <<END
services:
  writer: {$app, volumes: ["./state/1:/out", "./state/old:/old"]}
  reader: {$app, volumes: ["./state:/all:ro", "./state/old/deep:/deep:ro"]}
  hidden: {$app, volumes: ["./state:/all"], tmpfs: /all/old}
END
shell writer 'echo hello >/out/note && grep host /old/deep/file && echo changed >/old/deep/file' \
    reader 'grep hello /all/1/note && ls /all | grep 1 && ! touch /all/1/new' \
    reader 'grep changed /all/old/deep/file && grep changed /deep/file' \
    hidden 'rm /all/1/note && ! test -e /all/old/deep' writer '! test -e /out/note'
is "the host's file" host "$(cat state/old/deep/file)"

test_case "an image is found by its digest"
python3 - <<'END'
import hashlib, io, json, tarfile

def write(name, files):
    with tarfile.open(name, "w") as out:
        for path, data in files.items():
            entry = tarfile.TarInfo(path)
            entry.size = len(data)
            out.addfile(entry, io.BytesIO(data))

def blob(data):
    layout["blobs/sha256/" + hashlib.sha256(data).hexdigest()] = data
    return {"digest": "sha256:" + hashlib.sha256(data).hexdigest()}

with tarfile.open("images/app.tar") as source:
    files = {entry.name: source.extractfile(entry).read() for entry in source if entry.isfile()}
image = {**json.loads(files["manifest.json"])[0], "RepoTags": None}
files["manifest.json"] = json.dumps([image]).encode()
write("nameless.tar", files)
layout = {}
pinned = blob(json.dumps({"config": blob(files[image["Config"]]), "layers": [blob(files[image["Layers"][0]])]}).encode())
write("pinned.tar", {**layout, "index.json": json.dumps({"manifests": [{"digest": "sha256:" + 64 * "f"}, pinned]}).encode()})
open("digest", "w").write(pinned["digest"])
END
sleeper='command: [sleep, "100"]'
for name in app app:2; do
    service 0 '1 held' "image: '$name@$(cat digest)', $sleeper" --images pinned.tar
    ! grep 'was not checked' said || fail "the digest was there to check"
    service 0 "the digest of a's image was not checked" "image: '$name@$(cat digest)', $sleeper" --images nameless.tar
done
service 0 'was not checked' "image: 'app@$(cat digest)', $sleeper" --images images

test_case "an image is not guessed among several"
service 2 'docker tag app:2@sha256' "image: 'app:2@$(cat digest)', $sleeper" --images images
service 2 'found no image other@' "image: 'other@$(cat digest)', $sleeper" --images images
service 2 'found no image app:1 ' "$app" --images nameless.tar
printf 'services: {a: {image: "a@sha256:%064d"}, b: {image: "b@sha256:%064d"}}' 1 2 >compose.yaml
ends_saying 2 'cannot tell which it is' run up.lua --compose compose.yaml --images nameless.tar
finish
