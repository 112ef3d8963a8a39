#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# https.sh PROGRAM: strings with HTTPS present a client's certificate only on request.
set -eu
# shellcheck source=tests/servers/raft_rules/common.sh
. "$(dirname "$0")/../raft_rules/common.sh"
cp "$here/secure.py" .
echo 'scenario "s" { seeds = 1, run = function(c)
    local cli = c:client() c:await_healthy() expect(cli:put("k", "v")) expect(cli:get("k") == "v") end }' >case.lua

# serves STATUS MODE FIELDS
serves() {
    test_case "a server that $2 certificates, with { $3 }"
    echo "return { start = './secure.py $2', tls = true, cluster = { members = 1 }, tolerates = { crash = false }, $3
        put = 'PUT https://:8443/{key} {value}', get = 'GET https://:8443/{key}' }" >driver.lua
    gives "$1" '' run case.lua --server driver.lua
}

serves 0 refuses ''
serves 2 refuses 'client_certificate = true,'
serves 0 demands 'client_certificate = true,'
serves 2 demands ''
finish
