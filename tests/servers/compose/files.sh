#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# files.sh PROGRAM: what a Compose file may say, and the verdicts on small projects.
# shellcheck disable=SC2016 # Compose expands the variables.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
image base base:1 --add "$root/scenarios/compose/sdk" --config '{"Cmd":["sleep","infinity"]}'
mkdir project

# [duration=TIME] with STATUS PATTERN KEYS [OPTION…]: a service with these further keys, from line 4 on.
with() {
    printf 'services:\n  app:\n    image: base:1\n%s\n' "$3" | sed '4,$s/^/    /' >project/compose.yaml
    status=$1 pattern=$2
    shift 3
    gives "$status" "$pattern" run project/compose.yaml --images images --seed 1 --jobs 1 --param "duration=${duration:-3s}" "$@"
    duration=''
}

# Refusals.
with 2 'compose.yaml:4: app: the key "priviliged" is unknown or not supported' 'priviliged: true'
with 2 'compose.yaml:4: found a second key image' 'image: other'
with 2 'compose.yaml:4: the variable UNSET is required: set it' 'user: ${UNSET:?set it}'
with 2 'compose.yaml:4: depends_on: "app" closes a cycle' 'depends_on: [app]'
with 2 'compose.yaml:4: "data" is not declared' 'volumes: [data:/data]'
with 2 'compose.yaml:4: .* lies outside .* --allow-bind' 'volumes: [../images:/images]'
ln -s ../images project/link
with 2 'compose.yaml:4: .* lies outside .* --allow-bind' 'volumes: [./link:/images]'
with 0 'only crashes were checked' 'volumes: [./link:/images:ro]' --allow-bind images
with 2 'compose.yaml:4: command: found "&", but no shell' 'command: true && false'
with 2 'compose.yaml:4: interval: found "5", expected a duration' 'healthcheck: {interval: 5}'
with 2 'compose.yaml:2: app: its image has no user or group "nobody"' 'user: nobody'
with 2 'app has no executable file "missing"' 'command: missing'
with 2 'crash cannot occur' 'labels: [com.antithesis.exclude_from_faults=kill]' --faults crash
with 2 'disk_stall cannot occur' 'labels: [com.antithesis.exclude_from_faults=pause]' --faults clock,disk
with 2 'more than 100000 values with aliases expanded' "x-0: &a0 [a, a, a, a, a, a, a, a]
$(for i in 1 2 3 4 5 6 7; do printf 'x-%d: &a%d [' $i $i && printf '*a%d, ' $((i - 1)) $((i - 1)) $((i - 1)) $((i - 1)) $((i - 1)) && echo ']'; done)"
echo 'services: {app: {image: absent}}' >absent.yaml
gives 2 'docker save $(docker compose -f absent.yaml config --images) -o images.tar' fuzz absent.yaml

# Variables, from a file with a byte order mark and CRLF. The exit shows them, as they are too short to be masked.
printf '\357\273\277A=dot\r\nB="b ${A}" # Comment\r\nC='"'"'$A'"'"'\r\nEMPTY=\r\n' >project/.env
show='command: [sh, -c, "echo $$V; exit 1"]
environment: {V: "$A|${B}|$C|${EMPTY:-d}|${EMPTY-d}|${UNSET:-${A:+nested}}|$$"}'
with 1 'exit status 1 after: dot|b dot|$A|d||nested|\$' "$show"
A=shell && export A
with 1 'after: shell|' "$show"
has 'replay .* --env A@[0-9a-f]\{12\}'
with 1 'after: option|' "$show" --env A=option

# What the report says was not done.
with 1 'user 7 of app was denied access to /etc, which has owner 0:0 and mode 755' 'user: "7"
command: touch /tmp/own /etc/new'
with 1 'user 7 of app was denied access to /etc/passwd,' 'user: "7"
command: sh -c "cat /etc/group; true >>/etc/passwd"'
with 0 '1 held' 'user: "7"
command: sh -c "cat /etc/passwd /proc/self/status >/tmp/own 2>/dev/null; . /usr/lib/sdk.sh; setup_complete"'
! grep 'was denied\|was not read' out || fail "found a note without a cause"
touch project/compose.override.yml
with 0 'warning: compose.override.yml was not read' ''
rm project/compose.override.yml

# Exits and health.
with 0 '1 held' 'command: "true"'
with 0 'which is allowed: app has a restart policy' 'restart: on-failure
command: sh -c "test -e /again && exec sleep infinity; touch /again; exit 3"'
with 1 'app exited unexpectedly: exit status 3' 'restart: on-failure:2
command: sh -c "exit 3"'
with 1 'app exited unexpectedly: .*signal 11' 'restart: always
command: sh -c "kill -SEGV $$$$"'
duration=20s with 1 'the service app keeps restarting 2 minutes after' 'restart: always
command: sh -c "sleep 12; exit 3"' --faults none
with 1 'the service app is not healthy 2 minutes after' 'healthcheck: {test: "test ! -e /ill", interval: 1s}
command: sh -c "sleep 7; touch /ill; exec sleep infinity"' --faults none
with 3 'set-up has not ended after 5 minutes: app has not passed' 'healthcheck: {test: [CMD, "false"], interval: 1m}'
duration=20s with 0 'only exits and health checks were checked' 'healthcheck: {test: [CMD, "true"], interval: 2s}' \
    --faults all --verify
with 0 'exit: 1 planted, 1 detected' 'command: sh -c "while sleep 1; do true; done"' --plant exit

# State survives a new container on a bind, but not on an anonymous volume. /seen shows that there was an earlier start.
keeps='volumes: [./seen:/seen, VOLUME]
command: sh -ec "test ! -e /seen/it || cat /state/it; touch /state/it; sync; touch /seen/it; exec sleep infinity"'
duration=20s with 1 "app exited unexpectedly: .*/state/it" "$(echo "$keeps" | sed s,VOLUME,/state,)" --faults recreate
duration=20s with 0 'injected: .* recreate' "$(echo "$keeps" | sed s,VOLUME,./state:/state,)" --faults recreate
duration=20s with 0 'injected: .* power_off' "$(echo "$keeps" | sed s,VOLUME,/state,)" --faults blackout
echo 'scenario "case" { run = function(c) c[1]:recreate() end }' >case.lua
gives 2 'm1 is not a service of a Compose file' run case.lua --seed 1

# A template from a bind.
mkdir -p project/tests/main
printf '#!/bin/sh\nsleep 1\n' >project/tests/main/anytime_idle
printf '#!/bin/sh\nsleep 2; echo broken >&2; exit 4\n' >project/tests/main/serial_driver_fail
template='command: sh -c ". /usr/lib/sdk.sh; setup_complete; exec sleep infinity"
volumes: [./tests:/opt/antithesis/test/v1:ro]'
with 2 'anytime_idle is not an executable file' "$template"
test_case 'a misspelt test command'
chmod +x project/tests/main/anytime_idle
cp -p project/tests/main/anytime_idle project/tests/main/finaly_check
with 2 'nothing would run the test command .*finaly_check; start its name with finally_' "$template"
rm project/tests/main/finaly_check
chmod -x project/tests/main/anytime_idle
test_case ''
chmod +x project/tests/main/*
with 1 'the command main/serial_driver_fail in app exited with status 4 after: broken' "$template"

test_case 'a test command that never runs'
rm project/tests/main/*
printf '#!/bin/sh\nsleep 1\n' >project/tests/main/parallel_driver_work
cp project/tests/main/parallel_driver_work project/tests/main/finally_check
cp project/tests/main/parallel_driver_work project/tests/main/stray
chmod +x project/tests/main/*
with 0 'unused input: main/stray in app is executable' "$template"
# A finally_ command runs only if every other one has ended by itself.
printf '#!/bin/sh\nexec sleep infinity\n' >project/tests/main/parallel_driver_work
cp project/tests/main/finally_check project/tests/main/eventually_check
set -- fuzz project/compose.yaml --images images --jobs 1 --param duration=10s
gives 0 'unused input: the test command main/finally_check never ran' "$@" --seeds 2
gives 3 'the test command main/finally_check never ran' "$@" --seeds 20
set --
test_case ''

# A driver that never ends is killed for an eventually_ command, and otherwise leaves the run without a verdict.
rm project/tests/main/*
printf '#!/bin/sh\nexec sleep infinity\n' >project/tests/main/singleton_driver_hang
chmod +x project/tests/main/*
with 3 'singleton_driver_hang in app has not ended after 10 minutes' "$template"
printf '#!/bin/sh\nexit 5\n' >project/tests/main/eventually_fail
chmod +x project/tests/main/*
gives 1 '6 violated' run project/compose.yaml --images images --seeds 6 --jobs 1 --param duration=3s

echo 'scenario "case" { run = function(c) c:await_leader() end }' >case.lua
gives 2 'c:await_leader needs members' run case.lua --program sleep --seed 1
finish
