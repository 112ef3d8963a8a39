// SPDX-License-Identifier: Apache-2.0
// A suite for runner_table.sh, which describes MODE. Rust's tests cannot skip themselves, so a filter selects `ignored`.
fn mode() -> String {
    std::env::var("MODE").unwrap()
}

#[test]
fn issue101() {
    assert!(mode() == "sound" || mode() == "quit", "an accepted bug");
}

#[test]
fn issue202() {
    std::thread::sleep(std::time::Duration::from_millis(100));
    match mode().as_str() {
        "new" => {
            print!("waiting...");
            panic!("a new bug")
        }
        "crash" => std::process::abort(),
        "exit" => std::process::exit(101),
        "quit" => std::process::exit(0),
        "flaky" => assert!(std::thread::available_parallelism().unwrap().get() != 4),
        _ => (),
    }
}

#[test]
#[ignore]
fn ignored() {}
