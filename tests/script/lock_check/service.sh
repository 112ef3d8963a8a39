# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of client_check on etcd, which run service.py.
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../../servers/server/common.sh"
requires python3
export XDG_CACHE_HOME="$work/cache"
mkdir src
cp "$here/service.py" src
within=20

# checks STATUS PATTERN [OPTION…]: the check of case.lua.
checks() {
    wanted_status=$1 wanted_line=$2
    shift 2
    on_etcd "$wanted_status" "$wanted_line" fuzz case.lua --program python3 --mount /app=./src --jobs 1 "$@"
}

# serves STATUS VERDICT ROLE FLAW ROW [OPTIONS]
serves() {
    test_case "$3 $4: $5"
    case $3 in
    lock) sign='acquired = "^became leader"' ;;
    register) sign='registers = "/services/api/"' ;;
    watch) sign='watches = "/config", shows = "^config is (.*)", value = [[{"port": 102, "share": "{value}%"}]]' ;;
    work) sign='working = "^done"' ;;
    esac
    echo "client_check { 'python3', '-IS', '/app/service.py', '$3', '$4', $sign, within = $within, ${6:-} }" >case.lua
    checks "$1" "$5.*$2" --filter "$5"
}
