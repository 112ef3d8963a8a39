#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
# exports.sh PROGRAM: a start script's variable applies exactly if the shell would export it.
set -eu
# shellcheck source=tests/helpers.sh
. "$(dirname "$0")/../../helpers.sh"

# has_election_timeout SECONDS LINES
has_election_timeout() {
    printf '%b\netcd --name a\n' "$2" >start.sh
    echo "scenario 'e' { run = function(c) expect(c:client():put('k', 'v')) expect(E == $1) end }" >e.lua
    gives 0 'held' run e.lua --seeds 1 --server-config start.sh
}

test_case "exported variables"
has_election_timeout 5 'set -ea\nETCD_ELECTION_TIMEOUT=5000'
has_election_timeout 5 'cd /var && export ETCD_ELECTION_TIMEOUT=5000'
has_election_timeout 5 'cd /var || exit 1; export ETCD_ELECTION_TIMEOUT; ETCD_ELECTION_TIMEOUT=5000'
has_election_timeout 5 'set -o allexport\nETCD_ELECTION_TIMEOUT=5000'

test_case "other variables"
has_election_timeout 1 'set -e\nETCD_ELECTION_TIMEOUT=5000'
has_election_timeout 1 'set -a\nset +a\nETCD_ELECTION_TIMEOUT=5000'

test_case "the host decides whether etcd gets a variable"
printf 'mkdir data || export ETCD_ELECTION_TIMEOUT=5000\netcd --name a\n' >start.sh
gives 2 'start.sh:1: found "||"' run e.lua --server-config start.sh
printf 'export ETCD_ELECTION_TIMEOUT=5000\nsudo etcd --name a\n' >start.sh
gives 2 'start.sh:1: ETCD_ELECTION_TIMEOUT: .*sudoers' run e.lua --server-config start.sh

test_case "a missing backslash is named"
printf 'etcd --name a\n  --election-timeout 5000\n' >start.sh
gives 2 'start.sh:2: .*a backslash must' run e.lua --server-config start.sh
finish
