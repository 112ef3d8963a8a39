/* SPDX-License-Identifier: Apache-2.0 */
/* Reconstructs member state at any event by replaying from the nearest checkpoint. */

const CHECKPOINT_EVENTS = 4096; /* Events between checkpoints. */
const members = lanes.filter((lane) => lane.isMember);
const memberAt = [];
members.forEach((lane, place) => { memberAt[lane.machine] = place; });
const states = []; /* Before event 0, CHECKPOINT_EVENTS, … */

function newState() {
  return { role: -1, term: 0, leader: 0, log: 0, commit: 0, applied: 0, isDown: true, isPaused: false };
}

/* Applies an event to its member's state. */
function follow(state, slot) {
  const index = data.a[slot];
  switch (data.kind[slot]) {
    case KIND.start:
    case KIND.restart:
      Object.assign(state, { role: 0, leader: 0, commit: 0, applied: 0, isDown: false, isPaused: false });
      break;
    case KIND.crash:
    case KIND["power off"]:
    case KIND.stopped:
      Object.assign(state, { role: -1, leader: 0, isDown: true, isPaused: false });
      break;
    case KIND.pause:
    case KIND.resume:
      state.isPaused = data.kind[slot] === KIND.pause;
      break;
    case KIND.role:
      Object.assign(state, { role: index, term: data.b[slot], leader: data.c[slot], isDown: false });
      break;
    case KIND.append:
      state.log = index;
      break;
    case KIND["shown log"]:
      Object.assign(state, { log: index, commit: data.b[slot] });
      break;
    case KIND.truncate:
      state.log = Math.min(state.log, index - 1);
      break;
    case KIND.commit:
      state.commit = index;
      break;
    case KIND.apply:
      state.applied = index;
      break;
    case KIND.snapshot:
      if (data.c[slot] !== 0) {
        Object.assign(state, { log: Math.max(state.log, index), commit: Math.max(state.commit, index), applied: index });
      }
      break;
    default:
  }
}

function followTo(all, from, to) {
  for (let slot = from; slot < to; slot++) {
    const place = memberAt[data.machine[slot]];
    if (place !== undefined) {
      follow(all[place], slot);
    }
  }
}

function rememberStates() {
  const all = members.map(newState);
  for (let slot = 0; slot <= data.count; slot += CHECKPOINT_EVENTS) {
    states.push(all.map((state) => ({ ...state })));
    followTo(all, slot, Math.min(data.count, slot + CHECKPOINT_EVENTS));
  }
}
rememberStates();

/* The state after this event. */
function statesAfter(slot) {
  const near = Math.floor((slot + 1) / CHECKPOINT_EVENTS);
  const all = states[near].map((state) => ({ ...state }));
  followTo(all, near * CHECKPOINT_EVENTS, slot + 1);
  return all;
}
