# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# What the tests' costs depend on, for each script that runs them from the root of the tree.

# Many tests start Python for each check, and a version manager's shim costs five times as much as Python itself.
python=$(python3 -c 'import sys; print(sys.executable)')
[ "$python" = "$(command -v python3)" ] || PATH=$(dirname "$python"):$PATH
export GOCACHE="$PWD/build/go-cache" # Servers that tests download share it with go_build of helpers.sh.
