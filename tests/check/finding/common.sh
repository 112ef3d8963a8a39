# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
here=$(cd "$(dirname "$0")" && pwd)
[ "$(uname -m)" = x86_64 ] || { echo "skipped: real programs need x86-64" && exit 77; }
# shellcheck source=tests/helpers.sh
. "$here/../../helpers.sh"
