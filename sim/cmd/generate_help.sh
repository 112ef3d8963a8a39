#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# generate_help.sh FOLDER [EMULATOR…] PROGRAM: write the shell completions and the compressed man page.
set -eu
folder=$1
shift
for topic in man bash zsh fish; do
    "$@" help "$topic" >"$folder/$topic"
done
gzip -9nkf "$folder/man"
