# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# steps.sh: the functions called by the scripts that jobs.pl generates. Each job runs in an empty
# folder beside jobs/, repository/, artifacts/ and results/.
all=$(dirname "$PWD")
status=0 cached=''
export SERVICE="$all/service" PATH="$all/jobs/bin:$PATH" # That folder has service.sh as curl.
IFS= # Names and patterns may contain spaces.

# job NAME WHEN [NEEDED…]: decide whether the job runs.
job() {
    result=$all/results/$1
    when=$2
    shift 2
    for needed; do
        [ -e "$all/results/$needed" ] || continue
        if [ "$when" != always ]; then
            echo skipped >>"$result"
            exit
        fi
    done
    trap 'end' EXIT
}
# Records the exit status of a failed job.
end() {
    while IFS=' ' read -r folder when; do
        [ -z "$folder" ] || save_cache "$folder" "$when"
    done <<END
$cached
END
    [ "$status" = 0 ] || echo "$status" >>"$result"
    exit "$status"
}
# step WHEN FILE: both systems end a step at the first command that fails.
step() {
    [ "$status" = 0 ] || [ "$1" = always ] || return 0
    sh -e "$all/jobs/$2" || status=$?
    [ ! -f "${GITHUB_PATH:-}" ] || PATH=$(cat "$GITHUB_PATH"):$PATH
}
# restore_cache FOLDER
restore_cache() {
    [ ! -d "$all/cache/$1" ] || cp -r "$all/cache/$1" .
}
# save_cache FOLDER [WHEN]
save_cache() {
    [ "$status" = 0 ] || [ "${2:-}" = always ] || return 0
    [ -d "$1" ] || return 0
    mkdir -p "$all/cache" && rm -rf "$all/cache/$1" && cp -r "$1" "$all/cache"
}
# cache FOLDER [WHEN]: restore it now, and save it when the job ends.
cache() {
    cached="$cached
$1 ${2:-success}"
    restore_cache "$1"
}
# checkout [FOLDER]
checkout() {
    cp -r "$all/repository/." "${1:-.}"
}
# upload WHEN NAME PATTERN: files by their names, a folder by its contents.
upload() {
    [ "$status" = 0 ] || [ "$1" = always ] || return 0
    mkdir -p "$all/artifacts/$2"
    for file in $3; do
        [ ! -e "$file" ] || cp -r "$file" "$all/artifacts/$2/"
    done
}
# download PATTERN: fetch the artifacts whose names match.
download() {
    for folder in "$all/artifacts/"$1; do
        [ ! -d "$folder" ] || cp -r "$folder/." .
    done
}
