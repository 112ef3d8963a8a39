# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of experiments, whose arguments are the program and a C compiler. They see the default layout.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
compiler=$2
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
[ -x /usr/bin/python3 ] || skip "needs /usr/bin/python3"
unset PYTHONDONTWRITEBYTECODE
export XDG_CACHE_HOME="$work/.cache"
umask 022
cp "$here"/*.lua .
cp "$root/scenarios/cores/tutorial/snapshots.py" raft.py
echo 'import raft' >adapter.py
adapter='exec:/usr/bin/python3 -S adapter.py'

# sweeps STATUS PATTERN ARGUMENT…
sweeps() {
    wanted=$1 text=$2
    shift 2
    gives "$wanted" "$text" sweep --jobs 1 --tables "$@"
}

on_adapter() { sweeps "$@" --core "$adapter"; }

slow_elections() { sed -i 's/now + self.election/now + 3 * self.election/' raft.py; }

# build_core [ARGUMENT…]: core.so is the tutorial's Raft in C.
build_core() {
    mkdir -p faultline
    cp "$root/sim/world/guest/core.h" faultline
    "$compiler" -fPIC -shared -I. -o core.so "$root/scenarios/cores/tutorial/snapshots.c" "$@"
}
