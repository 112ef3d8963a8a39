#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# download.sh NAME [FOLDER]: unpack the distribution's packages of a server into FOLDER (default:
# build/servers/NAME), where --server NAME finds them. Needs no root and starts no service.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
name=${1:-}
case $name in
etcd) packages="etcd-server etcd-client" ;;
*)
    echo "download: found '$name', expected etcd" >&2
    exit 2
    ;;
esac
folder=${2:-$root/build/servers/$name}
[ ! -d "$folder/usr" ] || exit 0
if ! command -v apt-get >/dev/null 2>&1; then
    echo "download: found no apt-get; install $name yourself, or pass --server-binary PATH" >&2
    exit 2
fi

mkdir -p "$folder"
folder=$(cd "$folder" && pwd)
work=$(mktemp -d "$folder/download.XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
echo "downloading $packages into $folder" >&2

# The system's package lists may be missing or outdated, and updating them needs root.
with_own_lists() {
    mkdir -p lists/partial cache
    apt-get -qq -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work/cache" -o Acquire::Retries=3 "$@"
}

# shellcheck disable=SC2086 # The packages are separate words.
if ! { apt-get -qq download $packages || { with_own_lists update && with_own_lists download $packages; }; } >log 2>&1; then
    cat log >&2
    echo "download: apt-get failed; install $name yourself, or pass --server-binary PATH" >&2
    exit 2
fi
for package in ./*.deb; do
    dpkg-deb -x "$package" tree
done
mv tree/usr "$folder/usr" # In one step, so that an interrupted download is repeated.
