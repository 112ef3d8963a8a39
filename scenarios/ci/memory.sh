#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# memory.sh --fetch-memory|--store-memory: moves the folder faultline-night from and to the CI service. job.sh calls it.
#
# Both services may evict a cache, and GitLab hides a protected branch's cache from other branches. So the folder is
# one file, memory.tar: on GitHub an artifact, which the workflow uploads, and on GitLab a generic package.
#
# Every job fetches, and only a night on the default branch stores. Before that, it adds the entries that another
# night has stored since its own fetch, which it tells from the copies in faultline-night/fetched.
set -eu
memory=faultline-night
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

refuse() {
    echo "job.sh: the memory of the nights: $1" >&2
    exit 3
}

needs() {
    for tool; do
        command -v "$tool" >/dev/null && continue
        { apt-get -qq update && apt-get -qq -y install --no-install-recommends ca-certificates "$@"; } >/dev/null ||
            refuse "cannot install $*"
        return
    done
}

# request URL [OPTION…]: writes the reply to $scratch/reply. Returns 1 if there is no such file.
request() {
    url=$1
    shift
    code=$(printf %s "$credential" |
        curl -sSL --retry 3 -H @- -o "$scratch/reply" -w '%{http_code}' "$@" "$url") || refuse "no reply from $url"
    case $code in
    20?) ;;
    404 | 410) return 1 ;;
    *) refuse "$url: found the status $code; $remedy" ;;
    esac
}

# --- the services ---

# Any pull request can upload an artifact of this name, so only those of the repository's default branch count.
github_download() {
    page=0
    : >"$scratch/all"
    while page=$((page + 1)); do
        request "$api/actions/artifacts?name=$memory&per_page=100&page=$page" || refuse "found no list of artifacts; $remedy"
        jq -c '.artifacts[]' "$scratch/reply" >>"$scratch/all" || refuse "found a damaged list of artifacts"
        [ "$(jq '.artifacts | length' "$scratch/reply")" = 100 ] || break
    done
    id=$(jq -rs --arg branch "$default_branch" '
        map(select(.workflow_run | .head_branch == $branch and .head_repository_id == .repository_id))
        | max_by([.created_at, .id]) | .id // empty' "$scratch/all")

    [ -n "$id" ] && request "$api/actions/artifacts/$id/zip" || return 1
    unzip -p "$scratch/reply" memory.tar >"$scratch/memory.tar" || refuse "the artifact $id is damaged; delete it"
}

gitlab_download() {
    request "$package" || return 1
    mv "$scratch/reply" "$scratch/memory.tar"
}

if [ -n "${GITLAB_CI:-}" ]; then
    service=gitlab
    needs curl
    credential="JOB-TOKEN: $CI_JOB_TOKEN" remedy="enable the project's package registry, and let this job's token use it"
    package=$CI_API_V4_URL/projects/${CI_MERGE_REQUEST_PROJECT_ID:-$CI_PROJECT_ID}/packages/generic/$memory/1.0.0/memory.tar
    branch=${CI_COMMIT_BRANCH:-} default_branch=$CI_DEFAULT_BRANCH
else
    service=github
    [ -n "${GH_TOKEN:-}" ] || refuse "found neither GitLab's variables nor GH_TOKEN"
fi

night=
eval "$(faultline list --job 2>/dev/null)" # Sets night.
rm -f $memory/memory.tar
[ "$1" = --fetch-memory ] || [ -n "$night" ] || exit 0

if [ $service = github ]; then
    needs curl jq unzip
    credential="Authorization: Bearer $GH_TOKEN" remedy="give the workflow the permission actions: read"
    api=$GITHUB_API_URL/repos/$GITHUB_REPOSITORY
    request "$api" || refuse "found no repository at $api"
    branch=$GITHUB_REF_NAME default_branch=$(jq -r .default_branch "$scratch/reply")
fi

# --- the folder ---

# Adds the stored entries that this job has not fetched before. Returns 1 if nothing is stored.
pull() {
    "${service}_download" || return 1
    mkdir -p "$scratch/stored" $memory/fetched || refuse "cannot create $memory"
    tar -xf "$scratch/memory.tar" -C "$scratch/stored" || refuse "it is damaged; delete it"
    for stored in "$scratch"/stored/*.memory; do
        [ -f "$stored" ] || continue
        name=${stored##*/}
        [ -s "$memory/$name" ] || head -n 1 "$stored" >"$memory/$name"
        touch "$memory/fetched/$name"
        awk 'FILENAME == ARGV[1] { seen[$0]; next } FNR > 1 && !($0 in seen)' "$memory/fetched/$name" "$stored" \
            >>"$memory/$name" || refuse "cannot write $memory/$name"
        cp "$stored" "$memory/fetched/$name" || refuse "cannot write $memory/fetched"
    done
}

if [ "$1" = --fetch-memory ]; then
    rm -rf $memory/fetched $memory/missing
    if pull; then
        echo "earlier nights have left $(cat $memory/*.memory 2>/dev/null | grep -c '^[0-9]' || :) failures to repeat"
    else
        mkdir -p $memory && : >$memory/missing # job.sh warns.
    fi
elif [ "$branch" != "$default_branch" ]; then
    echo "this night stores nothing, since a branch's fix must not make $default_branch forget its failure"
else
    pull || :
    set -- $memory/*.memory
    [ -f "$1" ] || exit 0 # The job has ended before its first campaign.
    (cd $memory && tar -cf "$scratch/memory.tar" -- *.memory)
    mv "$scratch/memory.tar" $memory/memory.tar
    [ $service = github ] || request "$package" --upload-file $memory/memory.tar || refuse "cannot store it; $remedy"
fi
