#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (slow): PROGRAM
# ci.sh PROGRAM [BARE]: run the CI jobs that `faultline init` generates, step by step. They must give the
# reports and exit status of a single campaign. With BARE (see bare.sh), each job runs in a fresh Debian
# and builds from the git URL; otherwise installation is mocked.
set -eu
source=$(cd "$(dirname "$0")/../../.." && pwd)
root=${2:+$(realpath -m "$2")}
# shellcheck source=tests/helpers.sh
. "$source/tests/helpers.sh"
requires jq unzip python3
export FAULTLINE_REF='' FAULTLINE_BUILD_SERVER=''

# commit FOLDER
commit() {
    [ -d "$1/.git" ] || git init -q -b main "$1"
    git -C "$1" add -A
    git -C "$1" -c user.name=test -c user.email=test@faultline.invalid commit -q --allow-empty -m test
}

if [ -n "$root" ]; then
    . "$source/tests/cmd/install/bare.sh"
    bare "$root"
    export FAULTLINE_URL=file:///shared/faultline.git
else
    # The source is a repository whose build script counts its calls, and hands out an archive with PROGRAM.
    mkdir -p bin faultline/bin source/scenarios
    ln -s /bin/true bin/apt-get
    ln -s "$program" faultline/bin/faultline
    tar -czf faultline.tar.gz faultline
    echo "echo built >>$work/builds; cp $work/faultline.tar.gz \"\$1\"" >source/scenarios/build.sh
    commit source
    git -C source branch release/main
    export FAULTLINE_URL="file://$work/source"
fi

# publish FILE BRANCH [REPOSITORY]: GitHub gets the file as a new artifact faultline-night.
artifact_count=0
publish() {
    artifact_count=$((artifact_count + 1))
    mkdir -p "$all/service"
    python3 -m zipfile -c "$all/service/$artifact_count.zip" "$1"
    printf '{"id": %d, "workflow_run": {"head_branch": "%s", "repository_id": 1, "head_repository_id": %d}}\n' \
        $artifact_count "$2" "${3:-1}" >"$all/service/$artifact_count.json"
}

# jobs FILE STATUS: run all jobs in $all; the last must exit with STATUS, the others with 0 or $earlier_status.
jobs() {
    rm -rf "$all/jobs" "$all/artifacts" "$all/results"
    mkdir "$all/jobs" "$all/artifacts" "$all/results"
    perl "$source/tests/cmd/ci/jobs.pl" "$all/repository/$1" "$all/jobs"
    cp "$source/tests/cmd/ci/steps.sh" "$all/jobs/"
    mkdir "$all/jobs/bin"
    cp "$source/tests/cmd/ci/service.sh" "$all/jobs/bin/curl"
    for step in "$all"/jobs/*.step; do
        sh -n "$step" || abort "found a step in $1 that is no shell"
    done
    for job in "$all"/jobs/*.job; do
        name=$(basename "$job")
        wanted=0 status=0
        [ -e "$all/jobs/$(printf '%02d' $((${name%.job} + 1))).job" ] || wanted=$2
        rm -rf "$all/job"
        mkdir "$all/job"
        if [ -n "$root" ]; then
            fresh "$root" "$work/clean"
            inside "$work/clean" "cd /shared/job; . ../jobs/steps.sh; . ../jobs/$name" "$all" || status=$?
        else
            (cd "$all/job" && env -i HOME="$all" PATH="$work/bin:$PATH" sh -euc ". ../jobs/steps.sh; . ../jobs/$name") || status=$?
        fi >"$all/log" 2>&1
        if [ "$status" != "$wanted" ] && [ "$wanted $status" != "0 ${earlier_status:-0}" ]; then
            cat "$all/log"
            abort "found status $status of $(sed -n 's/^job //p' "$job") in $1, expected $wanted"
        fi
    done
    [ ! -f "$all/artifacts/faultline-night/memory.tar" ] || publish "$all/artifacts/faultline-night/memory.tar" "${BRANCH:-main}"
}

# as_one: the reports are those of one run.
as_one() {
    (cd "$all/repository" && "$program" run scenarios --html ../one.html --junit ../one.xml >/dev/null) || [ $? = 1 ]
    report=$(find "$all/artifacts" -name scenarios.html)
    junit=$(find "$all/artifacts" -name scenarios.xml)
    sed -i '/<testcase /s/ classname="/&scenarios: /' "$all/one.xml"
    for found in "$report" "$junit"; do
        [ -s "$found" ] || abort "found no report of $file, expected a page and JUnit's"
        # Reports name the build, which differs in a bare Debian.
        [ -n "$root" ] || cmp "$all/one.${found##*.}" "$found" || abort "found this report of $file, expected that of one run"
    done
    [ "$(grep -c '<failure' "$all/one.xml")" = "$(grep -c '<failure' "$junit")" ] || abort "found other failures than in one run"
}

# The server, its download and the recipe are mocked; tests/servers/server/init.sh runs the real ones.
# shellcheck disable=SC2016 # The jobs expand these.
pull_request() {
    rm -rf "$all/repository"
    # The variable makes git treat the workspace as another user's.
    FAULTLINE_BUILD_SERVER='GIT_TEST_ASSUME_DIFFERENT_OWNER=1 git status # "quotes", a \ and a line break
        test -d scenarios; basename "$PWD" >"$1"' "$program" init "$all/repository" --ci "$system" --server etcd >/dev/null
    sed -i 's/faultline server --get etcd/faultline version/; s/ --server etcd//' "$all/repository/$file"
    echo 'mkdir faultline-report; cat "$1" "$2" >faultline-report/folders' >"$all/repository/pull-request.sh"
    commit "$all/repository"
    git -C "$all/repository" remote add origin "$all/repository"
    jobs "$file" 0
    is "the folders" "job .faultline-base" "$(find "$all/artifacts" -name folders -exec paste -sd " " {} +)"
}

# The settings are in the file, so changing one means writing it again.
regenerate() {
    rm -rf generated
    "$program" init generated --ci "$system" --shards 2 >/dev/null
    cp "generated/$file" "$all/repository/$file"
}

# The jobs fail one after the other, so only the first one's log counts.
first_job_refuses() {
    (abort() { exit 1; } && jobs "$file" 0) >refusal 2>&1 && fail "the job has passed"
    has 'GLIBC_2.99' refusal
    has 'does not start with glibc [0-9.]*; build it on' refusal
}

for system in github gitlab; do
    file=.github/workflows/faultline.yml
    [ "$system" = github ] || file=.gitlab-ci.yml
    all=$work/$system
    mkdir "$all"
    "$program" init "$all/repository" --ci "$system" --shards 2 >/dev/null
    if [ -n "$root" ]; then
        git clone -q --bare --dissociate "$source" "$all/faultline.git"
    else
        test_case "$system: a commit is built once"
        : >builds
        FAULTLINE_REF=$(git -C source rev-parse HEAD)
        commit source
        regenerate
        jobs $file 0
        as_one
    fi
    cat >"$all/repository/scenarios/some.lua" <<'END'
scenario "some fail" {
  seeds = 12,
  cluster = { members = 1 },
  run = function() expect(random(3) > 1, "two in three") end,
}
END
    jobs $file 1
    as_one
    echo "ci: the jobs of $file do what one run does"
    [ -z "$root" ] || continue
    is "builds" 1 "$(wc -l <builds)"
    rm "$all/repository/scenarios/first.lua"

    test_case "$system: a branch that has moved is built again, and an archive is not built"
    FAULTLINE_REF=main
    regenerate
    jobs $file 1
    is "the version" "$(git -C source rev-parse main)" "$(ls "$all/cache/faultline-cache")"
    FAULTLINE_URL=file://$work/faultline.tar.gz
    regenerate
    jobs $file 1
    FAULTLINE_URL=file://$work/source
    is "builds" 2 "$(wc -l <builds)"

    test_case "$system: the shards of a nightly run share fresh seeds"
    NIGHT=7 jobs $file 1
    is "the seeds" "70001|70100|100" "$(sqlite3 "$(find "$all/artifacts" -name nightly.db)" 'SELECT min(seed), max(seed), count(*) FROM run')"

    test_case "$system: the shards of a later push repeat that night's failures"
    jobs $file 1
    is "the last seed" 700 "$(sqlite3 "$(find "$all/artifacts" -name scenarios.db)" 'SELECT max(seed - 1) / 100 FROM run')"
    rm -rf "$all/service"

    if [ $system = github ]; then
        test_case "the final check fails after a failed build, or a failed step beside sound shards"
        sed -i 's/> 1/> 0/' "$all/repository/scenarios/some.lua"
        for step in 'choose the version' 'upload the shard'; do
            regenerate
            sed -i "s/- name: $step/- run: exit 9\n      &/" "$all/repository/$file"
            earlier_status=9 jobs $file 1
        done
    fi

    test_case "$system: a pull request builds the server twice, and runs the recipe"
    pull_request
    if [ $system = gitlab ]; then
        test_case "$system: so does a merge request's pipeline"
        (export MERGE_BASE=HEAD && pull_request)
    fi

    test_case "$system: by default, one job runs the scenarios, and not the placeholder of a description"
    rm -rf "$all/repository" "$all/service"
    "$program" init "$all/repository" --ci "$system" >/dev/null
    [ "$(wc -l <"$all/repository/$file")" -le 64 ] || fail "the workflow is long"
    jobs $file 0
    is "jobs" 1 "$(find "$all/jobs" -name '*.job' | wc -l)"
    is "reports" "scenarios.xml" "$(find "$all/artifacts" -name '*.xml' -printf '%f\n' | sort | xargs)"

    test_case "$system: at night, that job adds fresh seeds"
    echo 'scenario "new" { seeds = 1, cluster = { members = 1 }, run = function(c) expect(c:seed() ~= 70002) end }' \
        >"$all/repository/scenarios/first.lua"
    NIGHT=7 jobs $file 1
    has 'seed 70002' "$(find "$all/artifacts" -name nightly.xml)"

    test_case "$system: the next night begins with the seed that failed"
    NIGHT=8 jobs $file 1
    has 'seed 70002' "$(find "$all/artifacts" -name nightly.xml)"

    test_case "$system: a push repeats it too"
    jobs $file 1
    has 'seed 70002' "$(find "$all/artifacts" -name scenarios.xml)"

    test_case "$system: neither a push nor another branch's night makes it forget, and it needs no cache"
    sed -i 's/70002/0/' "$all/repository/scenarios/first.lua"
    jobs $file 0
    (export BRANCH=change NIGHT=9 && jobs $file 0)
    if [ $system = github ]; then # Forks upload an empty memory from their own default branch, until that fills a page.
        tar -cf memory.tar -T /dev/null
        publish memory.tar main 2
        yes "$(cat "$all/service/$artifact_count.json")" | head -n 100 >"$all/service/0.json"
    fi
    rm -rf "$all/cache"
    sed -i 's/~= 0/~= 70002/' "$all/repository/scenarios/first.lua"
    jobs $file 1
    lacks 'warning: found no failures' "$all/log"

    test_case "$system: a job fails if it cannot read the memory, and says so if that has gone"
    echo 403 >"$all/service/status"
    jobs $file 3
    has 'the memory of the nights: .* 403' "$all/log"
    rm -f "$all/service/status" "$all/service/package" "$all"/service/*.zip
    jobs $file 0
    has 'warning: found no failures of earlier nights' "$all/log"

    test_case "$system: a failed job still caches its build"
    echo 'scenario "bad" { seeds = 1, run = function() expect(false) end }' >"$all/repository/scenarios/first.lua"
    rm -rf "$all/cache"
    : >builds
    jobs $file 1
    jobs $file 1
    is "builds" 1 "$(wc -l <builds)"

    test_case "$system: that job builds a branch again once it has moved"
    commit source
    jobs $file 1
    is "builds" 2 "$(wc -l <builds)"

    test_case "$system: that job also takes an archive"
    sed -i "s|$FAULTLINE_URL|file://$work/faultline.tar.gz|" "$all/repository/$file"
    jobs $file 1
    has '<failure' "$(find "$all/artifacts" -name scenarios.xml)"

    test_case "$system: an archive that needs a newer libc is refused, with the reason"
    mkdir -p newer/faultline/bin
    printf '#!/bin/sh\necho "version GLIBC_2.99 not found" >&2; exit 1\n' >newer/faultline/bin/faultline
    chmod +x newer/faultline/bin/faultline
    tar -czf newer.tar.gz -C newer faultline
    sed -i 's/faultline.tar.gz"$/newer.tar.gz"/; /FAULTLINE_URL: /!s/newer.tar.gz/faultline.tar.gz/' "$all/repository/$file"
    first_job_refuses
    FAULTLINE_URL=file://$work/newer.tar.gz
    regenerate
    first_job_refuses
    FAULTLINE_URL=file://$work/source
done

test_case "the number of shards"
ends 0 init three --shards 3
has 'shard: \[1, 2, 3\] ' three/.github/workflows/faultline.yml
ends 0 init many --shards 200 --ci gitlab
has 'parallel: 200 ' many/.gitlab-ci.yml

test_case "no job of GitLab's needs more than 50 others"
for count in 49 50 200; do
    gives 0 '' init "shards$count" --shards $count --ci gitlab
    mkdir "jobs$count"
    perl "$source/tests/cmd/ci/jobs.pl" "shards$count/.gitlab-ci.yml" "jobs$count" || fail "$count shards are too many"
done

test_case "no event skips GitHub's required check, and a push counts only on the default branch"
mkdir -p cloned/.git/refs/remotes/origin
echo 'ref: refs/remotes/origin/trunk' >cloned/.git/refs/remotes/origin/HEAD
gives 0 '' init cloned
has '^  push: { branches: \["trunk"\] }' cloned/.github/workflows/faultline.yml
for file in cloned/.github/workflows/faultline.yml three/.github/workflows/faultline.yml; do
    has '^  merge_group:' $file
    lacks '^    if: .*github\.' $file
done

test_case "an existing project gets its missing files, and keeps the others"
gives 0 'first scenario' init project
echo '-- mine' >>project/scenarios/first.lua
cp -r project before
rm -r project/.github project/faultline.d.lua
gives 0 '^kept project/scenarios/first.lua, .* differs' init project
has '^kept project/cluster.lua, which already exists$'
diff -r before project || fail "the project is not as it was"

test_case "credentials stay out of the file"
FAULTLINE_URL=https://user:secret@example.invalid/faultline.git
ends_saying 2 credentials init refused
finish
