#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# archive.sh BUILD-FOLDER FILE.tar.gz: pack an installation that runs from any folder, without root or packages.
# `sh scenarios/build.sh FILE.tar.gz` builds and then calls this.
#
# The program finds its libraries by a relative RPATH. It must not start through a bundled loader, because it finds
# its scenarios and its identity through /proc/self/exe. So glibc is the host's. The C++ runtime is too, since an
# adapter that was compiled on the host may need a newer one than ours. But conda-forge's libraries need its own
# C++ runtime, which is newer than most hosts'.
set -eu
[ $# = 2 ] || { echo "usage: sh scenarios/archive.sh BUILD-FOLDER FILE.tar.gz" >&2; exit 2; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
tree=$work/faultline
libraries=$tree/lib/faultline
licences=$tree/share/doc/faultline/licences

# conda_record FILE: the record of the active environment's package that installed the file.
conda_record() {
    [ -n "${CONDA_PREFIX:-}" ] || return 1
    grep -lF "\"${1#"$(realpath "$CONDA_PREFIX")"/}\"" "$CONDA_PREFIX"/conda-meta/*.json | grep -m 1 .
}

# record_field RECORD NAME
record_field() { python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))[sys.argv[2]])' "$@"; }

# add_licence FILE: copy the licence of the package that installed it, and note the package's source.
add_licence() {
    file=$(realpath "$1")
    if owner=$(dpkg-query -S "$file" 2>/dev/null || dpkg-query -S "${file#/usr}" 2>/dev/null); then
        owner=$(echo "$owner" | sed -n '$s/[:,] .*//p')
        cp "/usr/share/doc/${owner%:*}/copyright" "$licences/${owner%:*}"
        origin=$(dpkg-query -W -f '${source:Package} ${source:Version}' "$owner")
    elif owner=$(rpm -qf --qf '%{NAME}' "$file" 2>/dev/null); then
        { rpm -qf --qf '%{LICENSE}\n' "$file" && rpm -qfL "$file" | grep ^/ | xargs -r cat; } >"$licences/$owner"
        origin=$(rpm -qf --qf '%{SOURCERPM}' "$file")
    elif record=$(conda_record "$file"); then
        owner=$(record_field "$record" name) origin="$(record_field "$record" fn) of conda-forge"
        info=$(record_field "$record" extracted_package_dir)/info
        if [ ! -d "$info" ]; then
            echo "archive: the licence of $owner is no longer in conda's cache; create the environment again" >&2
            exit 2
        fi
        { record_field "$record" license && find "$info" -path '*/licenses/*' -type f -exec cat {} +; } >"$licences/$owner"
    else
        echo "archive: cannot find the licence of $file, because none of dpkg, rpm and conda installed it" >&2
        exit 2
    fi
    echo "${1##*/}: licence in ${owner%:*}; built from the source package $origin" >>"$licences/README"
}

cmake --install "$1" --prefix "$tree" --strip >/dev/null
# Only the same compiler could use the intermediate code, which is most of the static libraries' size.
find "$tree" -name '*.a' -exec objcopy -R '.gnu.lto_*' {} ';'
mkdir -p "$libraries" "$licences"
ldd "$tree/bin/faultline" >"$work/needed"
while read -r name arrow path _; do
    [ "$arrow" = '=>' ] || continue
    case ${name%%.so*} in
    libc | libm | libdl | librt | libpthread | *ld-linux*) continue ;;
    libstdc++ | libgcc_s) conda_record "$(realpath "$path")" >/dev/null || continue ;;
    esac
    cp -L "$path" "$libraries/$name"
    add_licence "$path"
done <"$work/needed"
# These are compiled into the program.
add_licence "$(pkg-config --variable=includedir sqlite3)/sqlite3.h"
# No package manager need know the compiler, and its runtime's licence asks for nothing more than this.
echo "libstdc++ and libgcc: linked under the GCC Runtime Library Exception 3.1" >>"$licences/README"
[ ! -d /usr/share/common-licenses ] || cp -R /usr/share/common-licenses "$licences"

# Unlike a RUNPATH, an RPATH also applies to the libraries' own dependencies.
# shellcheck disable=SC2016 # The loader expands it.
patchelf --force-rpath --set-rpath '$ORIGIN/../lib/faultline' "$tree/bin/faultline"
glibc=$(objdump -p "$tree/bin/faultline" "$libraries"/* | sed -n 's/.* GLIBC_\([0-9.]*\)$/\1/p' | sort -V | tail -n 1)
cat >"$tree/README" <<END
$("$tree/bin/faultline" version | head -n 1)

This folder can be moved anywhere. It needs $(uname -m) Linux with glibc $glibc or later, and libstdc++.
Start with: bin/faultline run --brief
The manual is in share/faultline/scenarios/manual, and the libraries' licences are in share/doc/faultline/licences.
END
tar -czf "$work/archive" -C "$work" --sort=name --owner=0 --group=0 --numeric-owner faultline
mv "$work/archive" "$2"
echo "wrote the archive $2, which needs glibc $glibc or later" >&2
