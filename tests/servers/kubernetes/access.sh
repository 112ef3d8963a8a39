#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# access.sh PROGRAM: a manifest holds only if peers and applications can reach the members.
set -eu
# shellcheck source=tests/servers/kubernetes/common.sh
. "$(dirname "$0")/common.sh"

test_case "peers connect through Services that map their port"
manifest mapped-ports "$pair"
one_seed 0 held 1

test_case "the peers' Services have a wrong target"
edit 's/targetPort: 2380/targetPort: 2308/'
one_seed 1 'the bootstrap never ends' 1
has '^likely cause: .*port 7001 of the Service store-.-peer, which leads to no listening pod'

test_case "a client Service has a wrong target"
manifest sound "$alone"
add client-port
one_seed 1 'a client Service leads to no member' 1
cause targetPort 'on which no pod listens; set targetPort: 2379'
remedy 's/targetPort: 2397/targetPort: 2379/'

test_case "a named target has another protocol"
manifest sound "$alone; s/ports: .{name: probes/ports: [{name: api, containerPort: 2379, protocol: UDP}, {name: probes/"
add client
edit 's/targetPort: 2379/targetPort: api/'
one_seed 1 'a client Service leads to no member' 1
remedy 's/protocol: UDP/protocol: TCP/'

test_case "an alias of a name that the manifest lacks is noted"
edit 's/^spec: {selector.*targetPort.*/spec: {type: ExternalName, externalName: peer.default.svc.cluster.local}/'
one_seed 0 'the Service client leads to peer.default' 1

test_case "a client Service selects no pod"
manifest sound "$alone"
add client-selector
one_seed 1 'a client Service leads to no member' 1
cause 'app: stor}' 'give it the selector of the StatefulSet store'
remedy 's/app: stor}/app: store}/'

test_case "a port for metrics that are switched off is only noted"
edit 's/ports: .{port: 2379}/ports: [{name: client, port: 2379}, {name: metrics, port: 9090}/'
one_seed 0 'to port 9090, on which no pod listened' 1

test_case "clients reach only the ready pods of the client Service"
manifest sound "$alone; s|readinessProbe: .*|readinessProbe: {exec: {command: [test, '!', -e, /tmp/unready]}, periodSeconds: 1, initialDelaySeconds: 1}|"
add client
gives 0 '2 held' run "$here/access.lua" --deployment "$file" --server etcd --images images --seeds 1 --jobs 1

test_case "a member advertises its loopback address"
manifest advertised "$alone"
one_seed 1 'advertises no URL that a client can reach' 1
cause advertise-client-urls 'advertise its name under a headless Service'
# shellcheck disable=SC2016 # The kubelet expands it.
remedy 's/localhost/$(POD).peers/'

test_case "a NetworkPolicy blocks the peers"
manifest sound "$pair"
add policy
one_seed 1 'the bootstrap never ends' 1
cause podSelector 'allow ingress on port 2380'
remedy '/podSelector/s/{port: 2379}/&, {port: 2380}/'

test_case "a NetworkPolicy that admits only certain clients is only noted"
manifest sound "$alone"
add client
add policy
edit 's/ingress: .{/&from: [{podSelector: {matchLabels: {role: client}}}], /'
one_seed 0 'the NetworkPolicy store restricts port 2379' 1

test_case "the manifest is for another cluster domain"
manifest domain "$pair"
one_seed 1 'cannot look up store-..peers.default.svc.k8s.example.*pass --cluster-domain k8s.example' 1
option=--cluster-domain=k8s.example
one_seed 0 held 1
finish
