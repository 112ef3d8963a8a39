//! A skeleton core: it elects no leader and rejects every client request.

mod contract;

use contract::{Bytes, Core, Done, Host, Role, Start, State, Status};
use std::os::raw::c_void;

#[repr(C)]
struct Node {
    tick: Done, // First, so that the callback can cast it to the node.
    host: Host,
    heartbeat_ns: u64,
    term: u64,
    vote: u64,
}

impl Node {
    fn on_tick(&mut self) {
        unsafe { (self.host.after)(self.host.context, self.heartbeat_ns, &mut self.tick) };
        // TODO: start an election if the leader has been silent for an election timeout.
    }

    fn receive(&mut self, _from: u64, _message: &[u8]) {
        // TODO: handle a message from another member.
    }

    fn propose(&mut self, request: u64, _command: &[u8]) {
        // TODO: append and replicate the command. Once committed, apply it and answer Status::Ok.
        unsafe { (self.host.answer)(self.host.context, request, Status::Refused) };
    }
}

unsafe extern "C" fn tick(done: *mut Done, _status: Status) {
    (*done.cast::<Node>()).on_tick();
}

unsafe extern "C" fn start(host: *const Host, start: *const Start) -> *mut c_void {
    let (host, start) = (*host, &*start);
    let node = Box::into_raw(Box::new(Node {
        tick: Done { call: tick },
        host,
        heartbeat_ns: start.heartbeat_ns,
        term: start.term, // `start` has the persisted term, vote, log and snapshot.
        vote: start.vote,
    }));
    let first_ns = (host.random)(host.context) % start.heartbeat_ns;
    (host.after)(host.context, first_ns, &mut (*node).tick);
    node.cast()
}

unsafe extern "C" fn receive(node: *mut c_void, from: u64, message: Bytes) {
    (*node.cast::<Node>()).receive(from, message.get());
}

unsafe extern "C" fn propose(node: *mut c_void, request: u64, command: Bytes) {
    (*node.cast::<Node>()).propose(request, command.get());
}

unsafe extern "C" fn state(node: *const c_void, state: *mut State) {
    let node = &*node.cast::<Node>();
    *state = State {
        role: Role::Follower,
        term: node.term,
        vote: node.vote,
        leader: 0,
        last: 0,
        stored: 0,
        commit: 0,
        applied: 0,
    };
}

#[no_mangle]
pub static faultline_core: Core = Core {
    version: contract::VERSION,
    name: b"a new core\0".as_ptr().cast(),
    start,
    receive,
    propose,
    read: None,
    change: None,
    transfer: None,
    leave: None,
    state: Some(state),
    flags: 0,
    configuration: None,
};
