#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# types.sh PROGRAM: the law that a core refuses a setting's value exactly if etcd cannot parse it, as a flag and in YAML.
# etcd runs natively, and always exits before it opens a file or a socket.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../server/common.sh"
echo 'scenario "loads" { seeds = 1, run = function(c) expect(c:client():put("k", "v")) end }' >loads.lua

etcd_refuses() {
    if [ "$1" = flag ]; then
        "$etcd" "--$2=$3" --version >etcd.out 2>&1 || return 0
        return 1
    else
        printf 'listen-peer-urls: "no URL"\n%s: %s\n' "$2" "$3" >own.yml
        "$etcd" --config-file own.yml >etcd.out 2>&1 && abort "etcd has started"
        grep -q 'cannot unmarshal' etcd.out
    fi
}

core_refuses() {
    if [ "$1" = flag ]; then echo "etcd --$2='$3'"; else printf 'name: a\n%s: %s\n' "$2" "$3"; fi >settings
    "$faultline" list loads.lua --server-config settings >out 2>&1 && return 1
    grep -q "$2: etcd takes only" out
}

# URLs and lists of choices have their own rules, and etcd checks the values of the rest only after it has parsed them.
"$etcd" --help 2>&1 | sed -n 's/^ *--\([a-z0-9-]*\) .*/\1/p' |
    grep -v -e '-urls$' -e '^cors$' -e '^proxy' -e '^discovery' -e 'tracing' -e '-state$' -e '^auto-compaction' -e '^v2-' -e '^debug$' \
        -e '^log-level$' -e '^tls-' -e '^config-file$' -e '^heartbeat-interval$' -e '^election-timeout$' | sort -u >flags
draws=60
[ "${FAULTLINE_DEEP:-}" != 1 ] || draws=1000
python3 - "${FAULTLINE_LAW_SEED:-1}" $draws >cases <<'END'
import random, sys
values = ["true", "yes", "maybe", "1", "7", "-7", "1.5", "5s", "5x", '"7"', '"true"']
cases = [(form, flag, value) for form in ("flag", "key") for flag in open("flags").read().split() for value in values]
for case in random.Random(sys.argv[1]).sample(cases, int(sys.argv[2])):
    print(*case)
END

verdicts=
while read -r form name value; do
    if [ "$form" = key ]; then
        etcd_refuses key "$name" '[{}]' || continue          # This version has no such key.
        ! grep -q 'of type \[*\]*string' etcd.out || continue # Go's YAML turns any scalar into text.
    fi
    by_etcd=takes by_core=takes
    ! etcd_refuses "$form" "$name" "$value" || by_etcd=refuses
    ! core_refuses "$form" "$name" "$value" || by_core=refuses
    is "what a core does with the $form $name=$value" $by_etcd $by_core
    verdicts="$verdicts $form:$by_etcd"
done <cases
for verdict in flag:takes flag:refuses key:refuses; do
    case $verdicts in *$verdict*) ;; *) fail "no case gave $verdict" ;; esac
done
finish
