#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What the workflows of `faultline init` run. `faultline list --job` plans it, and `faultline help ci` describes it.
#
#   sh job.sh [--shard I/N | --merge] [--without NAME,…] [OPTION…]    the project's campaigns; options go to each
#   sh job.sh [--shard I/N | --merge] run|fuzz|test ARGUMENT…         this one campaign
#   sh job.sh --fetch-memory | --store-memory                         the nights' failures, from or to the CI service
set -eu
reports=faultline-report parts=faultline-parts memory=faultline-night result=0 summary='' ending='' shard='' merges=''
image=$reports/image has_campaign='' has_red_run=''
export CI="${CI:-true}"

# conclude NAME STATUS TEXT: the lowest status above 0 decides, and the log ends with the texts of the failures.
conclude() {
    if [ "$2" = 0 ]; then summary="$summary$1: passed\n" && return; fi
    summary="$summary$1: failed with status $2\n"
    if [ "$result" = 0 ] || [ "$2" -lt "$result" ]; then result=$2; fi
    case $ending in *"$3"*) ;; *) ending=$(printf '%s\n\n%s' "$ending" "$3") ;; esac
}

# pack_layers PREFIX: moves the folder of --save-image into two archives. The second has the files with content, which
# replace the hollow ones of any other shard.
pack_layers() {
    [ -d $image ] || return 0
    if [ -n "$has_red_run" ]; then
        (cd $image && find . -mindepth 1 ! \( -type f -perm -o+r \) -print0 | tar -cSf - --no-recursion --null -T -) >"$1-0.${shard%/*}.tar"
        (cd $image && find . -type f -perm -o+r -print0 | tar -cf - --no-recursion --null -T -) >"$1-1.${shard%/*}.tar"
    fi
    rm -rf $image
}

# Joins the layers in the folder $parts to a Docker archive, and adds that to the replay lines that end the log.
pack_image() {
    set -- "$parts"/image-[01].*
    [ -f "$1" ] && [ "$result" != 0 ] || return 0
    names='' digests=''
    for layer; do
        names="$names,\"${layer##*/}\"" digests="$digests,\"sha256:$(sha256sum <"$layer" | cut -c 1-64)\""
    done
    echo "{\"os\":\"linux\",\"architecture\":\"amd64\",\"rootfs\":{\"type\":\"layers\",\"diff_ids\":[${digests#,}]}}" >$parts/config.json
    echo "[{\"Config\":\"config.json\",\"Layers\":[${names#,}]}]" >$parts/manifest.json
    (cd $parts && tar -cf - manifest.json config.json image-[01].*) | gzip -1 >$image.tar.gz
    ending=$(printf '%s\n' "$ending" | sed "/ --compose /b; / --server-build /s|\$| --image $image.tar.gz|")
    summary="${summary}to repeat a server's run on another machine, unpack this job's reports into the folder $reports\n"
}

finish() {
    if [ -n "$shard" ]; then
        pack_layers $parts/image || :
    else
        [ -n "$merges" ] || { mkdir -p $parts && pack_layers $parts/image; } || :
        pack_image || :
        [ -n "$merges" ] || rm -rf $parts
    fi
    [ -z "$shard" ] || printf '%s%s\n' "$result" "$ending" >"$parts/status.${shard%/*}"
    printf '\n%s%s\n' "$(printf %b "$summary")" "$ending"
    exit "$result"
}

prepare() {
    [ -f faultline-prepare.sh ] || return 0
    if sh -e faultline-prepare.sh >$reports/prepare.log 2>&1; then tail -n 1 $reports/prepare.log && return; fi
    cat $reports/prepare.log
    conclude prepare 2 "$(tail -n 5 $reports/prepare.log; printf 'repeat it with\n  sh -e faultline-prepare.sh')" && finish
}

# attach_test FILE: shrinks the last failure. A test without a number of seeds fails only on that of its replay line.
attach_test() {
    faultline shrink last --time "${FAULTLINE_SHRINK_TIME:-5min}" -o "$1" 2>&1 || :
    [ -s "$1" ] || return 0
    note="move ${1##*/} from the reports to the folder regressions, to keep it as a test"
    grep -Eq '^(regression .* | *)seeds = [0-9]' "$1" || note="${1##*/} in the reports repeats the failure, but only on one seed"
    summary="$summary$name: $note\n"
}

# campaign NAME COMMAND ARGUMENT…
campaign() {
    name=$1 command=$2 status=0 out=$reports/$1 store=--db
    shift 2
    echo "== $name" && has_campaign=yes
    [ "$command" != merge ] || store=-o
    [ -z "$shard" ] || out=$parts/$name.${shard%/*}
    if [ -n "$shard" ]; then set -- --shard "$shard" "$@"; else set -- --html "$out.html" --junit "$out.xml" "$@"; fi
    log=$(faultline "$command" $store "$out.db" --summary "$out.txt" "$@" 2>&1) || status=$?
    [ $status = 0 ] || has_red_run=yes
    printf '%s\n' "$log" >"$out.log" || :
    text=$(sed 1d "$out.txt" 2>/dev/null || printf '%s\n' "$log" | tail -n 7)
    if [ $status = 0 ]; then printf '%s\n' "$text"; else printf '%s\n' "$log"; fi
    # GitLab ignores a test whose class and name another file has had.
    [ ! -s "$out.xml" ] || sed -i "/<testcase /s/ classname=\"/&$name: /" "$out.xml" || :

    case ${shard:+shard}:$status:$(test ! -s "$out.txt" || echo stored) in
    shard:[13]:stored) summary="$summary$name: status $status on these seeds; the merge decides\n" ;;
    *) conclude "$name" $status "$text" ;;
    esac
    [ "$status:$command" != 1:fuzz ] || attach_test "${out%/*}/shrunk-$name${shard:+-${shard%/*}}.lua"
}
[ -z "${FAULTLINE_JOB_FUNCTIONS:-}" ] || return 0 # pull-request.sh needs no more.

case ${1:-} in -h | --help) sed -n '3,7s/^# \{0,1\}//p' "$0" >&2 && exit 2 ;; esac
case ${1:-} in --fetch-memory | --store-memory) exec sh "$(dirname "$0")/memory.sh" "$1" ;; esac
eval "$(faultline list --job -- "$@" 2>/dev/null)" # Sets shard and merges. The preparation may change the campaigns.
rm -rf $reports && mkdir $reports                  # A runner may reuse its folder.
[ -n "$merges" ] || rm -rf $parts
if [ -n "$shard" ]; then # The merge learns of a shard that was killed, and gets the memory if its job has no cache.
    mkdir $parts && printf '3\nshard %s did not finish\n' "$shard" >"$parts/status.${shard%/*}"
    [ ! -d $memory ] || { tar -cf $parts/packing $memory && mv $parts/packing "$parts/memory.${shard%/*}"; }
fi
for file in ${merges:+"$parts"/*}; do
    case ${file##*/} in
    memory.*) [ -d $memory ] || tar -xf "$file" $memory ;;
    known.*) [ -f known.txt ] || cp "$file" known.txt ;; # The preparation has written it.
    shrunk-*) cp "$file" $reports && summary="$summary${file##*/} in the reports is a shrunk test\n" ;;
    status.*) [ "$(head -n 1 "$file")" = 0 ] || conclude "shard ${file##*.}" "$(head -n 1 "$file" | grep . || echo 3)" "$(sed '1d; /./!d' "$file")" ;;
    esac
done
[ ! -e $memory/missing ] || summary="${summary}warning: found no failures of earlier nights to repeat: no night has run yet, or their memory is lost\n"
[ -n "$merges" ] || prepare
[ -z "$shard" ] || [ ! -f known.txt ] || cp known.txt "$parts/known.${shard%/*}"
[ -z "$shard" ] || unset GITHUB_ACTIONS # Only the merge annotates.

plan=$(faultline list --job -- "$@") || exit 2
eval "$plan" && campaigns
for file in "$memory"/*.memory; do rm -f "${file%.*}.db" "${file%.*}"-again-*.db; done # The memory of 0.14.0.
[ -n "$has_campaign$ending" ] || conclude job 2 "found no campaign; expected the folder scenarios or regressions, or a shard's results"
finish
