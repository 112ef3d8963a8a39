#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# run.sh EXAMPLE [run|fuzz] [OPTION…]: download what an example needs, without root, and run it.
# EXAMPLE is tutorial, clients, patroni or kubernetes. The options go to faultline, and so does the exit status.
set -eu
here=$(dirname "$0")
faultline=${FAULTLINE:-$here/../../build/faultline}
[ -x "$faultline" ] || faultline=faultline
example=${1:-}
case $example in
tutorial) package='' file=workers.lua fuzzed=workers.lua options='' ;;
clients) package=python-etcd3 file=reconnect.lua fuzzed='' options='' ;;
patroni) package=patroni file=failover.lua fuzzed=steady.lua options='--program sh --program sleep --program locale' ;;
kubernetes) package=kube-apiserver file=failures.lua fuzzed=steady.lua options='--program sh --program sleep --program openssl' ;;
*)
    echo "run.sh: found '$example', expected tutorial, clients, patroni or kubernetes" >&2
    exit 2
    ;;
esac
shift
command=run
case ${1:-} in run | fuzz) command=$1 && shift ;; esac
[ "$command" = run ] || file=$fuzzed
[ -n "$file" ] || { echo "run.sh: $example measures single faults, and cannot be fuzzed" >&2 && exit 2; }

case " $* " in *" --server-binary"*) ;; *) command -v etcd >/dev/null || "$faultline" server --get etcd >&2 ;; esac
if [ -n "$package" ]; then
    "$faultline" server --get "$package" >&2
    options="--mount $package --seed-time 5min $options"
fi
set -x
# shellcheck disable=SC2086 # The options are separate words.
exec "$faultline" "$command" "$here/$example/$file" --server etcd --program python3 --mount "/app=$here/$example" \
    $options "$@"
