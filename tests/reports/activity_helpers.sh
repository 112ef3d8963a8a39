# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154 # $root comes from the test.
# For tests of the activity plot, after helpers.sh.

# plots STATUS ARGUMENT…: replay seed 1 into run.svg, which must agree with the exported history.
plots() {
    plot_status=$1
    shift
    ends "$plot_status" replay "$@" --seed 1 --export run.svg --export run.csv
    python3 "$root/tests/reports/activity.py" run.svg run.csv || fail "the plot differs from the history"
}

# shows EXPRESSION: it is true in Python of `d`, the data in run.svg.
shows() {
    PYTHONDONTWRITEBYTECODE=1 PYTHONPATH=$root/tests/reports python3 -c "
import activity
d = activity.read_plot('run.svg')[1]
assert $1, {key: value for key, value in d.items() if key != 'requests'}" || fail "expected $1"
}
