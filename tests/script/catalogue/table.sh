#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM
# table.sh PROGRAM: the table of bugs in scenarios/servers/README.md is that of the catalogue, and both have every
# reproduction. REWRITE=1 replaces the table.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"

page=$root/scenarios/servers/README.md
(cd "$root" && "$faultline" list --bug-table --server etcd --server-binary "$etcd") >table
awk '/^\| Bug \| Title \|/ { while ((getline row <"table") > 0) print row; is_old = 1 }
    !/^\|/ { is_old = 0 }
    !is_old' "$page" >rewritten
[ "${REWRITE:-}" != 1 ] || cp rewritten "$page"
has '^| Bug | Title |' "$page"
diff "$page" rewritten || fail "the table is out of date; run this test with REWRITE=1"

is 'the reproductions' "$(cd "$root/scenarios/servers/etcd" && printf '%s\n' *-*.lua | sort)" \
    "$(grep -o '[[:alnum:]-]*\.lua' table | sort)"

"$faultline" list --claims >claims
grep 'breaks = ' "$root/scenarios/servers/etcd/known_bugs.lua" | grep -o '[a-z]*\.[a-z-]*' >broken
while read -r claim; do has "^$claim " claims; done <broken
finish
