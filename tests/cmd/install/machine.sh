#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# machine.sh [RELEASE…]: on a bare Debian 12 (bookworm), 13 (trixie) and testing, clone this repository, run the
# README's first command, then install, use and uninstall Faultline, from source and as an archive. A package
# is built on this host, and tried on its release. Needs root, debootstrap, lintian, micromamba and a Debian mirror.
# ROOT=FOLDER keeps the bare systems for the next run.
set -eu
source=$(cd "$(dirname "$0")/../../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=${ROOT:-$work}
clean=$work/clean
. "$source/tests/cmd/install/bare.sh"
[ $# -gt 0 ] || set -- bookworm trixie testing

# shellcheck disable=SC2016 # Expanded inside the bare system.
smoke_test='cd /root
faultline run failures --filter "failed leader" --seeds 1
faultline init mine
faultline run mine/scenarios --seeds 5
faultline server --get etcd
faultline run servers/claims/leader.lua --seeds 1 --server etcd'

for release; do
    bare "$root/$release" "$release"

    fresh "$root/$release" "$clean"
    git clone -q --bare --dissociate "$source" "$clean/srv/faultline.git"
    inside "$clean" "apt-get -qq update
        apt-get -qq -y install --no-install-recommends git ca-certificates >/dev/null
        git clone -q file:///srv/faultline.git /tmp/faultline
        sh /tmp/faultline/scenarios/run.sh -q
        sh /tmp/faultline/scenarios/build.sh /root/faultline.tar.gz
        sh /tmp/faultline/scenarios/build.sh /usr/local
        cp /tmp/faultline/build/install_manifest.txt /root/manifest
        rm -rf /tmp/faultline
        $smoke_test
        xargs rm </root/manifest
        left=\$(find /usr/local -path '*faultline*' ! -type d)
        [ -z \"\$left\" ] || { echo \"$release: uninstalling left \$left\"; exit 1; }"
    echo "$release: the source installation works and uninstalls cleanly"

    # The first release's archive must also run on the later ones.
    [ -e "$work/faultline.tar.gz" ] || mv "$clean/root/faultline.tar.gz" "$work"
    sh "$source/tests/cmd/install/archive_on_bare.sh" "$work/faultline.tar.gz" "$root/$release"

    # A package depends on the library versions of the release that built it.
    grep -qx "VERSION_CODENAME=$release" /etc/os-release || continue
    FAULTLINE_BUILD=$work/build sh "$source/scenarios/build.sh" "$work/faultline.deb"
    lintian --fail-on error --tag-display-limit 0 "$work/faultline.deb"
    fresh "$root/$release" "$clean"
    cp "$work/faultline.deb" "$clean/root"
    inside "$clean" "apt-get -qq update
        apt-get -qq -y install --no-install-recommends /root/faultline.deb >/dev/null
        $smoke_test
        apt-get -qq -y purge faultline >/dev/null
        left=\$(find / -xdev -name '*faultline*' ! -path '/root/*' ! -path '/var/*')
        [ -z \"\$left\" ] || { echo \"$release: removing the package left \$left\"; exit 1; }"
    echo "$release: the package works and uninstalls cleanly"
done
