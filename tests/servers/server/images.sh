#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# images.sh PROGRAM: a musl program and etcd run from images that umoci and skopeo wrote, and see nothing else.
set -eu
for tool in umoci skopeo musl-gcc; do
    command -v $tool >/dev/null || { echo "skipped: needs $tool" && exit 77; }
done
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
export CI=true # The console then has the whole replay line.
export XDG_CACHE_HOME="$work/cache"
quietly() { "$@" >out 2>&1 || fail "$*"; }

mkdir -p root/app/bin root/lib root/etc root/old upper
musl-gcc -o root/app/bin/show "$here/drivers/show.c"
cp -L /lib/ld-musl-x86_64.so.1 root/lib/libc.musl
ln -s /lib/libc.musl root/lib/ld-musl-x86_64.so.1
echo lower >root/etc/kept && echo lower >root/etc/removed && echo lower >root/old/file && echo upper >upper/new
echo 'app:x:1000:1000::/app:/bin/false' >root/etc/passwd
ln root/etc/kept root/etc/hard
echo secret >secret
ln -s "$work/secret" root/etc/absolute
ln -s "../../../../../../../../..$work/secret" root/etc/relative
ln -s "$work" root/run # The machine has a folder of its own here.
quietly umoci init --layout oci
quietly umoci new --image oci:v1
quietly umoci insert --rootless --image oci:v1 root /
quietly umoci insert --rootless --image oci:v1 --whiteout /etc/removed
quietly umoci insert --rootless --image oci:v1 --opaque upper /old
quietly umoci config --image oci:v1 --config.env PATH=/app/bin --config.env MODE=image --config.env OWN=image \
    --config.workingdir /app/missing
copy() { quietly skopeo --insecure-policy copy "$@"; }
copy oci:oci:v1 docker-archive:docker.tar:show:v1
copy oci:oci:v1 oci-archive:oci.tar
copy oci:oci:v1 dir:plain
copy --dest-compress-format zstd dir:plain oci:zstd
gzip -k docker.tar

cp "$here/drivers/memory_driver.lua" .
mkdir drivers
# driver LUA: drivers/d.lua runs `show`.
driver() {
    cp memory_driver.lua drivers
    echo "local d = require 'memory_driver'; d.programs = { 'show' }; d.start = function() return { 'show' } end
$1
return d" >drivers/d.lua
}
# sees WORDS OUTPUT ARGUMENT…
sees() {
    words=$1 output=$2
    shift 2
    write_case "local words = { 'show' }; for w in ('$words'):gmatch('%S+') do words[#words + 1] = w end
        local out = c:exec(words).stdout; expect(out:match('%C*') == '$output', out)"
    gives 0 '^held' replay case.lua --seed 1 --server drivers/d.lua "$@"
}

driver ''
for image in oci oci:v1 docker.tar docker.tar:show:v1 docker.tar.gz oci.tar plain zstd; do
    sees '/etc/kept /etc/hard /etc/removed /old/file /old/new' 'lower lower none none upper' --image $image
    grep '^held' out >>digests
done
[ "$(sort -u digests | wc -l)" = 1 ] || fail "the formats give different digests"
set -- cache/faultline/images/*
[ $# = 1 ] || fail "expected one image in the cache, found $*"
cached=$1 inode=$(stat -c %i "$1/root")
chmod 644 "$cached/root/etc/kept" # New times, as in a cache that CI has restored, but the same contents.
# shellcheck disable=SC2016 # The program expands them.
sees '. $MODE /etc/passwd' '/app/missing image app:x:1000:1000::/app:/bin/false' --image docker.tar
is "the unpacked image" "$inode" "$(stat -c %i "$cached/root")"
for damage in ': >lib/libc.musl' 'rm etc/kept' 'chmod -x app/bin/show' 'echo lower >etc/removed' ': >../seal' \
    'cp -p etc/kept ../kept; echo LOWER >etc/kept; touch -r ../kept etc/kept'; do
    (cd "$cached/root" && eval "$damage")
    sees '/etc/kept /etc/removed' 'lower none' --image docker.tar
    has 'is damaged; unpacking it again'
done
rm "$cached/seal" "$cached/root/etc/kept" # As 0.3.0 left it.
sees /etc/kept lower --image docker.tar
for image in oci root; do
    sees '/etc/absolute /etc/relative /run/secret /lib64/ld-linux-x86-64.so.2 /usr/lib/os-release /bin/sh' \
        'none none none none none none' --image $image --server-binary /app/bin/show
done

write_case "c:app { 'show', '/usr/bin/env', '/etc/kept', may_exit = true }; sleep(1)"
gives 0 'a1 .*none lower' replay case.lua --seed 1 -v --server drivers/d.lua --image oci

# A driver's own image, mounts and environment.
driver "d.image = '../oci.tar'; d.mounts = { ['/etc/mine'] = '../secret', '/etc/kept' }
d.version = { 'show', '\$OWN', env = { OWN = '1.5' } }"
sees '/etc/mine /etc/removed' 'secret none'
gives 0 'server-build 1\.5+' replay case.lua --seed 1 --server drivers/d.lua --md
sees '/etc/removed' lower --image root --server-binary /app/bin/show
driver "d.image = 'gone.tar'"
gives 2 'd.lua:2: image: drivers/gone.tar: No such file' server drivers/d.lua
driver "d.programs = { 'show', 'sh' }"
gives 2 'cannot find "sh"' server drivers/d.lua --image oci
driver "d.mounts = { ['/'] = '../root' }; d.programs = { '/app/bin/show' }"
sees /etc/kept lower

quietly umoci config --image oci:v1 --tag arm --architecture arm64
gives 2 'several images.*v1, arm' server etcd --image oci
gives 2 'another architecture.*linux/arm64' server etcd --image oci:arm
gives 2 'no image with the tag "v2"' server etcd --image oci:v2
gives 2 "no etcd on the image's PATH" server etcd --image oci:v1
gives 2 'without --server' run case.lua --image oci:v1

# etcd, with the loader that it names.
mkdir -p etcd/usr/local/bin
cp "$etcd" "${etcd}ctl" etcd/usr/local/bin
if ldd "$etcd" >libraries 2>&1; then
    gives 2 'its loader /lib64/ld-linux-x86-64.so.2 is missing' server etcd --image etcd
    grep -o '/[^ ]*' libraries | xargs cp -L --parents -t etcd
fi
quietly umoci new --image oci:etcd
quietly umoci insert --rootless --image oci:etcd etcd /
write_case 'c:client():put("k", "stored"); expect(false, c:exec { "etcdctl", "get", "k" }.stdout)'
gives 1 'replay .* --image oci:etcd .*image+[0-9a-f]\{12\}' run case.lua --server etcd --image oci:etcd --json r.json
has 'image sha256:' r.json
has 'stored'

if [ "${FAULTLINE_DEEP:-}" = 1 ]; then
    # shellcheck disable=SC2016 # mmdebstrap's shell expands them.
    quietly mmdebstrap --variant=extract --include=valkey-server,valkey-tools \
        --setup-hook='for d in bin lib lib64; do mkdir -p "$1/usr/$d"; ln -s "usr/$d" "$1/$d"; done' trixie valkey
    quietly umoci new --image oci:valkey
    quietly umoci insert --rootless --image oci:valkey valkey /
    ln -s "$root/scenarios" .
    gives 0 'nondeterminism: none' server redis --image oci:valkey --server-binary valkey-server \
        --server-binary redis-cli=valkey-cli
fi
finish
