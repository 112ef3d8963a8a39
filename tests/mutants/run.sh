#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Mutation test: apply each mutant to the built-in core and check that it is detected.
# README.md describes the options and the file format.
export CI=true # The output then has the replay line.
set -eu
root=$(cd "$(dirname "$0")/../.." && pwd)
here=$root/tests/mutants
detections=$here/detections.txt
work=$(realpath -m "${FAULTLINE_MUTANTS:-$root/build-mutants}")
verdicts= seconds=inf only= files= seeds= scores= random= key=1 quick= record= build= extra= jobs=$(nproc)

usage() {
    cat >&2 <<'END'
usage: sh tests/mutants/run.sh [--build FOLDER] [--only ID]… [--file F]… [--seeds N] [--jobs J]
           [--random N [--key TEXT]] [--quick] [--record FILE]
           [-- OPTION OF faultline run…]
       sh tests/mutants/run.sh --score [--build FOLDER] [--key TEXT] [--seconds N]
       sh tests/mutants/run.sh --score --samples FOLDER --random N [--key TEXT] [--commit COMMIT]
       sh tests/mutants/run.sh --score --samples FOLDER --screen PROGRAM [--survivors N] [--seconds N]
       sh tests/mutants/run.sh --score --samples FOLDER --measure PROGRAM [--name NAME] [--survivors N] [--seconds N]
       sh tests/mutants/run.sh --verdicts --build FOLDER [--random N] [--key TEXT] [--only PATH[:LINE]]… [--seconds N]
       sh tests/mutants/run.sh --apply
END
    exit 2
}
[ "$*" != --apply ] || exec perl "$here/apply.pl" --check "$root" "$here"/*/*.mutant
if [ "${1:-} ${2:-}" = "--score --samples" ]; then
    shift
    exec python3 -B "$here/sample_score.py" "$@"
fi
while [ $# -gt 0 ]; do
    option=$1
    shift
    case $option in
    --) break ;;
    --score) scores=1 && continue ;;
    --verdicts) verdicts=1 && continue ;;
    --quick) quick=1 && continue ;;
    esac
    [ $# -gt 0 ] || usage
    case $option in
    --only) only="$only $1" ;;
    --file) files="$files$1
" ;;
    --seeds) seeds=$1 ;;
    --jobs) jobs=$1 ;;
    --random) random=$1 ;;
    --seconds) seconds=$1 ;;
    --key) key=$1 ;;
    --record) record=$1 ;;
    --build) build=$1 ;;
    *) usage ;;
    esac
    shift
done
for argument; do
    extra="$extra '$(printf '%s' "$argument" | sed "s/'/'\\\\''/g")'"
done

get() { perl "$here/apply.pl" --get "$1" "$2"; }

# Without --only and --file: all mutants or the quick ones, and of those the first in an order that the key decides.
drawn() {
    perl -MDigest::SHA=sha256_hex -e '
        my ($key, $count, $list, @paths) = @ARGV;
        my %id = map { $_ => m{([^/]*)\.mutant$} } @paths;
        if ($list) {
            open(my $in, "<", $list) or die "$list: $!\n";
            my %is_listed = map { /^(\S+) \d+ quick$/ ? ($1 => 1) : () } <$in>;
            @paths = grep { $is_listed{$id{$_}} } @paths;
        }
        if ($count ne "") {
            die "--random: found $count, expected 1 to ${\scalar @paths}\n" if $count !~ /^[1-9]\d*$/ || $count > @paths;
            my %rank = map { $_ => sha256_hex("$key $id{$_}") } @paths;
            @paths = (sort { $rank{$a} cmp $rank{$b} } @paths)[0 .. $count - 1];
        }
        print "$_\n" for @paths' -- "$key" "$random" "${quick:+$detections}" "$here"/*/*.mutant || exit 2
}

# The selected mutants, one path a line.
mutants() {
    [ -n "$files$only" ] || drawn
    printf '%s' "$files"
    for id in $only; do
        grep -lE "^(id|merged):.* $id( |\$)" "$here"/*/*.mutant || {
            echo "mutants: no mutant has the id $id" >&2
            exit 2
        }
    done
}

# The output of `times` is read from a file because a subshell has no children to account for.
child_seconds() { awk 'NR == 2 { split($0, t, /[ms ]+/); print t[1] * 60 + t[2] + t[3] * 60 + t[4] }' "$work/times"; }

# is_quick SEED: whether the mutant that has just passed may be drawn for any commit. A late seed is expensive to
# find again after a change, and a crash may depend on the compiler.
is_quick() {
    times >"$work/times"
    [ "$1" -le 100 ] && ! grep -qE 'signal (4|7|8|11)|SIG(ILL|BUS|FPE|SEGV)' "$work/run.log" &&
        awk "BEGIN { exit $(child_seconds) - $before > 3 }"
}

# mutated LOG LINE: run a shell command line in which faultline is the mutant; sets $status.
mutated() {
    status=0
    (cd "$root" && PATH="$work:$PATH" && eval "$2") >"$work/$1" 2>&1 || status=$?
}

# Repeated --seeds and --seed add up, so a campaign's own must go before another replaces it.
without_seeds() { echo "$1" | sed 's/ --seeds* [0-9.]*//g'; }

detects() {
    [ -z "$seeds" ] || set -- "$(without_seeds "$1") --seeds $seeds"
    mutated run.log "faultline run $1 --jobs $jobs --fail-fast $extra"
    [ "$status" = 1 ]
}

# detects_in_budget FINDS SEED: any change to the campaign or the core moves the first failing seed, so a fuzz
# campaign gets 3,000 seeds. SEED failed before and is tried first: if it fails again, so would the campaign.
detects_in_budget() {
    case $seeds$1 in
    scenarios/swarm/*)
        budget=$(echo "$1" | sed -n 's/.*--seeds \([0-9]*\).*/\1/p')
        [ "${budget:-0}" -ge 3000 ] || budget=3000
        set -- "$(without_seeds "$1")" "$2"
        if [ -n "$2" ] && [ "$2" -le "$budget" ] && detects "$1 --seed $2" && find_replay_line; then return; fi
        set -- "$1 --seeds $budget"
        ;;
    esac
    detects "$1"
}

recorded_seed() { awk -v id="$1" '$1 == id { print $2 }' "$detections"; }

find_replay_line() {
    line=$(sed -n 's/^ *[^ ]*\(faultline replay .*\)$/\1/p' "$work/run.log" | head -n 1)
    [ -n "$line" ]
}

replays() {
    find_replay_line || return 1
    # A bound on a statistic is violated by the campaign, and by no single run.
    if grep -q 'replay the worst run with' "$work/run.log"; then return 0; fi
    mutated replay.log "$line"
    [ "$status" = 1 ]
}

# The first of a mutant's claims that still holds; nothing if all are violated.
surviving_claim() {
    finds=$(get finds "$1")
    for claim in $(get claims "$1"); do
        case $finds in *"--claim $claim "*) continue ;; esac
        detects "scenarios/failures --claim $claim --seeds 100" || {
            echo "$claim"
            return
        }
    done
}

if [ -n "$verdicts" ]; then
    [ -n "$build" ] || usage
    # shellcheck disable=SC2086 # It is a list.
    exec python3 -B "$here/verdicts.py" "$build" "$key" "${random:-30}" "$seconds" $only
fi

mkdir -p "$work"
mutants >"$work/selected"
if [ -z "$build" ]; then
    build=$work/base
    {
        cmake -S "$root" -B "$build" -DCMAKE_BUILD_TYPE=RelWithDebInfo -DCMAKE_C_FLAGS_RELWITHDEBINFO=-O2 \
            -DBUILD_TESTING=OFF && cmake --build "$build" --target faultline -j "$jobs"
    } >"$work/build.log" 2>&1 || {
        cat "$work/build.log"
        exit 3
    }
fi

if [ -n "$scores" ]; then
    [ "$seconds" != inf ] || seconds=10
    exec python3 -B "$here/score.py" "$build" "$work" "$key" "$seconds"
fi

passed=0 failed=0 skipped=0
[ -z "$record" ] || : >"$record"
while read -r mutant <&3; do
    id=$(get id "$mutant") || { failed=$((failed + 1)); continue; }
    misses=$(get misses "$mutant")
    if [ -n "$misses" ]; then
        skipped=$((skipped + 1))
        echo "skipped: $id: $misses"
        continue
    fi
    verdict=
    times >"$work/times" && before=$(child_seconds)
    if ! sh "$here/build.sh" "$build" "$mutant" "$work" >"$work/build.log" 2>&1; then
        verdict="does not build: $(grep -m 1 error "$work/build.log" || tail -n 1 "$work/build.log")"
    elif ! detects_in_budget "$(get finds "$mutant")" "$(recorded_seed "$id")"; then
        verdict="not caught (exit status $status) by faultline run $(get finds "$mutant")$extra"
    elif ! replays; then
        verdict="caught, but its replay line does not reproduce the violation: ${line:-none was printed}"
    elif tells=$(get tells "$mutant") && [ -n "$tells" ] && ! grep -qE "^[ >].*($tells)" "$work/replay.log"; then
        verdict="caught, but no row of the failure timeline matches \"$tells\""
    else
        claim=$(surviving_claim "$mutant")
        [ -z "$claim" ] || verdict="claim $claim still holds"
    fi
    if [ -z "$verdict" ]; then
        passed=$((passed + 1))
        echo "ok $id: ${line#faultline }"
        if [ -n "$record" ]; then
            seed=$(echo "$line" | sed 's/.* --seed \([0-9]*\).*/\1/')
            if is_quick "$seed"; then echo "$id $seed quick"; else echo "$id $seed"; fi >>"$record"
        fi
    else
        failed=$((failed + 1))
        echo "FAIL $id: $verdict"
    fi
done 3<"$work/selected"
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" = 0 ]
