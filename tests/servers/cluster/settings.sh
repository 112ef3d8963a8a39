#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM
# settings.sh PROGRAM: each of etcd's settings is modelled, harmless or diagnosed, and ordinary files are read rightly.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/../server/common.sh"
cp "$here"/settings/* .
cat >restart.lua <<'END'
scenario "a write survives a follower's restart" { seeds = 1, run = function(c)
  c:await_healthy()
  expect(c:client():put("k", "v"))
  local follower = c:followers()[1]
  follower:crash()
  follower:restart()
  c:await_healthy()
  expect(c:client():get("k") == "v")
end }
END

test_case "a setting that destroys data is diagnosed with its line"
gives 1 'force.yml:5.*force-new-cluster' run --cluster force.yml --seeds 1 --filter 'follower crashes'
gives 1 'no-fsync.env:1.*unsafe-no-fsync' run --cluster no-fsync.env --seeds 1 --filter 'follower crashes'
gives 2 'force.yml:5' run restart.lua --server-config force.yml
on_etcd 1 'why:.*force-new-cluster' run restart.lua --server-config force.yml
on_etcd 1 'why: --server-args: with unsafe-no-fsync' run restart.lua --server-args --unsafe-no-fsync

test_case "the same setting is harmless while it is off"
sed 's/true/false/' force.yml >off.yml
gives 0 held run --cluster off.yml --seeds 1 --filter 'follower crashes'
lacks warning:.*force

test_case "each flag of etcd has a row"
prefer_etcd_3_5 || true
"$etcd" --help 2>&1 | sed -n 's/^ *--\([a-z0-9-]*\).*/\1/p' | sed 's/^experimental-//' | sort -u >flags
has '^heartbeat-interval$' flags
python3 - "$root/sim/servers/etcd/config/settings.def" flags >out <<'END'
import fnmatch, re, sys
rows = re.findall(r'^([A-Z_]+)\("([^"]+)"', open(sys.argv[1]).read(), re.M)
patterns = [name for _, name in rows] + ["peer-" + name for kind, name in rows if kind == "FOR_TLS"]
for flag in open(sys.argv[2]).read().split():
    if flag not in ("config-file", "help") and not any(fnmatch.fnmatch(flag, pattern) for pattern in patterns):
        print(flag, end=" ")
END
is "flags without a row" "" "$(cat out)"

test_case "one member, and three on one host"
gives 0 '1 member' run --cluster one-member.yml --seeds 1
gives 0 '3 members' run --cluster one-host.yml --seeds 1 --filter 'follower crashes'

test_case "a whole file without a list founds one member, but an excerpt may belong to any cluster"
printf 'name: a\nlisten-client-urls: http://0.0.0.0:2379\nelection-timeout: 1000\n' >alone.yml
gives 0 '1 member' run --cluster alone.yml --seeds 1 --filter 'no fault'
sed -i 1d alone.yml
gives 0 '3 members' run --cluster alone.yml --seeds 1 --filter 'follower crashes'

echo 'etcd --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379' >alone.sh
gives 0 '1 member' run --cluster alone.sh --seeds 1 --filter 'no fault'

test_case "the core takes each modelled setting"
echo 'scenario "serves" { seeds = 1, run = function(c) expect(c:client():put("k", "v")) end }' >serves.lua
sed -n 's/^MODELLED("\(.*\)".*/\1/p' "$root/sim/servers/etcd/config/settings.def" | while read -r name; do
    case $name in
    heartbeat-interval) values=50 ;;
    max-learners) values=2 ;;
    auto-compaction-mode) values='periodic revision' ;;
    feature-gates) values=LeaseCheckpoint=true ;;
    *-time | *-interval | *-retention) values=5s ;;
    *-bytes) values=1000000 ;;
    *-timeout | *-count | *-entries | *-limit) values=2000 ;;
    *) values='true false' ;;
    esac
    for value in $values; do
        echo "etcd --$name=$value" >one.sh
        gives 0 '1 held' run serves.lua --server-config one.sh
    done
done

test_case "etcd refuses an unknown flag, and skips an unknown variable"
printf 'nohup etcd --name a \\\n  --electon-timeout 2000\n' >typo.sh
gives 1 'typo.sh:2: etcd exits' run --cluster typo.sh --seeds 1 --filter 'follower crashes'
gives 2 'typo.sh:2: etcd exits' run restart.lua --server-config typo.sh
printf 'ETCD_NAME=a\nETCD_ELECTON_TIMEOUT=2000\n' >typo.env
gives 0 'warning: .*electon-timeout' run --cluster typo.env --seeds 1 --filter 'follower crashes'

test_case "a start script's variables are expanded"
echo 'scenario "has 2 s" { seeds = 1, run = function(c) expect(c:client():put("k", "v") and E == 2) end }' >timeout.lua
gives 0 '1 held' run timeout.lua --server-config start.sh
on_etcd 0 '1 held' run timeout.lua --server-config start.sh
gives 0 '3 members' run --cluster start.sh --seeds 1 --filter 'follower crashes'
sed 's/^ETCD_UNSAFE/export &/' start.sh >exported.sh
gives 1 'exported.sh:6: with unsafe-no-fsync' run --cluster exported.sh --seeds 1 --filter 'follower crashes'

test_case "a start script is refused where only its host knows a setting"
# shellcheck disable=SC2016 # The script expands it.
sed 's/^TIMEOUT=.*/TIMEOUT=$(cat timeout)/' start.sh >late.sh
gives 2 'late.sh:13: election-timeout: its value is known only' run timeout.lua --server-config late.sh
sed 's/^mkdir.*/. settings/' start.sh >sourcing.sh
gives 2 'sourcing.sh:8: found ".", whose effect' run timeout.lua --server-config sourcing.sh

test_case "a wrong timeout is named with its line, in any kind of file"
printf 'cluster:\n  etcd:\n    extraArgs:\n      election-timeout: "5s"\n' >talos.yaml
gives 1 'talos.yaml:4: election-timeout' run --cluster talos.yaml --seeds 1 --filter 'follower crashes'
echo 'etcd --heartbeat-interval 1000 --election-timeout 6s' >unit.sh
gives 1 'unit.sh:1: election-timeout' run --cluster unit.sh --seeds 1 --filter 'follower crashes'
echo 'etcd --heartbeat-interval 1000 --election-timeout 600' >short.sh
gives 2 'short.sh:1: etcd would refuse' run --cluster short.sh --seeds 1 --filter 'follower crashes'

test_case "a value that etcd refuses is named with its own line of a unit"
for flag in auto-compaction-retention=1d auto-compaction-mode=daily pre-vote=yes 'pre-vote true' \
    backend-batch-interval=100 experimental-compaction-batch-limit=1k log-level=warning tls-min-version=1.2 \
    listen-metrics-urls=127.0.0.1:2381; do
    printf '[Service]\nExecStart=/usr/bin/etcd \\\n# --%s \\\n  --%s \\\n  --name=a\n' "$flag" "$flag" >value.service
    gives 1 "value.service:4: ${flag%%[ =]*}: etcd takes only" run --cluster value.service --seeds 1 --filter 'follower crashes'
done

test_case "a value that etcd refuses is named in YAML too"
for line in 'pre-vote: maybe' 'grpc-keepalive-timeout: 40s' 'snapshot-count: "100"' 'max-wals: -1'; do
    printf 'name: a\n%s\n' "$line" >value.yml
    gives 1 "value.yml:2: ${line%%:*}: etcd takes only" run --cluster value.yml --seeds 1 --filter 'no fault'
done
for argument in watch-progress-notify-interval=5x pre-vote=yes; do
    printf 'cluster-init: true\netcd-arg:\n- %s\n' $argument >k3s.yaml
    gives 2 "k3s.yaml:3: ${argument%=*}: etcd takes only" run serves.lua --server-config k3s.yaml
done
printf 'cluster-init: true\netcd-arg:\n- watch-progress-notify-interval=5s\n- pre-vote=True\n' >k3s.yaml
gives 0 '1 held' run serves.lua --server-config k3s.yaml

test_case "a variable that only the host could set is named"
# shellcheck disable=SC2016 # The script expands it.
printf 'HOST_1=10.0.0.1\netcd --name a \\\n  --initial-cluster a=http://$HOST_1:2380,b=http://$HOST_2:2380\n' >unset.sh
gives 0 'not checked, since unset.sh:3 has ..HOST_2.,' run --cluster unset.sh --seeds 1 --filter 'no fault'

test_case "k3s's cluster-reset is force-new-cluster"
printf 'cluster-init: true\ncluster-reset: true\n' >k3s.yaml
gives 1 'k3s.yaml:2: with force-new-cluster' run --cluster k3s.yaml --seeds 1 --filter 'follower crashes'

test_case "a comment after a backslash ends a unit's command"
printf '[Service]\nExecStart=/usr/bin/etcd \\ # the first\n  --name=a\n' >comment.service
gives 2 'comment.service:3: found a flag outside ExecStart' run --cluster comment.service

test_case "a unit's optional file is read in any encoding, and must exist"
printf '[Service]\nEnvironmentFile=-/nowhere/optional.env\nExecStart=/usr/bin/etcd --name a\n' >optional.service
gives 2 'optional.service:2: .*create it empty' run --cluster optional.service --seeds 1
: >optional.env
gives 0 held run --cluster optional.service --seeds 1 --filter 'follower crashes'
echo ETCD_UNSAFE_NO_FSYNC=true | iconv -t UTF-16 >optional.env
gives 1 unsafe-no-fsync run --cluster optional.service --seeds 1 --filter 'follower crashes'

test_case "a scenario in UTF-16, and a second description, are refused"
iconv -t UTF-16 restart.lua >wide.lua
gives 2 'wide.lua:1: found UTF-16' run wide.lua
echo 'return {}' | tee first.lua >second.lua
gives 2 'second description' run --cluster first.lua --cluster second.lua

test_case "a variable that the unit sets at its start"
on_etcd 0 '1 held' run restart.lua --server-config late-variable.service

test_case "the core compacts as configured"
cat >compact.lua <<'END'
scenario "old revisions are compacted" { seeds = 1, run = function(c)
  local cli = c:client()
  local first = cli:put("k", "0")
  for i = 1, 30 do
    expect(cli:put("k", tostring(i)))
    sleep(1*s)
  end
  local value, err = cli:get("k", { rev = first })
  expect(value == false and err.code == "compacted")
end }
END
gives 0 '1 held' run compact.lua --server-config compact.yml
gives 1 violated run compact.lua

test_case "logs that begin after a quota alarm prove no healthy cluster"
cat >quota.lua <<'END'
scenario "fill, then restart" { tolerance = "exceeded", cluster = { quota = 1*MiB }, run = function(c)
  c:await_healthy()
  local cli = c:client { reconnect = 1*s }
  while cli:put("k", string.rep("x", 200*KiB)) do sleep(200*ms) end
  for _, m in ipairs(c:members()) do
    m:stop()
    sleep(10*s)
    m:on("^(.*)$", function(member, line) print("LOG " .. member.name .. " " .. line) end)
    m:restart()
    sleep(5*s)
  end
  sleep(70*s)
  expect(cli:put("x", "y") == false)
end }
END
on_etcd 0 'LOG m3' replay quota.lua --seed 1 -v
# etcd 3.4 logs the alarm again while its log still has that entry.
for member in m1 m2 m3; do sed -n "/NOSPACE/d; s/.*note: LOG $member //p" out >$member.log; done
gives 3 'state of the alarms' run --cluster m1.log m2.log m3.log --seeds 1 --filter 'follower crashes'
finish
