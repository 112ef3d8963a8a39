#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow, unsanitized): PROGRAM CC
# containers.sh PROGRAM COMPILER: the jobs of `init --server` get and test the server, under the default
# seccomp profiles of Docker and Podman as the distribution ships them.
set -eu
# shellcheck source=tests/servers/server/common.sh
. "$(dirname "$0")/common.sh"

# shellcheck disable=SC2046 # The flags are separate words.
"$2" -o apply_profile "$here/apply_profile.c" $(pkg-config --cflags --libs jansson libseccomp)
profiles=$root/build/servers/seccomp-profiles
if [ ! -f "$profiles/podman.json" ]; then
    apt-get -qq download golang-github-docker-docker-dev golang-github-containers-common >out 2>&1 ||
        { echo "skipped: cannot download the packages with the profiles" && exit 77; }
    for package in ./*.deb; do dpkg-deb -x "$package" packages; done
    mkdir -p "$profiles"
    find packages -path '*/profiles/seccomp/default.json' -exec cp {} "$profiles/docker.json" \;
    cp packages/usr/share/containers/seccomp.json "$profiles/podman.json"
fi

write_case 'expect(c:client():put("k", "v"))'
on_etcd 0 '^held' replay case.lua --seed 1
grep '^held' out >unconfined
for profile in "$profiles"/*.json; do
    ! ./apply_profile "$profile" setarch -R true 2>out || fail "$profile has no effect"
    ./apply_profile "$profile" "$faultline" replay case.lua --seed 1 --server etcd --server-binary "$etcd" >out 2>&1 ||
        fail "a run under $profile"
    grep -qxFf unconfined out || fail "another digest under $profile"
done

# The shards' jobs, with a package manager that hands out the tests' etcd.
mkdir -p bin package/DEBIAN package/usr/bin
ln -s "$faultline" bin/faultline
cp "$etcd" package/usr/bin/etcd
printf 'Package: etcd\nVersion: 1\nArchitecture: amd64\nMaintainer: none\nDescription: none\n' >package/DEBIAN/control
chmod 755 package/DEBIAN
dpkg-deb -Znone -b package etcd.deb >out
printf '#!/bin/sh\ncase "$*" in *download*) cp "%s/etcd.deb" . ;; esac\n' "$work" >bin/apt-get
chmod +x bin/apt-get
for file in .github/workflows/faultline.yml .gitlab-ci.yml; do
    system=$(echo "$file" | cut -c 2-7)
    gives 0 'server --get etcd' init "$system/repository" --ci "$system" --server etcd --shards 4
    cp case.lua "$system/repository/scenarios/first.lua"
    mkdir -p "$system/jobs" "$system/job" "$system/results" "$system/artifacts"
    perl "$root/tests/cmd/ci/jobs.pl" "$system/repository/$file" "$system/jobs"
    ! grep -v '^ *#' "$system/repository/$file" | grep 'cap-add\|privileged\|unconfined' >out || fail "permissions in $file"
    cp -R "$system/repository/." "$system/job"
    tar -czf "$system/job/faultline.tar.gz" ./bin/faultline
    # The server's own campaigns would take minutes.
    grep -l 'server --get etcd' "$system"/jobs/*.step | head -n 1 | xargs cat |
        sed 's| --shard "[^"]*"| --shard 1/1 --without fuzz,failures|' >"$system/steps"
    (cd "$system/job" && env -i PATH="$work/bin:/usr/bin:/bin" HOME="$work/$system" "$work/apply_profile" \
        "$profiles/podman.json" sh -e ../steps) >out 2>&1 || fail "the steps of $file"
    has '1 held'
    [ -x "$system/.cache/faultline/servers/etcd/usr/bin/etcd" ] || fail "$file did not get the server"
    sqlite3 "$system"/job/faultline-parts/scenarios.1.db "SELECT value FROM setting WHERE option = '--server'" | grep -qx etcd ||
        fail "$file did not test the server"
done

gives 0 'server --get etcd@3.7.1' init release --server etcd@3.7.1
has 'install .* curl' release/.github/workflows/faultline.yml
gives 0 'scenarios --server drivers/kv.lua' init own --server drivers/kv.lua --ci gitlab
has 'Install or build the programs' own/faultline-prepare.sh
for name in mysql 'a b.lua' 'x.lua; true' /abs/driver.lua etcd@3; do gives 2 'expected etcd' init refused --server "$name"; done
[ ! -e refused ] || fail "a refused init wrote files"
finish
