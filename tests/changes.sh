# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# What has changed since the last release, for the linters and CI's sample of tests.
last_release=ce755a9b

# changed_files [COMMIT]: also those that are not committed. Prints nothing without the history.
changed_files() {
    git cat-file -e "${1:-$last_release}^{commit}" 2>/dev/null || return 0
    git diff --name-only --diff-filter=d "$(git merge-base HEAD "${1:-$last_release}")"
    git ls-files --others --exclude-standard
}
