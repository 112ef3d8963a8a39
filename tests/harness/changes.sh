# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# What has changed since the base, for the linters. The base is a commit that has passed CI,
# and each release moves it at the latest.
base_commit=7cf9718e

# changed_files [COMMIT]: also those that are not committed. Prints nothing without the history.
# A file that has only moved, or whose includes have, is unchanged.
changed_files() {
    git cat-file -e "${1:-$base_commit}^{commit}" 2>/dev/null || return 0
    git diff --no-ext-diff --no-color --dst-prefix=b/ -U0 -M -l0 --diff-filter=d -I '^#include "' \
        "$(git merge-base HEAD "${1:-$base_commit}")" | sed -n 's|^+++ b/||p'
    git ls-files --others --exclude-standard
}
