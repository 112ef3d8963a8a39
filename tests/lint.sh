#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# lint.sh [JOBS [LINTER…]]: run format, tidy, lua, shell and python on the files added after the first
# release. Files of that release stay exempt when they are moved or edited. Without FAULTLINE_DEEP=1, all linters
# but mypy read only what has changed since the base of harness/changes.sh.
# shellcheck disable=SC2317 # Linters are called by name.
set -eu
cd "$(dirname "$0")/.."
jobs=${1:-$(nproc)}
[ $# = 0 ] || shift
[ $# -gt 0 ] || set -- format tidy lua shell python
first_release=c50f417
second_release=8b632b0
one_dialect_since=0d886e07

if ! git cat-file -e "$first_release^{commit}" 2>/dev/null; then
    echo "skipped: linting needs the whole git history (git fetch --unshallow)"
    exit 77
fi
logs=build-lint
# shellcheck source=tests/harness/tally.sh
. tests/harness/tally.sh
# shellcheck source=tests/harness/changes.sh
. tests/harness/changes.sh

# added_since COMMIT: renames are followed commit by commit, because a single comparison with COMMIT
# stops recognising a moved file once enough of it has changed.
added_since() {
    {
        git ls-tree -r --name-only "$1" | sed 's/^/old\t/'
        git log --reverse --topo-order --format= --name-status -M -l0 --diff-filter=R "$1..HEAD"
        git diff --name-status -M -l0 --diff-filter=R HEAD
        git diff --name-status -M -l0 --diff-filter=R "$1"
        git ls-files --deleted | sed 's/^/old\t/'
        git ls-files --cached --others --exclude-standard | sed 's/^/now\t/'
    } | awk -F '\t' '
        $1 == "old" { old[$2] }
        $1 ~ /^R/ && $2 in old { old[$3] }
        $1 == "now" && !($2 in old) { print $2 }'
}
added_since $first_release >$logs/files

changed_files $base_commit >$logs/changed

# files_for CONFIGURATION: all files if that has changed, and otherwise the changed ones.
files_for() {
    if [ "${FAULTLINE_DEEP:-}" = 1 ] || grep -q "$1\$" $logs/changed; then
        cat $logs/files
    else
        grep -xFf $logs/changed $logs/files
    fi
}

# on EXTENSIONS CONFIGURATION COMMAND…
on() {
    extensions=$1 configuration=$2
    shift 2
    files_for "$configuration" | grep -E "\.($extensions)\$" | xargs -r -P "$jobs" -n 8 "$@"
}

lint_format() {
    formatter=$(command -v clang-format-14 || echo clang-format)
    if ! "$formatter" --version | grep -q 'version 14\.'; then
        echo "skipped: the formatting check needs clang-format 14; other versions break lines differently"
        return 77
    fi
    on 'c|h|cpp' clang-format "$formatter" --dry-run --Werror
}

# clang-tidy reads a header only through a source, so each changed header adds one source that includes it.
changed_sources() {
    grep -E '\.(c|cpp)$' $logs/files >$logs/sources
    if [ "${FAULTLINE_DEEP:-}" = 1 ] || grep -q '\.clang-tidy$' $logs/changed; then
        cat $logs/sources
        return
    fi

    grep -xFf $logs/changed $logs/sources | tee $logs/changed_sources
    grep '\.h$' $logs/changed | while read -r header; do
        cat $logs/changed_sources $logs/sources | xargs grep -lF "#include \"$header\"" | sed -n 1p
    done
}

lint_tidy() {
    cmake -S . -B build-lint -DCMAKE_BUILD_TYPE=Debug -DCMAKE_C_COMPILER=clang-22 -DCMAKE_CXX_COMPILER=clang++-22 \
        >/dev/null || return
    # Adapters include the contract by its installed path.
    mkdir -p build-lint/include/faultline
    cp sim/world/guest/core.h build-lint/include/faultline/core.h
    # The static analyser's default budget per function takes ten times as long.
    [ "${FAULTLINE_DEEP:-}" = 1 ] && nodes=225000 || nodes=10000
    # The other builds compile files in groups, and so without -Wshadow.
    changed_sources | sort -u | xargs -r -P "$jobs" -n 8 clang-tidy-22 -p build-lint --quiet --checks=clang-diagnostic-shadow \
        "--extra-arg=-I$PWD/build-lint/include" \
        --extra-arg=-Xclang --extra-arg=-analyzer-config --extra-arg=-Xclang "--extra-arg=max-nodes=$nodes"
}

lint_lua() { on lua luacheckrc luacheck -q --no-color --formatter plain; }

lint_shell() {
    on sh shellcheckrc shellcheck -x || return
    if added_since $one_dialect_since | grep '^tests/.*\.sh$' | xargs -r grep -HnE '^ *(ends|ends_saying|exits|says) ' | grep .; then
        echo "error: new tests use gives, command_gives, has and lacks"
        return 1
    fi
}

# Tests need no annotations. Files are checked one by one because several have the same name.
lint_python() {
    added_since $second_release >$logs/annotated
    grep '\.py$' $logs/files | grep -v '^tests/' | while read -r file; do
        ! grep -qxF "$file" $logs/annotated || printf '%s ' --disallow-untyped-defs
        echo "$file"
    done | xargs -r -L 1 mypy --cache-dir $logs/mypy
}

for linter; do
    check "$linter" "lint_$linter" || true
done
finish
