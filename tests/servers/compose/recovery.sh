#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# recovery.sh PROGRAM: the state in which the fuzzer and scenarios leave services, and the names that reach them.
# shellcheck disable=SC2016 # Compose expands the variables.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
image base base:1 --config '{"Cmd":["sleep","infinity"]}'

# db SCRIPT [KEYS]
db() { echo "services: {db: {image: 'base:1', command: [sh, -c, '$1'], ${2:-}}}" >compose.yaml; }
# fuzzed CASE STATUS PATTERN FAULTS
fuzzed() {
    echo "case: $1"
    gives "$2" "$3" fuzz compose.yaml --images images --seed 1 --jobs 1 --faults "$4"
}
# scripted CASE STATUS PATTERN BODY [OPTION…]
scripted() {
    echo "case: $1"
    echo "scenario 'case' { run = function(c) local all = c:compose 'compose.yaml'; local db = all.db; $4 end }" >case.lua
    wanted_status=$2 wanted_text=$3
    shift 4
    gives "$wanted_status" "$wanted_text" run case.lua --images images --seed 1 --jobs 1 "$@"
}
locks='test ! -e /lock || { echo already running; exit 0; }; touch /lock; exec sleep 1d'
checked='healthcheck: {test: test ! -e /ill, interval: 5s}'

db "$locks" "$checked"
fuzzed "a server gives up after a crash" 1 'db is not healthy, .*after: already running' crash
scripted "the same as a scenario's last step" 1 'db is not healthy' 'db:crash() db:restart()'
scripted "a scenario leaves it down" 0 '1 held' 'db:crash()'
db "$locks"
fuzzed "it might be a job" 3 'db exited with status 0 soon after a restart' crash
db "$locks" 'restart: always'
fuzzed "it restarts for ever" 1 'db keeps restarting' crash
db 'sleep 7' 'restart: always'
fuzzed "a worker exits after each round" 0 'its policy restarted it' all
db 'sleep 9'
fuzzed "a job starts again" 0 'taken for a one-time job' crash
db 'while sleep 1; do true; done' 'restart: always'
scripted "a restart policy hides no planted exit" 0 'exit: 1 planted, 1 detected' 'sleep(5)' --plant exit

db 'sleep 47; touch /ill; exec sleep 1d' "$checked"
fuzzed "unhealthy after it has recovered, and between two checks" 1 'db is not healthy' none
scripted "unhealthy at a scenario's end" 1 'db is not healthy' 'sleep(40)'
scripted "a fault stays in effect" 0 'db need not recover' 'sleep(40) db:pause()'
db 'sleep 47; touch /ill; sleep 60; rm /ill; exec sleep 1d' "$checked"
fuzzed "unhealthy for a while" 0 '1 held' none

db 'sleep 8; echo x >/data/file; echo giving up; exit 1' 'volumes: [/data], x-faultline: {exits: {disk_error: giving up}}'
scripted "a declared message" 0 'which is allowed: its disk returned' 'db:disk { error = { write = 1 } } sleep(5)'
scripted "the same without its cause" 1 'db exited unexpectedly' 'sleep(5)'
db true 'x-faultline: {exits: {final: gone}}'
fuzzed "an unknown state" 2 'compose.yaml:1: final: found "gone"' none
db true 'x-faultline: {exits: {stop: [256]}}'
fuzzed "an impossible status" 2 'compose.yaml:1: stop: expected an exit status' none

cat >compose.yaml <<'END'
services:
  m1: &web {image: "base:1", command: httpd -f -h /etc, networks: {default: {aliases: [pool]}}}
  a1: *web
  m2-1: *web
  job: {image: "base:1", command: "true", healthcheck: {test: "true"}}
  db: {image: "base:1", depends_on: {job: {condition: service_completed_successfully}}}
END
scripted "services hide the simulation's names" 0 '1 held' 'for _, name in ipairs { "m1", "a1", "m2-1" } do
    expect(c:exec({ "wget", "-qO-", name .. "/hostname" }, { on = db }).stdout == name .. "\\n") end'
scripted "an alias has each running service" 0 '1 held' 'local function count()
    return select(2, c:exec({ "nslookup", "-type=a", "pool" }, { on = db }).stdout:gsub("Name:", "")) end
    expect(count() == 3) all.m1:crash() expect(count() == 2)'
finish
