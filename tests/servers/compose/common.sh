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

# image NAME TAG OPTION…: an image of packages alone is made once for all tests.
image() {
    archive=images/$1.tar maker=$root/scenarios/compose/make_image.py
    shift
    case " $* " in
    *" --add "*) flock "$DEBS" python3 "$maker" "$archive" "$@" ;;
    *)
        kept=$DEBS/image-$(echo "$@" | cat - "$maker" | sha1sum | cut -c 1-16).tar
        (
            flock 9
            [ -f "$kept" ] || { python3 "$maker" "$archive" "$@" && cp "$archive" "$kept.new" && mv "$kept.new" "$kept"; }
        ) 9<"$DEBS"
        cp "$kept" "$archive"
        ;;
    esac
}

# replays STATUS PATTERN: the first replay line in `out` gives that result, with the digest that it names.
replays() {
    eval "set -- \"\$@\" $(sed -n '/^replay it with/{n;s/^ *[^ ]* //p;q;}' out)"
    gives "$@"
    ! grep 'the replay differs' out || fail "the replay line gives another run"
}
