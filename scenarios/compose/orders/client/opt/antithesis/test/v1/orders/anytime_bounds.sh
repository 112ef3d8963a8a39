#!/bin/sh
# shellcheck source=/dev/null
. "${0%/*}/helper_store.sh"
least=$(wc -l </tmp/acknowledged)
count=$(total) || exec sleep 3
always "no acknowledged order is lost" [ "$count" -ge "$least" ]
always "no order counts twice" [ "$count" -le "$(wc -l </tmp/started)" ]
sleep 3
