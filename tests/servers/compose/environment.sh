#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, sanitized): PROGRAM
# environment.sh PROGRAM: no output has a value from the environment, and a changed one is noticed.
# shellcheck disable=SC2016 # Compose expands the variables.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
requires gnuplot
image base base:1 --add "$root/scenarios/compose/sdk" --config '{"Cmd":["sleep","infinity"]}'
export TOKEN=canary1 QUOTED='canary"2' PIN=q7z LINES_OF_KEY='canary-first
canary-second'
LONG=canary$(printf '%0300d' 3) && export LONG

# service KEYS
service() {
    printf 'services:\n  app:\n    image: base:1\n    environment: [TOKEN, QUOTED, LONG, LINES_OF_KEY]\n    %s\n' "$1" >compose.yaml
}
# is_clean CASE
is_clean() { ! grep -ra -o '.\{0,60\}canary.\{0,9\}' out reports || fail "$1: found a value"; }
# fails CASE PATTERN ARGUMENT…: a violation, with every report of a campaign and of its replay.
fails() {
    name=$1 wanted_text=$2
    shift 2
    rm -rf reports && mkdir reports
    gives 1 "$wanted_text" run "$@" --images images --seed 1 --jobs 1 --db reports/r.db --html reports/r.html \
        --junit reports/r.xml --json reports/r.json
    cp out reports/console
    gives 1 "$wanted_text" replay "$@" --images images --seed 1 -v --html reports/run.html --trace reports/trace
    is_clean "$name"
}
set -- --param duration=2s

service 'command: [sh, -c, ". /usr/lib/sdk.sh; sometimes \"has $$TOKEN\" true; always \"not $$TOKEN\" false"]'
fails "an assertion" 'not ${TOKEN}' compose.yaml "$@"
service ''
cat >case.lua <<'END'
scenario "prints" { run = function(c)
  local text = c:exec({ "sh", "-c", "echo $TOKEN $LONG" }, { on = c:compose("compose.yaml").app }).stdout
  note(text)
  expect(text == "", text)
end }
END
fails "a scenario's message" '${TOKEN} ${LONG}' case.lua
service 'command: [sh, -c, "env; : $PIN; sleep 6; echo bad login $TOKEN $$LONG; exit 1"]'
fails "a command line, a log and an exit" 'after: bad login ${TOKEN} ${LONG}$' compose.yaml "$@"
has ': ${PIN};'

# A replay line needs the same environment.
cp reports/console out && replays 1 'bad login'
cp reports/console out && (TOKEN=canary9 && replays 2 'variable TOKEN has changed')
is_clean "a changed value"
cp reports/console out && (unset TOKEN && replays 2 'variable TOKEN is not set')

# So do shards. A value that is given as an option, as in the files of 0.4.0, equals its hash.
set -- fuzz compose.yaml --images images --seeds 2 --jobs 1 "$@"
gives 1 '(1 run)' "$@" --shard 1/2 --db 1.db
(TOKEN=canary9 && gives 1 '(1 run)' "$@" --shard 2/2 --db other.db)
gives 2 'different values of the variable TOKEN$' merge 1.db other.db -o merged.db
gives 1 '(1 run)' "$@" --shard 2/2 --db given.db --env TOKEN=canary1
gives 2 'different values of the variable TOKEN$' merge given.db other.db -o merged.db
gives 1 '(2 runs)' merge 1.db given.db -o merged.db

# A bundle.
service ''
echo 'experiment "start" { seeds = 1, run = function(c) c:compose(); record("at", now()) end }' >case.lua
gives 0 '1 held' sweep case.lua --compose compose.yaml --images images -o figures --jobs 1
gives 0 '' bundle figures -o bundle.tar.gz
gzip -dc bundle.tar.gz >reports/bundle.tar
gives 0 '1 matched' verify bundle.tar.gz --compose compose.yaml --images images --jobs 1
is_clean "a bundle"

for key in 'restart: $PIN' 'restart: $LONG' 'user: $TOKEN' 'command: $PIN' 'volumes: [/$TOKEN:/data]' 'hostname: $QUOTED'; do
    service "$key"
    gives 2 '${[A-Z]*}' run compose.yaml --images images --seed 1
    is_clean "an error in $key"
done
finish
