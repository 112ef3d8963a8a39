# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# For a test that changes its arguments before it sources helpers.sh: source this first. See the top of helpers.sh.
[ -n "${BASH_VERSION:-}" ] || exec bash --posix +B -O xpg_echo "$0" "$@"
