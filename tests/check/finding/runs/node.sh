#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# node.sh FLAW: a single node of Maelstrom's lin-kv, whose keys and values are numbers.

# Sets $value to that field of the request.
field() {
    value=${line#*\""$1"\":}
    value=${value%%[,\}]*}
}

reply() { echo "{\"src\":\"n0\",\"dest\":$client,\"body\":{\"in_reply_to\":$request,\"type\":$1}}"; }

while read -r line; do
    field src && client=$value
    field msg_id && request=$value
    field key && key=$value
    field type

    case $value,$1 in
    '"init"',chatty) echo hello ;;
    '"init"',astray) echo '{"src":"n0","dest":"nobody","body":{"type":"hello"}}' ;;
    esac

    case $value,$1 in
    '"init"',*) reply '"init_ok"' ;;
    '"write"',*) field value && eval "stored_$key=$value" && reply '"write_ok"' ;;
    '"cas"',credulous) reply '"cas_ok"' ;;
    '"cas"',*) reply '"error","code":22' ;;
    *)
        eval "value=\${stored_$key:-}"
        if [ -n "$value" ]; then reply "\"read_ok\",\"value\":$value"; else reply '"error","code":20'; fi
        ;;
    esac
done
