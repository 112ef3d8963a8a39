# shellcheck shell=sh disable=SC2154,SC2034
# SPDX-License-Identifier: Apache-2.0
# The --score mode of run.sh: measure how soon the default fuzz campaign detects each mutant.
# Rows are appended to $scored one by one, so --resume can continue an interrupted measurement.

scored=${csv:-$work/${sample:+sample-}scores.csv}
campaign=scenarios/swarm/everything.lua

# score_one ID MODULE: append the row of the mutant that was just built.
score_one() {
    times >"$work/times" && before=$(child_seconds)
    mutated run.log "faultline run $campaign --seeds $seeds --jobs 1 --fail-fast $extra"
    times >"$work/times" && after=$(child_seconds)
    cpu=$(awk "BEGIN { printf \"%.1f\", $after - $before }")
    seed=$(sed -n 's/^scenario .*, seed \([0-9]*\)$/\1/p' "$work/run.log" | head -n 1)
    checker=$(sed -n '/^scenario .*, seed /{n;s/^\([a-z-]*\): .*/\1/p;}' "$work/run.log" | head -n 1)
    # With checkers disabled, a mutant's wrong reply can break the scenario. That is no detection.
    [ "$status" != 2 ] || [ -z "$extra" ] || ! grep -q '^script error: ' "$work/run.log" || status=0
    case $status in
    1) result=found ;;
    0 | 3) result=missed seed=$seeds checker= ;;
    *)
        cat "$work/run.log"
        echo "FAIL $1: faultline exited with status $status"
        exit 2
        ;;
    esac
    actions=
    if [ "$result" = found ] && [ -z "$sample" ] && [ "$shrink" != 0 ]; then
        mutated shrink.log "faultline shrink $campaign --seed $seed --jobs 1 --time $shrink -o \"\$work/small.lua\" $extra"
        actions=$(sed -n 's/^\([0-9]*\) actions* → \([0-9]*\).*/\1,\2/p' "$work/shrink.log" | tail -n 1)
    fi
    echo "$1,$2,$result,$seed,$cpu,$checker,${actions:-,}" >>"$scored"
    echo "$result $1: $seed seeds, $cpu s${checker:+, $checker}"
}

# Evenly spaced mutants that were detected within a tenth of the seed budget. The margin is needed
# because any change to the campaign or the core changes which seed detects a mutant.
sampled() {
    awk -F , -v want="$sample" -v seeds="$seeds" '$3 == "found" && $4 * 10 <= seeds { id[n++] = $1 }
        END { step = n > want ? n / want : 1; for (i = 0; i < n && i < want; i++) print id[int(i * step)] }' \
        "$here/scores.csv"
}

# Replace the rows that were measured and keep the others.
write_scores() {
    {
        head -n 1 "$scored"
        awk -F , 'FNR > 1 && !seen[$1]++' "$scored" "$here/scores.csv" | LC_ALL=C sort
    } >"$work/merged"
    mv "$work/merged" "$here/scores.csv"
    sh "$here/summary.sh" >"$work/summary"
    mv "$work/summary" "$here/SCORES.md"
}

score_all() {
    seeds=${seeds:-1000}
    [ -z "$sample" ] || only=$(sampled)
    if [ -z "$resumes" ] || [ ! -f "$scored" ]; then
        head -n 1 "$here/scores.csv" >"$scored"
    fi
    mutants >"$work/selected"
    while read -r mutant <&3; do
        id=$(get id "$mutant")
        ! grep -q "^$id," "$scored" || continue
        sh "$here/build.sh" "$build" "$mutant" "$work"
        score_one "$id" "$(get file "$mutant" | cut -d / -f 2)"
    done 3<"$work/selected"
    missed=$(grep -c ,missed, "$scored" || true)
    echo "$(grep -c ,found, "$scored" || true) passed, $missed failed, 0 skipped"
    [ -n "$sample$files$extra$csv" ] || write_scores
    [ -z "$sample" ] || [ "$missed" = 0 ]
}
