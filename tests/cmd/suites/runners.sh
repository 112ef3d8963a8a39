#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# test pytest (slow): PROGRAM CC pytest
# test ctest (slow, sanitized): PROGRAM CC ctest
# test cargo (slow): PROGRAM CC cargo
# runners.sh PROGRAM CC pytest|ctest|cargo: the runner finds a test that sleeps where it should wait, as the manual sets it up.
set -eu
# shellcheck source=tests/cmd/suites/common.sh
. "$(dirname "$0")/common.sh"

with_pytest() {
    needs /usr/bin/python3 -m pytest --version
    cat >test_worker.py <<'END'
import threading, time

def test_sound():
    assert 1 + 1 == 2

def test_ready():
    for _ in range(100):
        worker = threading.Timer(0.001, lambda: None)
        worker.start()
        time.sleep(0.005)
        assert not worker.is_alive()
END
    gives 1 '^test_worker.py::test_ready fails in [12] of 3 seeds. Seed [23] needs one delay:' test --seeds 3 -- /usr/bin/python3 -m pytest
    has '= 1 failed in '
    is "what pytest has left on the host" "" "$(find . -name .pytest_cache -o -name __pycache__)"
}

with_ctest() {
    cp "$here/subject.c" .
    cat >CMakeLists.txt <<'END'
cmake_minimum_required(VERSION 4.4)
project(subject C)
enable_testing()
add_executable(subject subject.c)
target_link_libraries(subject pthread)
add_test(NAME race COMMAND faultline test --seeds 12 -- $<TARGET_FILE:subject>)
add_test(NAME undisturbed COMMAND faultline test --seeds 1 -- $<TARGET_FILE:subject>)
END
    { cmake -S . -B build -DCMAKE_C_COMPILER="$1" && cmake --build build; } >out 2>&1 || abort "cannot build"
    command_gives 8 '^subject fails in [1-9] of 12 seeds' ctest --test-dir build --output-on-failure
    has 'undisturbed .* Passed'
    gives 1 'the worker is not ready' replay last
}

with_cargo() {
    needs cargo --version
    mkdir src
    printf '[package]\nname = "worker"\nversion = "0.1.0"\nedition = "2021"\n[lib]\ndoctest = false\n' >Cargo.toml
    cat >src/lib.rs <<'END'
#[test]
fn ready() {
    for _ in 0..100 {
        let worker = std::thread::spawn(|| ());
        std::thread::sleep(std::time::Duration::from_millis(5));
        assert!(worker.is_finished());
    }
}
END
    export CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER='faultline test --seeds 4 --' CARGO_TARGET_DIR="$PWD/target"
    command_gives 1 '^ready fails in [1-3] of 4 seeds. Seed [23] needs one delay:' cargo test --offline
    has '^test ready ... FAILED'
    gives 1 'ready' replay last
    lacks differs
}

"with_$3" "$2"
finish
