#!/bin/sh
# shellcheck source=/dev/null
. /usr/lib/sdk.sh
always "a service starts after its dependency is healthy" wget -q -O /dev/null http://web:8080/page
for m in "first_a is chosen" "first_b is chosen" "a command overlaps itself" "two containers overlap" "a request fails" \
    "anytime overlaps a driver" "serial runs" "singleton runs" "finally runs" "eventually ends a command"; do
    declare_sometimes "$m"
done
[ "$BREAK" != never ] || declare_sometimes "this never happens"
sleep 5
touch /shared/setup
[ "$BREAK" = setup ] || setup_complete
exec sleep infinity
