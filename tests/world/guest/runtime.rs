//! A core that only uses Rust's runtime. SPDX-License-Identifier: Apache-2.0
#[path = "../../../sim/cmd/new/rust/contract.rs"]
mod contract;

use contract::{Bytes, Core, Host, Start};
use std::{cell::RefCell, collections::HashSet, os::raw::c_void};

thread_local!(static KEPT: RefCell<Vec<u64>> = RefCell::default());

unsafe extern "C" fn start(host: *const Host, start: *const Start) -> *mut c_void {
    KEPT.with(|kept| {
        assert!(kept.borrow().is_empty());
        kept.borrow_mut().extend([1; 100]);
    });
    let set: HashSet<u32> = (0..8).collect(); // Its hash keys are thread-local.
    let text = format!("{set:?} {:?}\0", std::thread::current().id());
    ((*host).log)((*host).context, text.as_ptr().cast());
    assert!(*(*start).options == 0, "the quorum is {}", set.len());
    Box::into_raw(Box::new(set)).cast()
}

extern "C" fn ignore(_: *mut c_void, _: u64, _: Bytes) {}

#[no_mangle]
pub static faultline_core: Core = Core {
    version: contract::VERSION,
    name: b"runtime\0".as_ptr().cast(),
    start,
    receive: ignore,
    propose: ignore,
    read: None,
    change: None,
    transfer: None,
    leave: None,
    state: None,
    flags: 0,
    configuration: None,
};
