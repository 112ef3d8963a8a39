#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# download.sh NAME [FOLDER]: unpack the distribution's packages of a server into FOLDER (default:
# build/servers/NAME), where --server NAME finds them. Needs no root and starts no service.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
name=${1:-}
case $name in
etcd) packages="etcd-server etcd-client" ;;
nats) packages="nats-server" ;;
redis) packages="redis-server redis-tools" ;;
zookeeper)
    packages="libzookeeper-java libslf4j-java libcommons-cli-java libcommons-io-java"
    [ -x /usr/bin/java ] || packages="$packages default-jre-headless"
    ;;
*)
    echo "download: found '$name', expected etcd, nats, redis or zookeeper" >&2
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

# fetch APT-GET: downloads the packages, and those of their dependencies that are not installed.
# shellcheck disable=SC2086 # The packages are separate words.
fetch() {
    missing=
    case $name in redis | zookeeper)
        "$@" --simulate --no-install-recommends install $packages >plan || return
        missing=$(sed -n 's/^Inst \([^ ]*\) (.*/\1/p' plan)
        ;;
    esac
    "$@" download $packages $missing
}

if ! { fetch apt-get -qq || { with_own_lists update && fetch with_own_lists; }; } >log 2>&1; then
    cat log >&2
    echo "download: apt-get failed; install $name yourself, or pass --server-binary PATH" >&2
    exit 2
fi
for package in ./*.deb; do
    dpkg-deb -x "$package" tree
done
# The JRE's installation script would create this link.
if [ -x tree/usr/lib/jvm/default-java/bin/java ]; then
    mkdir -p tree/usr/bin
    ln -sf ../lib/jvm/default-java/bin/java tree/usr/bin/java
fi
for part in etc lib; do
    if [ -d "tree/$part" ]; then cp -a "tree/$part" "$folder/"; fi
done
mv tree/usr "$folder/usr" # In one step, so that an interrupted download is repeated.
