#!/bin/sh
# shellcheck source=/dev/null
. "${0%/*}/helper_store.sh"
# shellcheck disable=SC3028 # BusyBox has it.
id=$$.$RANDOM
echo "$id" >>/tmp/started
send() {
    if [ "$RETRY" = blind ]; then
        ask incr total # The planted bug: a request that timed out may have taken effect.
    else
        ask eval 'return redis.call("incrby", "total", redis.call("sadd", "seen", ARGV[1]))' 0 "$id"
    fi
}
until send >/dev/null; do
    sometimes "an order was sent twice" true
    sleep 0.5
done
echo "$id" >>/tmp/acknowledged
sleep 1
