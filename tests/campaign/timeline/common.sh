# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Builds member.c beside its driver. The arguments are the program and a C compiler.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
if [ "$(uname -m)" != x86_64 ]; then
    echo "skipped: server binaries need x86-64"
    exit 77
fi
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
export XDG_CACHE_HOME="$work/cache"
"$2" -g -o member "$root/tests/campaign/timeline/member.c"
cp "$root/tests/campaign/timeline/driver.lua" .

# write_case BODY [OPTIONS]: in case.lua. The body starts on line 2.
write_case() { printf "scenario 'case' { seeds = 1, %s run = function(c)\n%s\nend }\n" "${2:-}" "$1" >case.lua; }

# on_member STATUS PATTERN ARGUMENT…: like `gives`.
on_member() { gives "$@" --server ./driver.lua; }
