#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# specification.sh PROGRAM: keys that are read, noted or refused; networks; and projects of several files.
# shellcheck disable=SC2016 # Compose expands the variables.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
image base base:1 --config '{"Cmd":["sleep","infinity"]}'
mkdir -p project/parts

# fuzzes STATUS PATTERN [ARGUMENT…]
fuzzes() {
    status=$1 pattern=$2
    shift 2
    gives "$status" "$pattern" fuzz project/compose.yaml "$@" --images images --seeds 1 --jobs 1 --faults none --param duration=1s
}
# app KEYS [LINE…]: a service on line 2, and what follows it.
app() {
    keys=$1
    shift
    printf '%s\n' services: "  app: {image: 'base:1', $keys}" "$@" >project/compose.yaml
}

echo "networks"
gives 0 '4 held' run "$here/networks.lua" --compose "$here/networks.yaml" --images images --jobs 1
subnet='networks: {default: {ipam: {config: [{subnet: 172.28.0.0/30}]}}}'
app 'scale: 2' "$subnet" && fuzzes 2 'compose.yaml:3: subnet: has too few addresses'
app 'networks: {default: {ipv4_address: 172.29.0.2}}' "$subnet" && fuzzes 2 'compose.yaml:2: ipv4_address: lies outside'

echo "ignored keys and unset variables are noted"
app 'cpu_shares: 1, tty: true, privileged: false, cap_add: [IPC_LOCK], environment: {A: $NO_DATA, B: "${NO_LOG:-}"}'
fuzzes 0 'ignored, .*: cpu_shares (compose.yaml:2)'
has 'not set.*: NO_DATA (compose.yaml:2)'
! grep 'warning.*\(privileged\|NO_LOG\)' out || fail "found a note without a cause"

echo "a CPU limit slows its service"
for limit in 'cpus: 0.001' 'deploy: {resources: {limits: {cpus: "0.001"}}}'; do
    app "$limit, command: [sh, -c, 'while :; do : </dev/null; done']"
    fuzzes 0 'a processor was saturated'
done

echo "all refusals are named"
app 'restart: never, volumes: [../a:/a, ../b:/b]' "$(seq -f '  s%g: {image: x, devices: [a], network_mode: host}' 20)"
fuzzes 2 'compose.yaml:22: s20: the key "devices"'
is "refusals" 43 "$(grep -c 'compose.yaml:[0-9]' out)"

# both KEYS KEYS: two services, on lines 2 and 3.
both() { app "$1" "  other: {image: 'base:1', $2}"; }

test_case "two containers cannot have one name"
both 'container_name: db' 'container_name: db' && fuzzes 2 'compose.yaml:3: container_name: other uses "db", which app'
both 'container_name: db' 'container_name: db, profiles: [debug]' && fuzzes 0 '1 held'

test_case "two containers cannot publish one port"
for entry in '"80:81"' '"127.0.0.1:80:80/tcp"' '"[::1]:80:80"' '"79-81:79-81"' '"${NO_PORT:-80}:80"' '{published: 80, target: 1}'; do
    both 'ports: ["80:80"]' "ports: [$entry]" && fuzzes 2 "compose.yaml:3: ports: other publishes the host's port 80, which app"
done
app 'ports: ["80:80"], scale: 2' && fuzzes 2 'compose.yaml:2: ports: the replicas of app'

test_case "ports that Docker can publish together"
both 'ports: [80, "80:80", "80:80", "0:1", "127.0.0.1:81:80", "127.0.0.1::80", "0.0.0.0:82:80"]' \
    'ports: [80, "80:80/udp", "0:1", "127.0.0.2:81:80", "127.0.0.1::80", "[::1]:82:80", "80-90:80"]'
fuzzes 0 '1 held'
both 'ports: ["80:80"], command: "true"' 'ports: ["80:80"], depends_on: {app: {condition: service_completed_successfully}}'
fuzzes 0 '1 held'
test_case ''

echo "unquoted values"
app 'environment: {A: True, B: 3.10, C: 0027, D: "3.10"}, command: [sh, -c, "echo $$A $$B $$C $$D; exit 1"]'
fuzzes 1 'after: true 3.1 23 3.10'

echo "limits"
hog='command: [awk, "BEGIN { for (i = 0; i < 24; i++) { a[i] = sprintf(\"%1000000d\", i); system(\"sleep 0.2\") } }"]'
app "mem_limit: 16m, $hog" && fuzzes 1 '16 MiB'
app "mem_limit: 64m, $hog" && fuzzes 0 '1 held'
app 'deploy: {restart_policy: {condition: on-failure}}, command: [sh, -c, "test -e /a || ! touch /a"]'
fuzzes 0 'app has a restart policy'
app 'ulimits: {nofile: {soft: 20, hard: 30}}, command: [sh, -c, "echo $$(ulimit -n) $$(ulimit -Hn); exit 1"]'
fuzzes 1 'after: 20 30'

echo "configs and secrets without a file"
app 'configs: [{source: a, mode: 0440}], secrets: [b], command: [sh, -c, "echo $$(stat -c %a /a; cat /a /run/secrets/b); exit 1"]' \
    'configs: {a: {content: "text "}}' 'secrets: {b: {environment: TOKEN}}'
(export TOKEN=canary1 && fuzzes 1 'after: 440 text ${TOKEN}')

echo "hooks and health checks"
app 'post_start: [{command: touch /up, user: root}], healthcheck: {test: test -e /up, interval: 1s}' && fuzzes 0 '1 held'
app 'post_start: [{command: "false"}]' && fuzzes 3 'post_start of app (line 2) ended with status 1'
app 'post_start: [{command: id, user: "7"}]' && fuzzes 2 'compose.yaml:2: app: post_start: another user'
app 'healthcheck: {test: [CMD, curl]}' && fuzzes 2 'compose.yaml:2: healthcheck: app has no executable file "curl"'
slow='command: [sh, -c, "sleep 4; touch /up; sleep 1d"], healthcheck: {test: test -e /up, interval: 1s'
waits='  next: {image: "base:1", depends_on: {app: {condition: service_healthy}}}'
app "$slow, retries: 2}" "$waits" && fuzzes 0 'would have failed: app was unhealthy while next waited'
app "$slow, retries: 9}" "$waits" && fuzzes 0 '1 held'
! grep 'would have failed' out || fail "app was never unhealthy"

echo "override files"
app 'environment: {A: 1, B: 1, C: 1}, command: [sh, -c, "echo $$A,$$B,$$C.; exit 1"]'
echo 'services: {app: {environment: {B: 2, C: !reset null}}}' >project/more.yaml
fuzzes 1 'after: 1,2,\.' project/more.yaml
replays 1 'after: 1,2,\.'
gives 2 'docker compose -f project/compose.yaml -f project/more.yaml config' run "$here/networks.lua" \
    --compose project/compose.yaml --compose project/more.yaml
fuzzes 2 ': project/none.yaml: No such file' project/none.yaml

echo "extends and include keep places, and obey --allow-bind"
printf 'services:\n\n  part: {image: "base:1", user: nobody}\n' | tee outside.yaml >project/parts/part.yaml
app '' 'include: [parts/part.yaml]' && fuzzes 2 'project/parts/part.yaml:3: part: its image has no user'
app '' 'include: [../outside.yaml]' && fuzzes 2 'compose.yaml:3: .* lies outside'
app 'extends: {file: ../outside.yaml, service: part}' && fuzzes 2 'compose.yaml:2: .* lies outside'
fuzzes 2 'compose.yaml:2: app: its image has no user' --allow-bind .
app 'extends: {file: ., service: part}' && fuzzes 2 'compose.yaml:2: .*Is a directory'
app 'extends: app' && fuzzes 2 'compose.yaml:2: extends: .* closes a cycle'
app '' 'include: [compose.yaml]' && fuzzes 2 'compose.yaml:3: include: .* closes a cycle'

echo "an included file belongs to the campaign's identity"
app '' 'include: [parts/part.yaml]'
sed -i s/nobody/7/ project/parts/part.yaml && fuzzes 0 '1 held' --db r.db
fuzzes 0 '1 held' --db r.db --resume
sed -i s/7/8/ project/parts/part.yaml && fuzzes 2 'services' --db r.db --resume

echo "a replay keeps hundreds of variables unset"
app "command: [sh, -c, 'echo is $(seq -s '' -f '${VARIABLE_%g:-}' 600)empty; exit 1']"
fuzzes 1 'after: is empty'
(export VARIABLE_600=not && replays 1 'after: is empty')
finish
