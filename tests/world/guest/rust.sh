#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test (unsanitized): PROGRAM CC CXX
# rust.sh PROGRAM: safe Rust runs deterministically, and a panic's message is in the finding.
set -eu
# shellcheck source=tests/world/guest/common.sh
. "$(dirname "$0")/common.sh"
if ! rustc --version >/dev/null 2>&1; then
    echo "skipped: rustc is not installed"
    exit 77
fi

for strategy in abort unwind; do
    rustc --edition 2021 --crate-type cdylib -C panic=$strategy "$here/runtime.rs" -o core.so
    core 0 held "$here/idle.lua" --verify
    for RUST_BACKTRACE in 0 1; do
        export RUST_BACKTRACE
        core 1 '^assertion: .*panicked at .*the quorum is 8' "$here/idle.lua" --core-options panic
    done
done
finish
