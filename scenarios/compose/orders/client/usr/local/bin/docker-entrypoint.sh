#!/bin/sh
set -e
# shellcheck source=/dev/null
. /usr/lib/sdk.sh
touch /tmp/started /tmp/acknowledged
declare_sometimes "an order was sent twice"
setup_complete
exec sleep infinity
