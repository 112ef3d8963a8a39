#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Install missing packages and build the program in build/ (or $FAULTLINE_BUILD). With PREFIX, FILE.deb or
# FILE.tar.gz, also install or package it. --no-pgo optimises all code; --pgo also uses a profile, and compiles twice.
# --tests also builds the test programs, for tests/run.sh.
set -eu
root=$(cd "$(dirname "$0")/.." && pwd)
folder=${FAULTLINE_BUILD:-$root/build}
log=$folder/build.log
pgo='' destination='' testing=OFF target=faultline
for argument; do
    case $argument in
    --pgo) pgo=yes ;;
    --no-pgo) pgo=no ;;
    --tests) testing=ON target=all ;;
    -*)
        echo "usage: sh scenarios/build.sh [--pgo|--no-pgo] [--tests] [PREFIX|FILE.deb|FILE.tar.gz]" >&2
        exit 2
        ;;
    *.tar | *.tar.xz | *.tar.bz2 | *.tar.zst | *.zip | *.rpm)
        echo "build: cannot write $argument; the formats are .tar.gz and .deb" >&2
        exit 2
        ;;
    *)
        [ -z "$destination" ] || echo "build: warning: $destination is ignored; give one destination at a time" >&2
        destination=$argument
        ;;
    esac
done
case $destination in *.deb | *.tar.gz | *.tgz)
    if [ -d "$destination" ] || [ ! -w "$(dirname "$destination")" ]; then
        echo "build: cannot write $destination" >&2
        exit 2
    fi
    ;;
esac

# CMakeLists.txt demands the same versions.
has_recent_tools() {
    printf '#if __GNUC__ < 16 && __clang_major__ < 22\n#error\n#endif\n' | "${CC:-cc}" -E - &&
        cmake --version | awk -F '[ .]' 'NR == 1 { is_recent = $3 * 100 + $4 >= 404 } END { exit !is_recent }'
} >/dev/null 2>&1

# A Debian package must link Debian's libraries, and a compiler that the user has named must not be replaced.
if ! has_recent_tools && command -v micromamba >/dev/null 2>&1 && [ -z "${CC:-}" ] &&
    [ "${CONDA_DEFAULT_ENV:-}" != faultline ] && [ "$destination" = "${destination%.deb}" ]; then
    echo "building in conda-forge's environment \"faultline\", since this system lacks gcc 16 or CMake 4.4" >&2
    micromamba run --name faultline cmake --version >/dev/null 2>&1 ||
        micromamba create --quiet --yes --file "$root/scenarios/environment.yml"
    exec micromamba run --name faultline sh "$0" "$@"
fi

case $destination in
# dpkg-dev and file determine the package's dependencies.
*.deb) sh "$root/scenarios/install.sh" dpkg-dev file mkdocs python3-pygments ;;
*.tar.gz | *.tgz) sh "$root/scenarios/install.sh" patchelf ;;
*) sh "$root/scenarios/install.sh" ;;
esac
if ! has_recent_tools; then
    echo "build: expected gcc 16 or clang 22, and CMake 4.4, or later. Install them or micromamba, as scenarios/manual/start/install.md describes" >&2
    exit 2
fi
mkdir -p "$folder"
clash=$(realpath "$folder")/clash
# make starts three more processes for each file. A folder keeps the generator that it has.
if command -v ninja >/dev/null 2>&1; then
    export CMAKE_GENERATOR="${CMAKE_GENERATOR:-Ninja}" NINJA_STATUS='[%p] '
fi

# configure PROFILE UNITY
configure() {
    [ -n "$1$pgo" ] && quick=OFF || quick=ON
    # The tests link the libraries' objects, so those need their machine code.
    slim=OFF
    if [ -z "$1$destination" ] && [ "$testing" = OFF ] && [ ! -d "$folder/tests" ]; then slim=ON; fi
    cmake -S "$root" -B "$folder" -DCMAKE_BUILD_TYPE=Release -DBUILD_TESTING="$testing" -DFAULTLINE_PROFILE="$1" \
        -DFAULTLINE_SLIM_LTO="$slim" -DFAULTLINE_QUICK_BUILD="$quick" -DFAULTLINE_UNITY_BUILD="$2" \
        -DCMAKE_C_COMPILER_LAUNCHER="sh;$root/sim/cmd/compile_group.sh;$clash${CMAKE_C_COMPILER_LAUNCHER:+;$CMAKE_C_COMPILER_LAUNCHER}"
}

compile() { cmake --build "$folder" --target "$target" -j "$(nproc)"; }

# build PROFILE: files compile in groups, except for a profile, whose two builds need the same objects.
build() {
    if [ -n "$1" ] || [ -e "$folder/ungrouped" ]; then
        configure "$1" OFF && compile
        return
    fi
    rm -f "$clash"
    configure '' ON || return
    compile && return
    [ -e "$clash" ] || return

    # CI has compiled the same groups, but this system's headers may declare a name that is static in another file.
    [ -z "$(git -C "$root" status --porcelain core reports sim 2>/dev/null)" ] || return
    echo "rebuilding each file by itself, because two files of a group share a name"
    configure '' OFF && compile && : >"$folder/ungrouped"
}

# A violated run trains the compiler as well as any other.
training_runs() {
    for seed in $(seq 20); do
        for scenario in everything beyond; do
            "$folder/faultline" replay "$root/scenarios/swarm/$scenario.lua" --seed "$seed" || :
        done
    done
}

# The optimised program must reproduce the training runs exactly, because gcc 12 has miscompiled
# it with a profile (see sim/CMakeLists.txt).
train() {
    build make && training_runs >"$folder/runs" || return
    "$folder/faultline" bench raft-idle raft-load raft-wide world world-idle swarm || :
    echo "rebuilding with the recorded profile"
    build use || return
    if training_runs | cmp - "$folder/runs"; then
        echo use >"$folder/profile"
    else
        echo "rebuilding without the profile, which changed the program's results"
        : >"$folder/profile"
        build ''
    fi
}

# A folder keeps its profile so that rebuilds are incremental, until the compiler rejects it as stale.
build_all() {
    [ "$pgo" != no ] || rm -f "$folder/profile"
    if [ -s "$folder/profile" ]; then
        build use || train
    elif [ "$pgo" = yes ] && [ ! -e "$folder/profile" ] && "${CC:-cc}" --version | grep -q 'Free Software'; then
        train
    else
        build ''
    fi
}

# Reduce the build's output to one line per ten percent.
progress() {
    last=
    while IFS= read -r line; do
        case $line in
        rebuilding*)
            echo "$line" >&2
            continue
            ;;
        *%\]\ Building* | *%\]\ Linking*) ;;
        *) continue ;;
        esac
        percent=${line%%\%*}
        percent=${percent##*[\[ ]}
        tenth=$((percent / 10))
        if [ "$tenth" != "$last" ]; then
            [ -n "$last" ] || echo "building; compiler output goes to $log" >&2
            echo "  $((tenth * 10))%" >&2
            last=$tenth
        fi
    done
}

failed=$folder/build.failed
rm -f "$failed"
{ build_all 2>&1 || : >"$failed"; } | tee "$log" | progress
if [ -e "$failed" ]; then
    rm -f "$failed"
    cat "$log" >&2
    exit 3
fi

# quietly COMMAND…: show its output only if it fails.
quietly() {
    "$@" >"$log" 2>&1 && return
    tail -n 5 "$log" >&2
    exit 3
}

# An installation includes the rendered manual if there is one.
if [ -n "$destination" ] && command -v mkdocs >/dev/null 2>&1; then
    quietly python3 "$root/scenarios/manual/site/render.py" "$folder/generated/html"
fi

case $destination in
'') ;;
*.deb)
    rm -rf "$folder/package"
    quietly cpack -G DEB --config "$folder/CPackConfig.cmake" -B "$folder/package"
    cp "$folder"/package/faultline_*.deb "$destination"
    echo "wrote the package $destination" >&2
    ;;
*.tar.gz | *.tgz) sh "$root/scenarios/archive.sh" "$folder" "$destination" ;;
*)
    quietly cmake --install "$folder" --prefix "$destination"
    echo "installed under $destination" >&2
    ;;
esac
