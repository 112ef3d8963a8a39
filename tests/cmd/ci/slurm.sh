#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# slurm.sh PROGRAM: run a campaign as a job array on four local Slurm nodes and kill one. Its shard must
# resume elsewhere, and the merged result must equal a single run's. Needs root, slurmctld, slurmd,
# slurm-client and iproute2. Private process and network namespaces contain the daemons.
set -eu
program=$(realpath -e "$1")
source=$(cd "$(dirname "$0")/../../.." && pwd)
if [ "${2:-}" != inside ]; then
    exec unshare --uts --net --pid --fork --kill-child --mount-proc sh "$0" "$program" inside
fi
hostname localhost # The daemons listen on this name.
ip link set lo up
ip address add 10.0.0.1/32 dev lo # Name resolution needs an address besides 127.0.0.1.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/run" "$work/spool" "$work/state" "$work/bin"
ln -s "$program" "$work/bin/faultline"
export PATH="$work/bin:$PATH" SLURM_CONF="$work/slurm.conf" PARTS=8

cat >"$SLURM_CONF" <<CONF
ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser=root
SlurmdUser=root
AuthType=auth/none
CredType=cred/none
AuthInfo=cred_expire=10
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
AccountingStorageType=accounting_storage/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
MpiDefault=none
ReturnToService=2
SlurmdTimeout=10
SlurmdParameters=config_overrides
SchedulerParameters=sched_interval=1,bf_interval=1
StateSaveLocation=$work/state
SlurmdSpoolDir=$work/spool/%n
SlurmctldPidFile=$work/run/slurmctld.pid
SlurmdPidFile=$work/run/slurmd-%n.pid
NodeName=n1 NodeHostname=localhost NodeAddr=127.0.0.1 Port=16818 CPUs=1
NodeName=n2 NodeHostname=localhost NodeAddr=127.0.0.1 Port=16819 CPUs=1
NodeName=n3 NodeHostname=localhost NodeAddr=127.0.0.1 Port=16820 CPUs=1
NodeName=n4 NodeHostname=localhost NodeAddr=127.0.0.1 Port=16821 CPUs=1
PartitionName=all Nodes=n[1-4] Default=YES MaxTime=INFINITE State=UP
CONF

cat >"$work/long.lua" <<'LUA'
scenario "some fail" {
  seeds = 240,
  cluster = { members = 1 },
  run = function()
    for _ = 1, param("steps", 100000) do sleep(1*us) end
    expect(random(20) > 1, "one in twenty")
  end,
}
LUA
cd "$work"
# Runs take about half a second, so a shard of thirty is still running when its node is killed.
length=100000
while [ "$length" -lt 100000000 ]; do
    began=$(date +%s%N)
    faultline run long.lua --seed 1 --param steps=$length --jobs 1 -q >/dev/null || [ $? = 1 ]
    [ $(($(date +%s%N) - began)) -lt 500000000 ] || break
    length=$((length * 2))
done
slurmctld -D >ctld.log 2>&1 &
for node in n1 n2 n3 n4; do
    mkdir "spool/$node"
    slurmd -D -N "$node" >"$node.log" 2>&1 &
done

# until_so SECONDS COMMAND…
until_so() {
    left=$1
    shift
    until "$@" >/dev/null 2>&1; do
        left=$((left - 1))
        [ "$left" -gt 0 ] || {
            echo "slurm: found no end of waiting for: $*"
            tail -n 5 ./*.log
            timeout 5 squeue
            exit 1
        }
        sleep 1
    done
}
are_idle() { [ "$(timeout 5 sinfo -h -t idle -o %D)" = 4 ]; }
is_under_way() { [ "$(sqlite3 "part-$1.db" 'SELECT count(*) FROM run')" -gt 2 ]; }
is_over() { [ -z "$(squeue -h)" ]; }

until_so 60 are_idle
began=$(date +%s)
sbatch --array=1-8 --output=task-%a.log "$source/scenarios/ci/slurm.sh" long.lua --param "steps=$length"
until_so 120 is_under_way 2
node=$(squeue -h -r -t R -o '%K %N' | sed -n 's/^2 //p')
had=$(sqlite3 part-2.db 'SELECT count(*) FROM run')
# Simulate a lost node: kill its daemons first, so that they cannot report the job's exit.
tasks=$(grep -lzx "SLURMD_NODENAME=$node" /proc/[0-9]*/environ 2>/dev/null | cut -d / -f 3)
steps=$(for task in $tasks; do sed -n 's/^PPid:[[:space:]]*//p' "/proc/$task/status"; done | sort -u |
    while read -r process; do
        if grep -q '^slurmstepd' "/proc/$process/comm"; then echo "$process"; fi
    done)
# shellcheck disable=SC2086 # Lists.
kill -KILL "$(cat "run/slurmd-$node.pid")" $steps $tasks
echo "slurm: killed $node with $had runs of part 2 done"
until_so 600 is_over
echo "slurm: 8 parts took $(($(date +%s) - began)) s"

faultline run long.lua --param "steps=$length" --db one.db -q >/dev/null || [ $? = 1 ]
status=0
faultline merge part-*.db -o all.db >merged 2>&1 || status=$?
[ "$status" = 1 ] || { cat merged; echo "slurm: found status $status of the merge, expected 1"; exit 1; }
sqlite3 one.db .dump >one.sql
sqlite3 all.db .dump >all.sql
cmp one.sql all.sql
grep -qi requeue ctld.log || { cat ctld.log; echo "slurm: found no task that was run again, expected part 2"; exit 1; }
echo "slurm: all parts are there, and the same as one run"

mkdir sweep sweep/merged
cd sweep
cp "$source/tests/campaign/failover.lua" .
sbatch --array=1-8 --output=task-%a.log "$source/scenarios/ci/slurm.sh" sweep failover.lua
until_so 300 is_over
faultline merge part-*.db -o merged/results.db
faultline sweep failover.lua -o merged -q
faultline sweep failover.lua -o one -q
[ ! -e merged/earlier ] || { echo "slurm: the sweep did not use the merged runs"; exit 1; }
cmp one/failover.csv merged/failover.csv
cmp one/failover.svg merged/failover.svg
echo "slurm: the merged figure is that of one machine"
