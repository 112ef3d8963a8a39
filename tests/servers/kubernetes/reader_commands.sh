#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# reader_commands.sh PROGRAM: every command takes a manifest, and no output has the value of a Secret.
# shellcheck disable=SC2016 # The containers expand the variables.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../compose/common.sh"
requires gnuplot
image base base:1 --config '{"Cmd":["sleep","infinity"]}'

encoded=$(printf canary-one | base64)
cat >secret.yaml <<END
apiVersion: v1
kind: Secret
metadata: {name: login}
data: {one: $encoded}
stringData: {two: "canary-two\ncanary-three\n", long: $(yes canary | head -n 40 | tr -d '\n')x}
END

# pods SCRIPT [INIT_IMAGE]: writes pods.yaml, whose first container is a sidecar without an image.
pods() {
    cat >pods.yaml <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: app}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      initContainers: [${2:+"{name: prepare, image: '$2'}"}]
      containers:
      - {name: metrics, image: "exporter:1"}
      - name: app
        image: base:1
        command: [sh, -c, '$1', \$(ONE)]
        env: [{name: ONE, valueFrom: {secretKeyRef: {name: login, key: one}}}]
        volumeMounts: [{name: login, mountPath: /login}]
      volumes: [{name: login, secret: {secretName: login}}]
END
}

# "Y2FuYXJ5" is "canary" in Base64.
is_clean() { ! grep -raE -o '.{0,60}(canary|Y2FuYXJ5).{0,9}' out reports || fail "found a value"; }

test_case "a missing image names the command that saves all but the sidecar's"
pods 'sleep 9999' tools:2
gives 2 'pods.yaml:13: app-0: found no image base:1' fuzz pods.yaml secret.yaml
has '^  docker save base:1 tools:2 -o images.tar$'
gives 2 'pods.yaml:9: app-0: found no image tools:2' fuzz pods.yaml secret.yaml --images images

test_case "logs, command lines and messages hide a Secret"
pods 'env; cat /login/*; echo; base64 /login/one; base64 /login/long; exec sleep 9999'
cat >case.lua <<'END'
scenario "prints" { run = function(c)
  local services = c:compose()
  local script = "echo $ONE $(cat /login/two) $(base64 /login/one)"
  local text = c:exec({ "sh", "-c", script }, { on = services["app-0"] }).stdout
  note(text)
  expect(text == "", text)
end }
END
mkdir reports
hidden='${login/one} ${login/two} ${login/two} ${login/one}'
set -- case.lua --deployment pods.yaml --deployment secret.yaml --images images --seed 1
gives 1 "$hidden" run "$@" --jobs 1 --db reports/r.db --html reports/r.html --junit reports/r.xml --json reports/r.json
has 'sidecars of app are left out.*metrics (pods.yaml:11)'
cp out reports/console
gives 1 'ONE=${login/one}' replay "$@" -v --html reports/run.html --trace reports/trace --perfetto reports/perfetto
is_clean

test_case "explain and shrink hide a Secret"
for command in explain shrink; do
    "$faultline" $command "$@" --jobs 1 --time 1us >out 2>&1 || true
    has 'seed 1'
    is_clean
done

test_case "the replay line works"
cp reports/console out && replays 1 "$hidden"

test_case "either name of the option resumes a campaign"
gives 1 "$hidden" run --resume --db reports/r.db
gives 1 "$hidden" run case.lua --compose pods.yaml:secret.yaml --images images --seed 1 --resume --db reports/r.db

test_case "a bundle has no Secret, and is verified with the user's files"
echo 'experiment "start" { seeds = 1, run = function(c) c:compose(); record("at", now()) end }' >case.lua
set -- --deployment pods.yaml --deployment secret.yaml --images images --jobs 1
gives 0 '1 held' sweep case.lua "$@" -o figures
gives 0 '' bundle figures -o bundle.tar.gz
gzip -dc bundle.tar.gz >reports/bundle.tar
gives 0 '1 matched' verify bundle.tar.gz "$@"
is_clean

test_case "a refusal hides a Secret"
sed -i 's|^    spec:|&\n      hostAliases: [{ip: canary-one}]|' pods.yaml
gives 2 'ip: found "${login/one}"' fuzz pods.yaml secret.yaml --images images
is_clean

test_case "options that would have no effect are refused"
gives 2 'only to Compose files' fuzz pods.yaml secret.yaml --env A=1

test_case "a path may be JSON"
printf '{"apiVersion": "v1", "kind": "Pod"}' >pod.JSON
gives 2 'pod.JSON:1: .*--server-config' fuzz pod.JSON
finish
