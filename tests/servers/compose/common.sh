# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests of Compose files, whose first argument is the program. Images are made from Debian's packages.
here=$(cd "$(dirname "$0")" && pwd)
root=${here%/tests/*}
[ "$(uname -m)" = x86_64 ] || { echo "skipped: containers need x86-64"; exit 77; }
command -v apt-get >/dev/null || { echo "skipped: the images need apt-get"; exit 77; }
# shellcheck source=tests/helpers.sh
. "$root/tests/helpers.sh"
mkdir -p images "$root/build/servers/debs"
export DEBS="$root/build/servers/debs" XDG_CACHE_HOME="$PWD/cache"
export CI=true # The console then has the whole replay line.

maker=$root/scenarios/compose/make_image.py

# make_once ARCHIVE KEY COMMAND…: the command writes the archive, unless another test has kept one with that key.
make_once() {
    archive=$1 kept=$DEBS/image-$(echo "$2" | cat - "$maker" | sha1sum | cut -c 1-16).tar
    shift 2
    (
        flock 9
        [ -f "$kept" ] || { "$@" && cp "$archive" "$kept.new" && mv "$kept.new" "$kept"; }
    ) 9<"$DEBS"
    cp "$kept" "$archive"
}

# etcd_image: writes the example's image etcd:debian.
etcd_image() {
    recipe=$root/scenarios/compose/etcd/image.sh
    make_once images/etcd.tar "$(cat "$recipe")" sh "$recipe" images/etcd.tar
}

# image NAME TAG OPTION…: an image of packages alone is made once for all tests.
image() {
    archive=images/$1.tar
    shift
    case " $* " in
    *" --add "*) flock "$DEBS" python3 "$maker" "$archive" "$@" ;;
    *) make_once "$archive" "$*" python3 "$maker" "$archive" "$@" ;;
    esac
}

# replays STATUS PATTERN: the first replay line in `out` gives that result, with the digest that it names.
replays() {
    eval "set -- \"\$@\" $(sed -n '/^replay it with/{n;s/^ *[^ ]* //p;q;}' out)"
    gives "$@"
    ! grep 'the replay differs' out || fail "the replay line gives another run"
}
