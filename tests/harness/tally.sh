# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154
# Counts and times the checks of run.sh, lint.sh and .ci/run, from the root of the tree. The caller sets $logs to a
# folder, and may set $repeat to the command that repeats the next checks.
mkdir -p "$logs"
passed=0 failed=0 skipped=0 cpu_total=0
began=$(date +%s)

# Sets $cpu to the CPU-seconds that child processes used since the last call.
measure() {
    times >"$logs/times"
    cpu=$(awk -v before="$cpu_total" -F '[ms ]+' 'NR == 2 { printf "%d", ($1 + $3) * 60 + $2 + $4 - before }' "$logs/times")
    cpu_total=$((cpu_total + cpu))
}
measure

# Adds up the command that wrote $log and exited with $status. If its last line has counts, it contributes those;
# any other counts as one test. Sets $result, $counted and $cpu.
count() {
    counts=$(sed -nE '$s/^([0-9]+) passed, ([0-9]+) failed(, ([0-9]+) skipped)?$/\1 \2 \4/p' "$log")
    # shellcheck disable=SC2086 # The counts are separate words.
    case $status in
    0) set -- ${counts:-1 0} 0 ;;
    77) set -- 0 0 1 ;;
    *)
        set -- ${counts:-0 1} 0
        [ "$2" != 0 ] || set -- "$1" 1 "$3"
        ;;
    esac
    passed=$((passed + $1)) failed=$((failed + $2)) skipped=$((skipped + $3))
    counted="$1 passed, $2 failed, $3 skipped" result=ok
    [ "$status" != 77 ] || result=skip
    [ "$2" = 0 ] || result=FAIL
    measure
}

# relay COMMAND…: run a script that ends with `finish`, and show its lines but for its totals, which join ours.
relay() {
    log=$logs/relayed.log
    echo 1 >"$logs/status"
    {
        status=0
        "$@" || status=$? # Its standard error stays ours, so that it can count on a terminal.
        echo "$status" >"$logs/status"
    } | tee "$log" | sed -uE '/^[0-9]+ passed, [0-9]+ failed, [0-9]+ skipped$/d'
    status=$(cat "$logs/status")
    count
}

# check NAME COMMAND…: the pipe carries nothing, and only tells progress.py when the command has ended.
check() {
    name=$1 log=$logs/$1.log
    shift
    : >"$log"
    echo 1 >"$logs/$name.status"
    {
        status=0
        ("$@") >>"$log" 2>&1 || status=$?
        echo "$status" >"$logs/$name.status"
    } | python3 tests/harness/progress.py "$name" "$log"
    status=$(cat "$logs/$name.status")
    count
    printf '%5d s %5d CPU-s  %-4s  %s%s\n' $(($(date +%s) - began)) "$cpu" $result "$name" "${counts:+: $counted}"
    sed -n 's/^cpu: /    /p' "$log" | head -n 5
    sed -n 's/^ *skipped: /    skipped: /p' "$log"
    [ $result = FAIL ] || return 0
    { grep -E -A 24 'error[: ]|FAIL|\*\*\*[^S]' "$log" || tail -n 40 "$log"; } | head -n 200
    echo "full output: $log"
    [ -z "${repeat:-}" ] || echo "repeat it: $repeat"
    return 1
}

# run_ctest FOLDER OPTION…: ctest counts a skipped test as passed, so count from its JUnit report.
# If FAULTLINE_ALLOWED_SKIPS names a list, the skip of a test that it lacks is a failure.
run_ctest() {
    report=$(realpath "$1")/ctest.xml ctest_status=0
    rm -f "$report" "$1"/cpu/*
    ctest --output-on-failure --no-tests=error --output-junit "$report" --test-dir "$@" || ctest_status=$?
    awk -F '[ms ]+' 'FNR == 2 { name = FILENAME; sub(".*/", "", name)
        printf "cpu: %6.1f s  %s\n", ($1 + $3) * 60 + $2 + $4, name }' "$1"/cpu/* | sort -k 2,2nr
    perl -0777 -ne '
        my ($passed, $failed, $skipped) = (0, 0, 0);
        my $list = $ENV{FAULTLINE_ALLOWED_SKIPS};
        my $allowed = $list && do { open(my $in, "<", $list) or die "$list: $!\n"; <$in> };
        while (m{<testcase name="([^"]*)"[^>]*status="(\w+)"(.*?)</testcase>}gs) {
            my ($name, $status, $body) = ($1, $2, $3);
            if ($body =~ /<skipped message="SKIP_/) {
                my ($reason) = ($body =~ /skipped[:,] ([^<\n]*)/, "no reason given");
                if ($list && $allowed !~ /^\Q$name\E +\S/m) {
                    $failed++;
                    print "FAIL: $name was skipped, and $list does not list it: $reason\n";
                } else {
                    $skipped++;
                    print "skipped: $name: $reason\n";
                }
            } else {
                $status eq "run" ? $passed++ : $failed++;
            }
        }
        print "$passed passed, $failed failed, $skipped skipped\n"' "$report"
    return "$ctest_status"
}

finish() {
    echo "$(($(date +%s) - began)) s elapsed, $cpu_total CPU-seconds"
    echo "$passed passed, $failed failed, $skipped skipped"
    [ "$failed" = 0 ]
}
