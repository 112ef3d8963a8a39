# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# For a test with the arguments PROGRAM [etcd]: sets the positional parameters to the options that select that target.
tests=$(cd "$(dirname "$0")" && pwd)
target=${2:-}
if [ -n "$target" ]; then
    # shellcheck source=tests/servers/server/common.sh
    . "$tests/../../servers/server/common.sh"
    set -- --server etcd --server-binary "$etcd"
else
    # shellcheck source=tests/helpers.sh
    . "$tests/../../helpers.sh"
    set --
fi

# Copies the diagnosis from `out` to `why`.
cut_diagnosis() { awk '/^why: /{ is_in = 1; print; next } is_in && /^     /{ print; next } { is_in = 0 }' out >why; }
