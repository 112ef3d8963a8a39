#!/bin/sh
# shellcheck disable=SC2034
set -eu
ADDRESS=$(hostname -I | awk '{ print $1 }')
TIMEOUT=${TIMEOUT:-2000} # In ms.
ETCD_UNSAFE_NO_FSYNC=true
CLUSTER="a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,c=http://10.0.0.3:2380"
mkdir -p /var/lib/etcd
export ETCD_HEARTBEAT_INTERVAL=$((2 * 100))
exec /usr/local/bin/etcd --name "$(hostname)" --initial-cluster "$CLUSTER" \
    --listen-peer-urls "http://${ADDRESS}:2380" --initial-advertise-peer-urls "http://$ADDRESS:2380" \
    --listen-client-urls "http://$ADDRESS:2379" --advertise-client-urls "http://$ADDRESS:2379" \
    --election-timeout "$TIMEOUT" "$@"
