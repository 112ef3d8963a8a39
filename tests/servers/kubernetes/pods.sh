#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# pods.sh PROGRAM: pods without a server under test.
set -eu
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../compose/common.sh"
mkdir tools
echo 'from tools' >tools/only-in-tools
image box box:test
image tools tools:test --add tools

test_case "the model"
gives 0 '8 held' run "$here/pods.lua" --deployment "$here/pods.yaml" --images images --jobs 1

# broken EDIT PATTERN: pods.yaml with that change never starts, and the cause matches.
broken() {
    sed "$1" "$here/pods.yaml" >pods.yaml
    gives 1 'the bootstrap never ends' fuzz pods.yaml --images images --seeds 1 --jobs 1
    has "^likely cause: $2"
}

test_case "a probe with a wrong path"
broken 's|path: /ready|path: /other|' 'pods.yaml:52: readinessProbe of web-0 has never passed, and ends with HTTP 404'

test_case "an init container that always fails"
broken 's|touch /claim/tried;||' 'pods.yaml:41: initContainers: fail-once of web-0 keeps failing'

# The query of /cgi-bin/to is where it redirects, with SELF for the pod's address and port.
mkdir -p web/www/cgi-bin
cat >web/www/cgi-bin/to <<'END'
#!/bin/sh
printf 'HTTP/1.0 302 Found\r\nLocation: %s\r\n\r\n' "$(echo "${QUERY_STRING:-to}" | sed "s/SELF/$(hostname -i):8080/")"
END
cat >web/www/cgi-bin/endless <<'END'
#!/bin/sh
printf 'HTTP/1.0 200 OK\r\n\r\n%11000s' ''
sleep 5
END
chmod +x web/www/cgi-bin/*
touch web/www/ready
image web web:test --add web
echo 'scenario "boot" { limit = 1*hour, run = function(c) c:compose() end }' >boot.lua

# serves STATUS PATTERN FIELD: a web server with that field in its container.
serves() {
    cat >web.yaml <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "web:test", command: [httpd, -f, -p, "8080", -h, /www], $3}]
END
    gives "$1" "$2" run boot.lua --deployment web.yaml --images images --seeds 1 --jobs 1
}
probes() { serves "$1" "$2" "readinessProbe: {httpGet: {port: 8080, path: '$3'}, periodSeconds: 30}"; }

test_case "a probe follows redirects to its own host"
probes 0 '1 held' '/cgi-bin/to?to?http://SELF/ready'
probes 1 'ends with HTTP 404' '/cgi-bin/to?/missing'
probes 1 'ends with HTTP 404' '/cgi-bin/to?http://SELF/missing'
probes 1 'ends with too many redirects' /cgi-bin/to

test_case "a redirect to another host passes"
probes 0 '1 held' '/cgi-bin/to?http://other.invalid/missing'

test_case "a probe awaits only the start of a long body"
probes 0 '1 held' /cgi-bin/endless

test_case "a hook fails without a response, but not by its status"
serves 0 '1 held' 'lifecycle: {postStart: {httpGet: {port: 8080, path: /missing}}}'
serves 1 '^likely cause: web.yaml:9: postStart' 'lifecycle: {postStart: {httpGet: {port: 8081}}}'

test_case "the fuzzer replaces pods, and replays"
gives 0 'faults injected: .*delete' fuzz "$here/pods.yaml" --images images --seeds 1 --jobs 1 --faults delete --verify -v

test_case "a Compose file has no pods"
echo 'services: {a: {image: "box:test", command: sleep 1000}}' >compose.yaml
echo 'scenario "case" { run = function(c) c:compose().a:delete() end }' >case.lua
"$faultline" run case.lua --compose compose.yaml --images images --seeds 1 -v >out 2>&1 || true
has 'only a Kubernetes manifest'
finish
