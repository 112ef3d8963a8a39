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

# image NAME TAG OPTION…
image() {
    archive=images/$1.tar
    shift
    flock "$DEBS" python3 "$root/scenarios/compose/make_image.py" "$archive" "$@"
}

# replays STATUS PATTERN: the first replay line in `out` gives that result, with the digest that it names.
replays() {
    eval "set -- \"\$@\" $(sed -n '/^replay it with/{n;s/^ *[^ ]* //p;q;}' out)"
    gives "$@"
    ! grep 'the replay differs' out || fail "the replay line gives another run"
}
