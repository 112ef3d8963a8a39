#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# starts.sh PROGRAM: a container starts as under the kubelet, and a start that fails is explained from evidence.
set -eu
# shellcheck source=tests/servers/kubernetes/common.sh
. "$(dirname "$0")/common.sh"

test_case "a misspelt flag is blamed, after the container's output, and OrderedReady is not"
manifest crash-loop
one_seed 1 '^expect: the bootstrap never ends.*flag provided but not defined: -datadir' 1
cause --datadir 'names datadir'
! grep OrderedReady out || fail "OrderedReady has no part in it"
remedy "$alone; s/--datadir/--data-dir/"

test_case "the variable of a Service replaces a script's default"
manifest service-link "$alone"
one_seed 1 '^likely cause: .*ETCD_PORT.*set enableServiceLinks: false' 1
remedy '/^      containers:/i\      enableServiceLinks: false'

test_case "a script reads the namespace of its service account"
manifest namespace-file "$alone"
one_seed 0 held 1

test_case "a script that fails before it starts the server is a violation, with its output"
edit '/^      containers:/i\      automountServiceAccountToken: false'
one_seed 1 '^expect: the bootstrap never ends.*namespace.*No such file' 1

test_case "a script that loops is named, with its command"
manifest namespace-file "$alone; s|space=.cat.*|until /bin/cat /$(printf %0150d 0) /absent; do usleep 90000; done|"
one_seed 1 '^likely cause: .*the script of store-0 has run ./bin/cat /0*\.\.\.0* /absent. [0-9]* times' 1

test_case "etcd is deleted before it handles SIGTERM"
manifest sound
gives 0 held replay "$here/early_stop.lua" --deployment "$file" --server etcd --images images --seed 1
! grep 'which is allowed' out || fail "the exit was taken for its own"

test_case "etcdctl on a peer port blinds no checker"
manifest sound "s/livenessProbe: .*/startupProbe: {exec: {command: [sh, -c, 'sleep 2; etcdctl --endpoints store-0.peers:2380 member list; true']}, timeoutSeconds: 20}/"
one_seed 0 held 1
! grep unreadable out || fail "its connection was taken for Raft's"

test_case "a claim that only root could write is noted"
manifest no-group "$alone"
one_seed 0 'set securityContext.fsGroup' 1
remedy 's/runAsUser: 1000/&, fsGroup: 1000/'
! grep fsGroup out || fail "the note is still there"

test_case "a claim that is too small is noted"
manifest small-claim "$alone"
one_seed 0 'outgrew the 32 MiB' 1
remedy s/32Mi/1Gi/
! grep outgrew out || fail "the note is still there"

test_case "what Kubernetes rejects is refused"
manifest invalid
one_seed 2 'invalid.yaml:[0-9]*: ' 1
grep -n ' # ' invalid.yaml | while IFS=: read -r line _; do has "invalid.yaml:$line: "; done

test_case "a missing or wrong login is an input error"
manifest login
one_seed 2 '^input error: etcd demands a login; pass --login' 1
option=--login=login/other
one_seed 2 '^input error: etcd refuses the user or password' 1
option=--login=root:opensesame
one_seed 2 'expected the place of the password' 1
! grep opensesame out || fail "the error has the password"

for source in root:WORD /login/root root:login/root; do
    test_case "--login $source"
    option=--login=$source
    one_seed 0 held 1
done

test_case "the usual variables need no option"
manifest login s/WORD/ETCD_ROOT_PASSWORD/
one_seed 0 held 1
manifest login s/PLACE/ETCD_ROOT_PASSWORD_FILE/
one_seed 0 held 1

test_case "an undefined variable in the annotation is named"
manifest login "s/^metadata: {name: store/&, annotations: {x-faultline: 'client: {user: root, password: \$(ABSENT)}'}/"
one_seed 2 'login.yaml:[0-9]*: .*ABSENT' 1
remedy 's|password: ..ABSENT.|password_file: /login/root|'
finish
