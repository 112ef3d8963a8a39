# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by the tests that run etcd on the manifests in cases/. Each runs one seed, with only the phases that it needs.
# shellcheck source=tests/servers/compose/common.sh
. "$(dirname "$0")/../compose/common.sh"
etcd_image

# manifest CASE [EDIT]: writes CASE.yaml. Debian's etcd may lack /readyz and /livez, so it gets paths that mean the same.
manifest() {
    file=$1.yaml option=
    sed 's/etcd:test/etcd:debian/; s|/readyz|/health|; s|/livez|/metrics|' "$here/cases/$file" | sed "${2:-}" >"$file"
}

# one_seed STATUS PATTERN SEED [NAME=VALUE…]: runs the manifest, with $option if that is set.
one_seed() {
    wanted=$1 text=$2 seed=$3
    shift 3
    settings=$*
    for setting in bootstrap=none operation=none outage=none ending=none duration=0 audit=none workloads=; do
        case " $settings" in *" ${setting%=*}="*) ;; *) settings="$settings $setting" ;; esac
    done
    set --
    for setting in $settings; do set -- "$@" --param "$setting"; done
    gives "$wanted" "$text" replay "$root/scenarios/swarm/servers.lua" --deployment "$file" --server etcd --images images \
        --seed "$seed" ${option:+"$option"} "$@"
}

# cause FIELD TEXT: the likely cause has the first line of the manifest that matches FIELD, and that text.
cause() { has "^likely cause: $file:$(grep -n -m 1 -e "$1" "$file" | cut -d : -f 1): .*$2"; }

# add CASE: appends its objects to the manifest.
add() { { echo ---; cat "$here/cases/$1.yaml"; } >>"$file"; }

# edit EDIT: changes the manifest.
edit() {
    sed "$1" "$file" >edited
    ! cmp -s edited "$file" || fail "the edit changes nothing: $1"
    mv edited "$file"
}

# remedy EDIT: with that change, the last run holds.
remedy() {
    edit "$1"
    # shellcheck disable=SC2086 # They are separate words.
    one_seed 0 held "$seed" $settings
}

# Edits for the cases that need only one member or two, which cost less.
# shellcheck disable=SC2034
alone='s/replicas: 3/replicas: 1/; s/,store-1=.*//' pair='s/replicas: 3/replicas: 2/; s/,store-2=.*//'
