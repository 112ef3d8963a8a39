//! Rust bindings for `faultline/core.h`, which documents each item. Later versions only append
//! fields.
#![allow(dead_code)]

use std::os::raw::{c_char, c_void};

pub const VERSION: u32 = 2;
pub const UNORDERED: u64 = 1 << 0;
pub const NOT_RAFT: u64 = 1 << 1;
pub const STABLE_LEADER: u64 = 1 << 2;
pub const MEMBERS_MAX: usize = 64;

#[repr(C)]
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Status {
    Ok,
    Refused,
    Lost,
    IoError,
    Unreachable,
}

#[repr(C)]
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Follower,
    Candidate,
    Leader,
    Learner,
    Removed,
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Bytes {
    pub data: *const c_void,
    pub size: usize,
}

impl Bytes {
    pub fn of(bytes: &[u8]) -> Bytes {
        Bytes { data: bytes.as_ptr().cast(), size: bytes.len() }
    }

    /// # Safety
    /// The bytes are valid only during the call that passed them.
    pub unsafe fn get<'a>(self) -> &'a [u8] {
        if self.size == 0 {
            return &[];
        }
        std::slice::from_raw_parts(self.data.cast(), self.size)
    }
}

/// Make it the first field of a heap object. It must not move until its single callback.
#[repr(C)]
pub struct Done {
    pub call: unsafe extern "C" fn(*mut Done, Status),
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Entry {
    pub index: u64,
    pub term: u64,
    pub kind: u32,
    pub bytes: Bytes,
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Snapshot {
    pub index: u64,
    pub term: u64,
    pub own: Bytes,
    pub state: Bytes,
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Host {
    pub size: usize,
    pub context: *mut c_void,
    pub now: unsafe extern "C" fn(*mut c_void) -> u64,
    pub random: unsafe extern "C" fn(*mut c_void) -> u64,
    pub after: unsafe extern "C" fn(*mut c_void, u64, *mut Done),
    pub send: unsafe extern "C" fn(*mut c_void, u64, Bytes, *const c_char, u64, u64, *mut Done),
    pub log: unsafe extern "C" fn(*mut c_void, *const c_char),
    pub stop: unsafe extern "C" fn(*mut c_void, *const c_char),
    pub set_vote: unsafe extern "C" fn(*mut c_void, u64, u64, u64, *mut Done),
    pub append: unsafe extern "C" fn(*mut c_void, *const Entry, usize, *mut Done),
    pub truncate: unsafe extern "C" fn(*mut c_void, u64, *mut Done),
    pub save: unsafe extern "C" fn(*mut c_void, *const Snapshot, u64, *mut Done),
    pub apply: unsafe extern "C" fn(*mut c_void, *const Entry),
    pub take: unsafe extern "C" fn(*mut c_void) -> Bytes,
    pub restore: unsafe extern "C" fn(*mut c_void, *const Snapshot),
    pub answer: unsafe extern "C" fn(*mut c_void, u64, Status),
}

#[repr(C)]
pub struct Start {
    pub size: usize,
    pub id: u64,
    pub is_new: bool,
    pub peers: *const u64,
    pub peer_count: usize,
    pub tick_ns: u64,
    pub heartbeat_ns: u64,
    pub election_ns: u64,
    pub snapshot_entries: u64,
    pub kept_entries: u64,
    pub pre_vote: bool,
    pub options: *const c_char,
    pub term: u64,
    pub vote: u64,
    pub commit: u64,
    pub snapshot: *const Snapshot,
    pub entries: *const Entry,
    pub entry_count: usize,
}

#[repr(C)]
pub struct State {
    pub role: Role,
    pub term: u64,
    pub vote: u64,
    pub leader: u64,
    pub last: u64,
    pub stored: u64,
    pub commit: u64,
    pub applied: u64,
}

#[repr(C)]
pub struct Configuration {
    pub index: u64,
    pub voter_count: usize,
    pub outgoing_count: usize,
    pub voters: [u64; MEMBERS_MAX],
    pub outgoing: [u64; MEMBERS_MAX],
}

#[repr(C)]
pub struct Core {
    pub version: u32,
    pub name: *const c_char,
    pub start: unsafe extern "C" fn(*const Host, *const Start) -> *mut c_void,
    pub receive: unsafe extern "C" fn(*mut c_void, u64, Bytes),
    pub propose: unsafe extern "C" fn(*mut c_void, u64, Bytes),
    pub read: Option<unsafe extern "C" fn(*mut c_void, u64)>,
    pub change: Option<unsafe extern "C" fn(*mut c_void, u64, u64, Role)>,
    pub transfer: Option<unsafe extern "C" fn(*mut c_void, u64, u64)>,
    pub leave: Option<unsafe extern "C" fn(*mut c_void)>,
    pub state: Option<unsafe extern "C" fn(*const c_void, *mut State)>,
    pub flags: u64,
    pub configuration: Option<unsafe extern "C" fn(*const c_void, *mut Configuration)>,
}

/// The table is read-only.
unsafe impl Sync for Core {}
