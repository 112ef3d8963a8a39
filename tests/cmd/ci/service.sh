#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Stands in for curl, and answers for the CI services' API from the folder $SERVICE:
#
#   package         GitLab's generic package
#   ID.json ID.zip  an artifact of GitHub's; without the second file it has expired
#   status          if it exists, the status of every reply
set -eu
for url; do :; done
case $url in https://service.invalid/*) ;; *) exec /usr/bin/curl "$@" ;; esac

upload=''
while [ $# -gt 0 ]; do
    case $1 in
    -o) out=$2 ;;
    --upload-file) upload=$2 ;;
    esac
    shift
done

reply() { printf %s "$1" && exit; }
serve() { if cp "$SERVICE/$1" "$out" 2>/dev/null; then reply 200; else reply "$2"; fi; }
mkdir -p "$SERVICE"
[ ! -f "$SERVICE/status" ] || reply "$(cat "$SERVICE/status")"
grep -Eq '^(JOB-TOKEN:|Authorization: Bearer) token$' || reply 401

case ${url#https://service.invalid} in
/projects/1/packages/generic/faultline-night/1.0.0/memory.tar)
    [ -n "$upload" ] || serve package 404
    cp "$upload" "$SERVICE/package" && reply 201
    ;;
/repos/team/project) echo '{"default_branch": "main"}' >"$out" && reply 200 ;;
/repos/team/project/actions/artifacts\?name=faultline-night\&per_page=100\&page=*)
    first=$((${url##*=} * 100 - 99))
    echo "{\"artifacts\": [$(cat "$SERVICE"/*.json 2>/dev/null | sed -n "$first,$((first + 99))p" | paste -sd ,)]}" >"$out"
    reply 200
    ;;
/repos/team/project/actions/artifacts/*/zip) serve "$(basename "${url%/zip}").zip" 410 ;;
*) reply 400 ;;
esac
