#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# generate_help.sh PROGRAM FOLDER: write the shell completions and the compressed man page.
set -eu
for topic in man bash zsh fish; do
    "$1" help "$topic" >"$2/$topic"
done
gzip -9nkf "$2/man"
