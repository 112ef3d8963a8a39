#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# secrets.sh PROGRAM: no source of secrets reaches any output, even if a program prints the value.
# shellcheck disable=SC2016 # Compose and the simulated shell expand the variables.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/common.sh"
image base base:1 --config '{"Cmd":["sleep","infinity"]}'

# hides NAMES ARGUMENT…: the campaign fails with the program's last line, and every output has the names in the values' place.
hides() {
    names=$1
    shift
    rm -rf made && mkdir made
    GITHUB_STEP_SUMMARY=made/step gives 1 'exit status 1' "$@" --images images --seeds 1 --db made/r.db --json made/r.json \
        --html made/r.html --junit made/r.xml --summary made/r.txt
    cp out made/console
    gives 1 'exit status 1' replay last -v --html made/run.html --export made/run.csv --trace made/run.trace \
        --perfetto made/run.json
    cp out made/events
    for name in $names; do
        for file in console r.json r.html r.xml events run.html; do has "{$name}" made/$file; done
    done
    for file in made/*; do lacks 'walrus\|d2FscnVz' "$file"; done
}

test_case "the environment, .env, env_file and both kinds of secrets"
cat >compose.yaml <<'END'
services:
  app:
    image: base:1
    command: [sh, -c, 'sleep 1; echo $$A $$B $$FROM_FILE $$(cat /run/secrets/in_file /run/secrets/in_variable) $$(printf $$B | base64); exit 1']
    environment: {A: $INHERITED, B: $FROM_DOTENV}
    env_file: app.env
    secrets: [in_file, in_variable]
secrets:
  in_file: {file: password.txt}
  in_variable: {environment: FOR_SECRET}
END
export INHERITED=walrus-1 FOR_SECRET=walrus-2
echo FROM_DOTENV=walrus-3 >.env
echo FROM_FILE=walrus-4 >app.env
echo walrus-5 >password.txt
hides 'INHERITED FROM_DOTENV FROM_FILE in_file' fuzz compose.yaml --faults none --param duration=5s

test_case "a Kubernetes Secret, as a variable and as a file"
cat >pod.yaml <<'END'
{apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {plain: walrus-6}, data: {encoded: d2FscnVzLTc=}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: app}
spec:
  serviceName: app
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      containers:
      - name: app
        image: base:1
        command: [sh, -c, 'sleep 1; echo $A `cat /login/encoded`; exit 1']
        env: [{name: A, valueFrom: {secretKeyRef: {name: login, key: plain}}}]
        volumeMounts: [{name: login, mountPath: /login}]
      volumes: [{name: login, secret: {secretName: login}}]
END
hides 'login/plain login/encoded' fuzz pod.yaml --faults none --param duration=5s
finish
