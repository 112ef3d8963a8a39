#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Run the failure scenarios: install what is missing, build, run, and print the report's path.
# Arguments are passed on to the program: sh scenarios/run.sh --seeds 20 --filter lease
# The exit status is the run's: 0 all held, 1 violated, 2 wrong, 3 not judged.
# -v prints every scenario with its metrics.
# --all, as the first argument, runs every seed instead of a sample.
# --server etcd downloads etcd and tests the same claims on it, beside the built-in core.
# --server with the name of a shipped driver downloads that server and measures them there; a driver's path works too.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
# After an interrupted run, the previous report must not pass for the new one. A server's report has its own name.
rm -f "$root/build/report.json"
case " $* " in *" --server "* | *" --server="*) [ ! -L "$root/build/report.html" ] || rm "$root/build/report.html" ;;
*) rm -f "$root/build/report.html" ;;
esac
sh "$root/scenarios/build.sh"

# The sample is sized for the built-in core, and applies only if the seeds are not chosen otherwise.
quick=yes
for argument; do
    case ${argument%%=*} in --all | --seed | --seeds | --core | --server | --resume | quick) quick= ;; esac
done
[ "${1:-}" != --all ] || shift
if [ -n "$quick" ]; then
    echo "running every scenario on a sample of its seeds; sh scenarios/run.sh --all runs them all" >&2
    set -- --param quick=true "$@"
fi

server='' has_binary='' has_known='' has_page='' has_json='' previous=''
for argument; do
    shift
    case $previous:$argument in # The run starts in another folder.
    --server:/* | *:--server=/* | --server:etcd@* | *:--server=etcd@*) ;;
    --server:*[./]*) argument=$PWD/$argument ;;
    *:--server=*[./]*) argument=--server=$PWD/${argument#*=} ;;
    esac
    set -- "$@" "$argument"
    [ "$previous" != --server ] || server=$argument
    case $argument in
    --server=*) server=${argument#*=} ;;
    --html | --html=*) has_page=yes ;;
    --json | --json=*) has_json=yes ;;
    --server-binary | --server-binary=*) has_binary=yes ;;
    --known | --known=*) has_known=yes ;;
    esac
    previous=$argument
done
set -- scenarios/failures --claims "$@"
case $server in
'' | /* | maelstrom) ;;
etcd@*) "$root/build/faultline" server --get "$server" ;;
etcd | nats) [ -n "$has_binary" ] || sh "$root/scenarios/servers/download.sh" "$server" ;;
*) sh "$root/scenarios/servers/download.sh" "$server" ;; # These need more than one file.
esac

cd "$root"
known=scenarios/servers/$server/known.txt
[ -n "$has_known" ] || [ ! -f "$known" ] || set -- --known "$known" "$@"
status=0 page=build/report.html
[ -z "$server" ] || page=build/report-$$.html
[ -n "$has_page" ] || set -- --html "$page" "$@"
[ -n "$has_json" ] || set -- --json build/report.json "$@"
build/faultline run --brief "$@" || status=$?
if [ -n "$server" ] && [ -f "$page" ]; then
    system=$(sed -n 's|^<title>Faultline: .* held on \(.*\)</title>$|\1|p' "$page" | head -n 1 | tr -cs 'A-Za-z0-9.\n' -)
    mv "$page" "build/report-$system.html"
    page=build/report-$system.html
    [ -e build/report.html ] || ln -sf "${page#build/}" build/report.html
fi
[ ! -f "$page" ] || echo "$page"
exit "$status"
