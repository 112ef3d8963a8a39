#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# bootstrap.sh PROGRAM: the members' own files form one cluster, or the line that prevents it is named.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
cp -r "$here"/operators/* .
echo 'scenario "idle" { seeds = 1, run = function() end }' >idle.lua
set -- --server etcd --server-binary "$etcd"

# edit SCRIPT FILE…: a.env, b.env and c.env are the sound files, but those named are edited.
edit() {
    cp n1.env a.env && cp n2.env b.env && cp n3.env c.env
    script=$1
    shift
    sed -i "$script" "$@"
}

# broken PATTERN ARGUMENT…
broken() {
    text=$1
    shift
    ends 1 run idle.lua --brief --cluster a.env b.env c.env --jobs 1 "$@"
    tr -s ' \n' ' ' <said >out
    has "Your cluster is broken. The bootstrap fails: $text"
    ! grep -q "formed one\|tokens agree" out || fail "the files are also called sound"
}

# sound PATTERN ARGUMENT…
sound() {
    text=$1
    shift
    ends 0 run idle.lua --brief --cluster a.env b.env c.env --jobs 1 "$@"
    tr -s ' \n' ' ' <said >out
    has "bootstrap: $text"
    ! grep -q 'bootstrap fails' out || fail "a false alarm"
}

test_case "sound files"
edit '' a.env
sound 'the names, listeners, lists and tokens agree, but were not run'
sound 'etcd 3\.[0-9.]* formed one cluster' "$@"

test_case "unusual, but sound: names, TLS, a listener on all addresses, a member that joins, and one host"
# shellcheck disable=SC2016 # That is sed's last line.
edit '/LISTEN_PEER/s|192.0.2..|0.0.0.0|; /CLIENT/!s|http://192.0.2.\(.\)|http://etcd\1.test|g
    /CLIENT/!s|http:|https:|g; $a ETCD_PEER_AUTO_TLS=true' a.env b.env c.env
echo 'ETCD_INITIAL_CLUSTER_STATE=existing' >>c.env
sound 'etcd 3\.[0-9.]* formed one cluster' "$@"
edit 's|192.0.2.\(.\):23|127.0.0.1:\123|g' a.env b.env c.env
sound 'etcd 3\.[0-9.]* formed one cluster' "$@"

test_case "what the files cannot show is said"
edit '/LISTEN_PEER/s|192.0.2.2|10.0.0.2|' b.env
sound '.* n2 listens on another address than it advertises' "$@"
edit '/LISTEN_PEER/s|2380|2385|' b.env
sound 'the files were not run: n2 listens on another port than it advertises'
# shellcheck disable=SC2016 # The file has the variable.
edit 's|NAME=n3|NAME=${HOSTNAME}|' c.env
sound ".*not checked: c.env does not spell out its member's name"
# shellcheck disable=SC2016 # That is sed's last line.
edit '$a ETCD_INITIAL_CLUSTER_STATE=existing' a.env b.env c.env
sound 'no file founds a cluster'

test_case "a listener on loopback"
gives 1 'loopback.env:3: n1 listens for peers only on' run --cluster loopback.env --seeds 1 --jobs 1 --filter 'starts long'
ends 1 run idle.lua --brief --cluster loopback.env "$@"
tr -s ' \n' ' ' <said >out
has 'On etcd 3\.[0-9.]*, n1 (loopback.env) never joined a cluster: ".*connection refused"'

test_case "another token"
edit 's/TOKEN=one/TOKEN=secret/' b.env
broken 'b.env:8: n2 has another token than a.env, .* Keep a copy.* only if the cluster never held data' "$@"
has 'On etcd .*cluster ID mismatch'
! grep -q secret out || fail "the token is shown"

test_case "a resumed campaign has the files in their order"
broken 'b.env:8' --db r.db
ends_saying 1 'b.env:8' run --db r.db --resume

test_case "another member list, or none"
edit 's/,n3=[^,]*$//' a.env
broken 'a.env:7: the member list of n1 lacks http://192.0.2.3:2380, unlike that of b.env'
edit '/INITIAL_CLUSTER=/d' a.env b.env c.env
broken 'a.env:1: n1 has no initial-cluster' "$@"
has 'n2 (b.env) founded a cluster of its own'

test_case "mistakes of copying"
edit 's/NAME=n3/NAME=n4/' c.env
broken 'c.env:1: initial-cluster (line 7) has no member n4.' "$@"
has "refuses it: .*couldn't find local name"
edit 's/NAME=n3/NAME=n2/' c.env
broken 'c.env:5: n2 advertises http://192.0.2.3:2380, but initial-cluster (line 7) has http://192.0.2.2:2380'
edit '/LISTEN_PEER/s/2\.2/2.1/' b.env
broken 'b.env:3: n2 listens on 192.0.2.1, which is the address of n1'
edit '/LISTEN_PEER/s/192.0.2.2/etcd2/' b.env
broken 'b.env:3: n2 listens on the name etcd2'
edit '/LISTEN_PEER/s/http/https/' b.env
broken 'b.env:3: n2 listens with https, but has neither'
echo 'ETCD_PEER_AUTO_TLS=true' >>b.env
broken 'b.env:3: n2 listens on https://192.0.2.2:2380, but its peers connect to http://'

test_case "files that etcd refuses"
edit '/INITIAL_CLUSTER=/s/,/, /g' a.env b.env c.env
broken 'b.env:7: initial-cluster has no member n2, since etcd takes the space'
broken "b.env:7: .*refuses it: .*couldn't find local name" "$@"
edit '/ADVERTISE_CLIENT/d' b.env
broken 'b.env:4: etcd exits if it has listen-client-urls, but no advertise-client-urls'
edit '/LISTEN_CLIENT/s/2\.2/2.1/' b.env
broken 'b.env:4: n2 listens on 192.0.2.1, which is the address of n1'
edit '/LISTEN_CLIENT/s/2379/2380/' b.env
broken 'b.env:4: n2 listens for both clients and peers on port 2380'
edit '/INITIAL_CLUSTER=/s|$|/|' c.env
broken 'c.env:7: initial-cluster: etcd takes only URLs'
edit '1a ETCD_ELECTION_TIMEOUT=200' c.env
ends_saying 2 'c.env:2: etcd would refuse to start' run --cluster a.env b.env c.env

test_case "members that found clusters of their own"
edit 's/INITIAL_CLUSTER=/INITAL_CLUSTER=/' c.env
broken 'c.env:1: n3 has inital-cluster (line 7) in place of initial-cluster'
edit '' a.env
for m in 1:a 2:b 3:c; do sed -i "s/CLUSTER=.*\(n${m%:*}=[^,]*\).*/CLUSTER=\1/" "${m#*:}.env"; done
broken 'a.env:7: n1 lists only itself.*: 3 members' -v
lacks 'Your cluster is broken.*wipe'

test_case "peer URLs on the clients' port, and manifests after kubeadm upgrade, on etcd too"
gives 1 'listens for clients on that port' run idle.lua --cluster "$here"/cases/client-port/* "$@"
gives 0 'as after kubeadm upgrade' run idle.lua --brief --cluster "$here"/cases/upgraded/* "$@"

test_case "init names the mistake, and its command finds it again"
ends_saying 0 'warning: the cluster has a problem: a.env:7' init folder --cluster a.env b.env c.env
has 'cluster.lua --cluster a.env --cluster b.env --cluster c.env$' said

test_case "a command line is a configuration"
printf '#!/bin/sh\nexec /bin/etcd -name n1 \\\n  -discovery https://d.test/1 \\\n  --listen-peer-urls=http://192.0.2.1:2380 >log &\n' >start
gives 1 'start:4: .*without initial-advertise-peer-urls' run idle.lua --cluster start

test_case "a setting of one member is named and simulated, in any order of the files"
edit '1a ETCD_SNAPSHOT_COUNT=77' b.env
sound 'the names'
has 'conflict: snapshot-count differs between b.env:2 and a.env (not set), c.env (not set); all simulated members have that of b.env'
edit '1a ETCD_HEARTBEAT_INTERVAL=500\nETCD_ELECTION_TIMEOUT=5000' c.env
sound 'the names'
has 'conflict: election-timeout differs .* c.env sends a heartbeat every 500 ms, but that of a.env waits only 1000 ms'

test_case "kubeadm's nodes join one by one, and its variables are no flags"
ends 0 run --cluster first-node.yaml second-node.yaml --filter stalls
ends 0 run idle.lua --cluster config/kubeadm-proxy.yaml "$@"
finish
