#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM CC
# wrong.sh PROGRAM CC: compare the diagnoses of deliberately wrong adapters with wrong.txt. None may
# be reported as an invariant violation. Log indexes are replaced by #. REWRITE=1 regenerates the file.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
"$compiler" -std=c11 -O1 -I. -fPIC -shared -o wrong.so "$here/wrong.c"
cp "$here/wrong.py" "$here/one.lua" .

# try CORE MISTAKE: the exit status, and the line that names what was found.
try() {
    status=0
    "$program" run one.lua --seed 1 --core "$1" --core-options "$2" -v >out 2>&1 || status=$?
    echo "${2:-no mistake} [$status]"
    sed -n '/^scenario /{n;s/^/    /;s/[0-9][0-9]*/#/g;p;}' out
}

{
    echo "in C"
    try ./wrong.so ""
    sed -n 's/.*does(node, "\([^"]\{1,\}\)").*/\1/p' "$here/wrong.c" | sort -u | while read -r mistake; do
        try ./wrong.so "$mistake"
    done
    echo
    echo "in Python, by lockstep"
    try 'exec:python3 wrong.py' ""
    sed -n 's/^    "\([^"]*\)": .*/\1/p' "$here/wrong.py" | while read -r mistake; do
        try 'exec:python3 wrong.py' "$mistake"
    done
} >now

if grep -v '^    adapter: the adapter breaks the contract: ' now | grep '^    '; then
    abort "found the findings above, expected that the adapter breaks the contract"
fi
[ "${REWRITE:-}" != 1 ] || cp now "$here/wrong.txt"
diff "$here/wrong.txt" now
finish
