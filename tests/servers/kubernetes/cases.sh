#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# cases.sh PROGRAM: mistakes in manifests of etcd are found and explained, and a sound manifest holds.
# Each remedy is applied. FAULTLINE_DEEP adds the unchanged fuzzer, and variants.
set -eu
# shellcheck source=tests/servers/kubernetes/common.sh
. "$(dirname "$0")/common.sh"

test_case "a sound manifest holds"
manifest sound
one_seed 0 held 1 bootstrap=late operation=rollout ending=redeploy audit=catch_up,serve workloads=registers

test_case "OrderedReady blocks the bootstrap"
manifest ordered-ready "s/^  replicas: 3/  podManagementPolicy: OrderedReady\\n&/; $pair"
one_seed 1 'the bootstrap never ends' 1
cause podManagementPolicy: 'set podManagementPolicy: Parallel'
remedy 's/: OrderedReady/: Parallel/'

test_case "a Service hides the pods that are not ready"
manifest unpublished "$pair"
one_seed 1 'the bootstrap never ends' 1
cause '^spec:' 'set publishNotReadyAddresses: true'
remedy '/clusterIP: None/a\  publishNotReadyAddresses: true'

test_case "the liveness probe needs a quorum"
manifest liveness-quorum
one_seed 1 'a probe killed a member that lacked only a quorum' 1 outage=majority
cause livenessProbe: 'livenessProbe fails without a quorum'
grep -B 1 '^expect: ' out >last_row # The run ends at the first kill.
has 'livenessProbe kills it' last_row
is "the kills" 1 "$(grep -c 'livenessProbe kills it' out)"
remedy '/livenessProbe/s|/health|/metrics|'

test_case "the data is on an emptyDir"
manifest empty-dir
one_seed 1 '^likely cause' 1 ending=redeploy
cause 'emptyDir: {}' 'volumeClaimTemplates' # With them it is sound.yaml, which has held above.

test_case "preStop removes the member"
manifest prestop-remove
cat >cut.lua <<'LUA'
scenario "cut off during the hook" { limit = 1*hour, run = function(c)
  sleep(6*s)
  local m = c:followers()[1]
  at("send MsgAppResp", { member = m, nth = 1 }, function() c:isolate(m) end)
  m:delete()
  sleep(10*s)
  c:heal()
end }
LUA
gives 1 'a pod does not recover' replay cut.lua --deployment "$file" --server etcd --images images --seed 1
cause preStop: 'delete the hook'
has 'preStop removed it from the cluster'
manifest sound # It lacks the hook.
gives 0 held replay cut.lua --deployment "$file" --server etcd --images images --seed 1

test_case "a budget lets a majority be evicted"
budget='---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: store}\nspec:\n  selector: {matchLabels: {app: store}}'
manifest sound "\$a $budget\n  minAvailable: 1"
one_seed 1 'an eviction took the quorum' 1 operation=evict
cause minAvailable 'set minAvailable: 2'
remedy 's/minAvailable: 1/minAvailable: 2/'

test_case "a budget without a limit blocks a drain"
manifest sound
add empty-budget
one_seed 1 'a drain never ends' 1 operation=evict
has '^likely cause: .*has no limit.*set maxUnavailable: 1'
remedy 's/^spec: {selector/spec: {maxUnavailable: 1, selector/'

test_case "a budget that needs all pods blocks a drain"
manifest sound
add no-drain
one_seed 1 'a drain never ends' 1 operation=evict
cause minAvailable 'set minAvailable: 2' # As applied above.

test_case "a probe passes too early for an eviction, which ignores minReadySeconds"
# Whether its TCP probe is too early depends on the seed and on etcd's version. With these edits it always is.
manifest weak-probe "s|tcpSocket: {port: peer}|exec: {command: [id]}|; s|args: .etcd, .*|args: [sh, -c, 'sleep 8; exec etcd --config-file /run/config/etcd.yml']|"
one_seed 1 'an eviction took the quorum' 5 operation=evict
cause readinessProbe 'probe something that needs a quorum, with podManagementPolicy: Parallel$'
remedy 's|exec: {command: .id.}|httpGet: {path: /health, port: client}|; /minReadySeconds/a\  podManagementPolicy: Parallel'

test_case "the faults of pods can be chosen"
manifest sound "$alone"
one_seed 0 'pod deleted' 1 faults=delete duration=4

test_case "a pod that is slow to start the server is a member"
manifest sound "$alone; /livenessProbe/d; s/\[etcd\]/[sh, -c, 'sleep 45; exec etcd \"\$@\"', --]/"
one_seed 0 'the members.*store-0' 1
manifest sound "/livenessProbe/d; s/\[etcd\]/[sh, -c, 'case \$HOSTNAME in *2) sleep 35; esac; exec etcd \"\$@\"', --]/"
one_seed 0 'the members.*store-2' 1

test_case "a flag that turns syncs off"
manifest sound "$alone; /--data-dir/a\\        - --unsafe-no-fsync"
one_seed 1 '^likely cause' 1
cause unsafe-no-fsync 'remove that setting'
remedy /unsafe-no-fsync/d

test_case "a claim that is mounted read-only"
manifest sound "$alone; s|mountPath: /data|&, readOnly: true|"
one_seed 1 'the bootstrap never ends' 1
cause readOnly 'is mounted read-only'
remedy 's/, readOnly: true//'

if command -v openssl >/dev/null; then
    openssl req -x509 -newkey ed25519 -nodes -subj /CN=store -addext subjectAltName=IP:127.0.0.1 \
        -keyout key.pem -out cert.pem 2>/dev/null
    # with_tls [FLAG]: the readiness probe asks the client port, for which Faultline's clients have a certificate.
    with_tls() {
        manifest sound "$alone; /client-urls/s/http:/https:/; /readinessProbe/s/port: probes/port: 2379, scheme: HTTPS/
            s|command: .etcd|&, --cert-file=/tls/cert, --key-file=/tls/key${1:+, $1}|
            s|^metadata: {name: store|&, annotations: {x-faultline: 'client: {cert: /tls/cert, key: /tls/key}'}|
            s|mountPath: /data}]|mountPath: /data}, {name: tls, mountPath: /tls}]\\n      volumes: [{name: tls, secret: {secretName: tls}}]|"
        printf '%s\n' --- 'apiVersion: v1' 'kind: Secret' 'metadata: {name: tls}' \
            "data: {cert: $(base64 -w 0 cert.pem), key: $(base64 -w 0 key.pem)}" >>"$file"
    }

    test_case "an HTTPS probe accepts any certificate"
    with_tls
    one_seed 0 held 1

    test_case "an HTTPS probe has no client certificate"
    with_tls --trusted-ca-file=/tls/cert
    one_seed 1 'the bootstrap never ends' 1
    cause readinessProbe 'the kubelet has no client certificate'
    remedy 's/port: 2379, scheme: HTTPS/port: probes/'
fi

if [ -n "${FAULTLINE_DEEP:-}" ]; then
    test_case "a crash alone does not empty an emptyDir"
    manifest empty-dir
    one_seed 0 held 1 faults=crash duration=12

    test_case "a command as the probe, with other names and thresholds"
    manifest sound 's/store/db/g; s/livenessProbe: .*/livenessProbe: {exec: {command: [etcdctl, endpoint, health]}, failureThreshold: 7}/'
    one_seed 1 'lacked only a quorum' 1 outage=partition
    cause livenessProbe: 'livenessProbe fails without a quorum'

    test_case "shrink waits for a pod that does not recover"
    manifest empty-dir
    echo 'scenario "x" { limit = 1*hour, run = function(c)
      c[1]:delete()
      select(2, c:compose()).await_recovery(now())
    end }' >case.lua
    gives 1 ':delete()' shrink case.lua --deployment "$file" --server etcd --images images --seed 1 --time 1us

    for name in ordered-ready unpublished liveness-quorum empty-dir prestop-remove; do
        test_case "the fuzzer finds $name"
        manifest $name
        gives 1 "^likely cause: $file:" fuzz "$file" --server etcd --images images --seeds 12
    done

    test_case "the fuzzer and the claims hold on a sound manifest"
    manifest sound
    gives 0 '^1 scenario: 1 held' fuzz "$file" --server etcd --images images --known shipped # etcd has bugs of its own.
    gives 0 ' 0 did not' run "$root/scenarios/servers/claims" --deployment "$file" --server etcd --images images --seeds 1 \
        --claims
    has '^bootstrap.all .* held$'
fi
finish
