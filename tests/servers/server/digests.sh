#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC
# digests.sh PROGRAM CC [ETCD…]: runs have the digests in digests.txt, whichever host recorded them.
# The fixed program has the same bytes everywhere, so its records always apply. Those of etcd are kept per binary and
# set of libraries; a build without a record is compared with itself instead. After an intended change of the emulation
# or the driver, REWRITE=1 replaces all records with those of the tests' etcd and of the binaries named here.
set -eu
# shellcheck source=tests/harness/use_bash.sh
. "$(dirname "$0")/../../harness/use_bash.sh"
program=$1 cc=$2
shift 2
for binary; do
    set -- "$@" "$(realpath -e "$binary")"
    shift
done
set -- "$program" "$@"
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"
export CI=true # The console then has the whole replay line.
shift
records=$here/digests.txt

# digests BUILD FILE ARGUMENT…: print the records of two seeds. $preload goes into the program.
preload=
digests() {
    build=$1 && shift
    rm -f runs.db
    env LD_PRELOAD="$preload" "$faultline" run "$@" --seeds 2 --jobs 1 --db runs.db >out 2>&1 || abort "run $*" >&2
    sqlite3 -separator ' ' runs.db "SELECT '$build', seed, digest FROM run ORDER BY seed"
}

"$cc" -c -o fixed.o "$here/fixed_program.S"
objcopy -O binary -j .text fixed.o fixed
chmod +x fixed
cat >driver.lua <<'END'
return { name = "fixed", programs = { "./fixed" }, guarantees = {}, ready = 80,
  start = function() return { "fixed" } end, get = function() end, put = function() return true end }
END
cat >fixed.lua <<'END'
scenario "fixed" { run = function(c)
  sleep(1) c[2]:power_off() c:isolate(c[3])
  sleep(1) c[2]:restart() c:heal() c[1]:crash()
  sleep(1) c[1]:restart()
  sleep(1)
end }
END
digests "fixed+$(sha256sum fixed | cut -c 1-12)" fixed.lua --server driver.lua >found

cp "$here/faults.lua" .
write_case 'expect(false)'
for binary in "$@" "$etcd"; do
    gives 1 'server-build' run case.lua --server etcd --server-binary "$binary"
    build=$(sed -n 's/.* replay .*--server-build \([^ ]*\).*/\1/p' out)
    digests "$build" faults.lua --server etcd --server-binary "$binary" >settled
    if [ "${REWRITE:-}" = 1 ] || grep -qF "$build " "$records"; then
        cat settled >>found
    else
        unrecorded=$build
    fi
done

# The same again, with a worker that keeps moving to another CPU.
"$cc" -shared -fPIC -o wandering.so "$here/wandering.c"
preload=$work/wandering.so
digests "$build" faults.lua --server etcd --server-binary "$etcd" >moved
[ "$(nproc)" = 1 ] || [ "$(sort -u moves | wc -l)" -ge 2 ] || fail "expected the worker to move"
diff settled moved >out || fail "a second campaign, on other CPUs, has other digests"

[ -z "${unrecorded:-}" ] || skip "digests.txt has no record of this etcd and its libraries ($unrecorded)"
finish
if [ "${REWRITE:-}" = 1 ]; then
    sort -u found >"$records"
elif grep -vxFf "$records" found >out; then
    fail "these digests are not in digests.txt: a run depends on the host, or it has changed (then use REWRITE=1)"
fi
finish
