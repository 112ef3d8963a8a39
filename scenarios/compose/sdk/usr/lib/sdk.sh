# shellcheck shell=sh
# Assertions for shell scripts, in the line format of Antithesis's fallback SDK.
emit() { echo "$1" >>"${ANTITHESIS_OUTPUT_DIR:?}/sdk.jsonl"; }
# record TYPE DISPLAY MUST_HIT HIT CONDITION MESSAGE [DETAIL]
record() {
    emit "{\"antithesis_assert\":{\"assert_type\":\"$1\",\"display_type\":\"$2\",\"must_hit\":$3,\"hit\":$4,\"condition\":$5,\
\"message\":\"$6\",\"id\":\"$6\",\"details\":{\"note\":\"${7:-}\"},\
\"location\":{\"file\":\"${0##*/}\",\"class\":\"\",\"function\":\"\",\"begin_line\":0,\"begin_column\":0}}}"
}
# always MESSAGE COMMAND…, sometimes MESSAGE COMMAND…
always() { m=$1; shift; "$@" && c=true || c=false; record always Always true true "$c" "$m" "$*"; }
sometimes() { m=$1; shift; "$@" && c=true || c=false; record sometimes Sometimes true true "$c" "$m"; }
declare_sometimes() { record sometimes Sometimes true false false "$1"; }
unreachable() { record reachability Unreachable false true false "$1"; }
setup_complete() { emit '{"antithesis_setup":{"status":"complete","details":null}}'; }
