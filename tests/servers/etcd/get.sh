#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# get.sh PROGRAM: `server --get` against a release site on loopback. The real site is never contacted.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"

cp "$faultline" faultline # Away from build/servers, like an installed program.
faultline=$work/faultline
mkdir site
python3 -u "$here/release_site.py" site >address 2>/dev/null &
site=$!
campaign=$site # The exit trap ends it.
until grep -q port address; do
    kill -0 "$site"
    sleep 0.1
done
FAULTLINE_ETCD_MIRROR=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\).*/\1/p' address)
export FAULTLINE_ETCD_MIRROR XDG_CACHE_HOME="$work/a cache" no_proxy=127.0.0.1
cache=$XDG_CACHE_HOME/faultline/servers

# publish VERSION FILE…: in the layout of etcd's releases.
publish() (
    release=etcd-v$1-linux-amd64
    mkdir -p "site/v$1/$release"
    cd "site/v$1"
    shift
    ln -s "$@" "$release"
    tar -chf - "$release" | gzip -1 >"$release.tar.gz"
    { echo "$(echo other | sha256sum | cut -d ' ' -f 1)  $release.tar.gz.sig" && sha256sum "$release.tar.gz"; } >SHA256SUMS
)

publish 1.0.0 "$etcd"
write_case 'expect(c:client():put("k", "v")) c[1]:crash() c[1]:restart { binary = param("to", "") }'
gives 2 'faultline server --get etcd@1.0.0' run case.lua --server etcd@1.0.0
gives 0 'select it with --server etcd@1.0.0' server --get etcd@1.0.0
cmp "$etcd" "$cache/etcd@1.0.0/usr/bin/etcd"
gives 0 ' 1 held' run case.lua --server etcd@1.0.0 --server-binary new=etcd@1.0.0 --param to=new
gives 2 'faultline server --get etcd@1.0.1' run case.lua --server etcd@1.0.0 --server-binary new=etcd@1.0.1
rm -r site/v1.0.0
gives 0 'etcd@1.0.0 is in' server --get etcd@1.0.0

publish 1.0.1 "$work/case.lua"
gives 2 'does not contain' server --get etcd@1.0.1
echo damage >>site/v1.0.1/etcd-v1.0.1-linux-amd64.tar.gz
gives 2 'has the SHA-256 .*, expected' server --get etcd@1.0.1
echo '<html>' >site/v1.0.1/SHA256SUMS
gives 2 'does not list' server --get etcd@1.0.1
gives 2 'cannot get .*/v1.0.2/SHA256SUMS' server --get etcd@1.0.2
for name in etcd@3.7 etcd@ etcd@../1.0.0; do
    gives 2 'expected a full version' server --get "$name"
done
gives 2 'only etcd' server --get redis@7.0.0
gives 2 'expected etcd' server --get nonsense
[ "$(ls "$cache")" = etcd@1.0.0 ] || fail "a failed download left files behind"

# A status that may pass is retried, and does not blame the version.
head -c 4000000 /dev/zero >etcd
publish 1.0.3 "$work/etcd"
echo 503 >site/next_status
gives 0 'etcd@1.0.3 is in' server --get etcd@1.0.3
[ ! -e site/next_status ] || fail "the site never answered with 503"
rm -r "$cache/etcd@1.0.3"
echo 403 >site/next_status
gives 2 'try again later' server --get etcd@1.0.3

# A size limit fails writes as a full disk does: in the download, and in the unpacking.
for blocks in 4 1000; do
    (ulimit -f $blocks && gives 2 'cannot write to .*etcd@1.0.3: the disk is full' server --get etcd@1.0.3)
done
[ "$(ls "$cache")" = etcd@1.0.0 ] || fail "a full disk left files behind"

# The folder of a running download stays, and that of a killed one goes.
echo hold >site/next_status
setsid "$faultline" server --get etcd@1.0.3 >/dev/null 2>&1 &
held=$!
while [ -e site/next_status ]; do sleep 0.05; done
gives 0 'etcd@1.0.3 is in' server --get etcd@1.0.3
set -- "$cache"/etcd@1.0.3/download.*
[ -d "$1" ] || fail "a running download lost its folder"
kill -s KILL -- "-$held"
flock "$1" true
gives 0 'etcd@1.0.3 is in' server --get etcd@1.0.3
is "what a killed download leaves" usr "$(ls "$cache/etcd@1.0.3")"

# Without a version it gets the distribution's packages, here from a stand-in for apt-get.
mkdir -p bin package/DEBIAN package/usr/bin
chmod 755 package/DEBIAN
cp "$etcd" package/usr/bin/etcd
printf 'Package: etcd\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n' >package/DEBIAN/control
printf '#!/bin/sh\necho "$*" >"%s/asked"\nexec dpkg-deb -Znone -b "%s/package" etcd.deb\n' "$work" "$work" >bin/apt-get
chmod +x bin/apt-get
PATH=$work/bin:/usr/bin:/bin
gives 0 'select it with --server etcd$' server --get etcd
has 'download etcd-server etcd-client' asked
gives 0 ' 1 held' run case.lua --server etcd
finish
