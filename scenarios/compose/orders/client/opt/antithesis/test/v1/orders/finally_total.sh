#!/bin/sh
# shellcheck source=/dev/null
. "${0%/*}/helper_store.sh"
for _ in $(seq 60); do
    if count=$(total); then
        always "no acknowledged order is lost" [ "$count" -ge "$(wc -l </tmp/acknowledged)" ]
        always "no order counts twice" [ "$count" -le "$(wc -l </tmp/started)" ]
        exit 0
    fi
    sleep 1
done
exit 1
