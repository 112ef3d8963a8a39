/* SPDX-License-Identifier: Apache-2.0 */
/* The lease lane: each lease's guaranteed lifetime, its expiry by the holder's clock, and its removal. */

const LEASE_ROWS = 14;
const LEASE_HEIGHT = 11;
const leasePattern = /\blease ([0-9a-f]+)/;

/* [true time, client clock] at each of its calls. */
function clockOf(machine) {
  const found = [];
  for (const call of laneOf.get(machine)?.calls ?? []) {
    const values = valuesOf(call.slot);
    const seconds = parseFloat(values.clock?.text ?? "");
    if (seconds > 0) {
      found.push([call.from, seconds * 1e9]);
    }
  }
  return found;
}

/* The true time at which a client's clock has advanced by the given amount since `time`. */
function whenItShows(clock, time, more) {
  if (clock.length < 2) {
    return time + more;
  }
  const [first, last] = [clock[0], clock[clock.length - 1]];
  const rate = (last[1] - first[1]) / (last[0] - first[0] || 1);
  return time + more / (rate > 0.5 && rate < 2 ? rate : 1);
}

function collectLeases() {
  const found = new Map();
  /* A new leader restarts every lease's TTL. */
  const extend = (time) => {
    for (const lease of found.values()) {
      if (lease.gone === Infinity && lease.ttl > 0) {
        lease.periods.push([time, time + lease.ttl]);
      }
    }
  };
  const leaseOf = (id, time, slot) => {
    if (!found.has(id)) {
      found.set(id, { id, slot, from: time, ttl: 0, periods: [], gone: Infinity, holder: 0, local: 0 });
    }
    return found.get(id);
  };
  for (let slot = 0; slot < data.count; slot++) {
    const kind = data.kind[slot];
    const time = data.time[slot];
    if (kind === KIND["lease renewed"]) {
      const values = valuesOf(slot);
      const lease = leaseOf(values.lease.text, time, slot);
      lease.ttl = Number(values.ttl.text) * 1e9;
      lease.periods.push([time, time + lease.ttl]);
    } else if (kind === KIND["lessor promoted"]) {
      extend(time);
    } else if (kind === KIND.apply && data.noted[slot]) {
      const text = valuesOf(slot).text.text;
      const granted = text.match(/^grant a lease ([0-9a-f]+) for (\d+) s/);
      const revoked = text.match(/^revoke lease ([0-9a-f]+)/);
      if (granted && !found.has(granted[1])) {
        const lease = leaseOf(granted[1], time, slot);
        lease.ttl = Number(granted[2]) * 1e9;
        lease.periods.push([time, time + lease.ttl]);
      } else if (revoked && found.has(revoked[1])) {
        found.get(revoked[1]).gone = Math.min(found.get(revoked[1]).gone, time);
      }
    } else if (kind === KIND.return && data.noted[slot]) {
      const id = valuesOf(slot).text.text.match(leasePattern)?.[1];
      if (id && found.has(id) && found.get(id).holder === 0) {
        Object.assign(found.get(id), { holder: data.machine[slot], told: time });
      }
    }
  }
  return [...found.values()];
}

/* Leases that the violation names come first, then the latest. Each keeps one row while it lasts. */
function chooseLeases(all) {
  const sentence = about.failure?.sentence ?? "";
  const weight = (lease) => (sentence.includes(lease.id) ? Infinity : lease.from);
  const rowEnds = [];
  const chosen = [];
  for (const lease of all.sort((a, b) => weight(b) - weight(a)).slice(0, 400)) {
    lease.end = Math.min(Math.max(...lease.periods.map((period) => period[1])), runEnd * 1.02);
    lease.to = Math.max(lease.end, Math.min(lease.gone, runEnd));
    let row = rowEnds.findIndex((spans) => spans.every(([from, to]) => to < lease.from || from > lease.to));
    if (row < 0 && rowEnds.length < LEASE_ROWS) {
      row = rowEnds.push([]) - 1;
    }
    if (row >= 0) {
      rowEnds[row].push([lease.from, lease.to]);
      chosen.push(Object.assign(lease, { row, isMeant: sentence.includes(lease.id) }));
    }
  }
  for (const lease of chosen) {
    lease.local = lease.holder > 0 ? whenItShows(clockOf(lease.holder), lease.told, lease.ttl) : 0;
  }
  return chosen;
}

/* Built on first use, because most viewers never open this lane. */
const leaseLane = Object.assign(newLane(-1), { name: "leases", isLeases: true, leases: null, isHidden: true });

function showLeases(isShown) {
  leaseLane.leases ??= chooseLeases(collectLeases());
  leaseLane.rows = Math.max(1, ...leaseLane.leases.map((lease) => lease.row + 1));
  leaseLane.isHidden = !isShown;
}

if ([...data.kind].includes(KIND["lease renewed"])) {
  lanes.splice(1, 0, leaseLane);
  showLeases((about.relevant & GROUPS.leases) !== 0 && about.failure !== null);
}

function drawLeases(lane) {
  for (const lease of lane.leases ?? []) {
    if (lease.to < view.from || lease.from > view.to) {
      continue;
    }
    const y = lane.top - view.scroll + 7 + lease.row * LEASE_HEIGHT;
    const rect = (from, to, top, height) => {
      const left = Math.max(GUTTER - 2, xOf(from));
      context.fillRect(left, top, Math.max(1, Math.min(size.width + 2, xOf(to)) - left), height);
    };
    const end = Math.min(lease.gone, lease.end);
    context.fillStyle = palette.leases;
    context.globalAlpha = lease.isMeant ? 0.8 : 0.35;
    rect(lease.from, end, y, 5);
    context.globalAlpha = 1;
    lease.periods.forEach(([from]) => rect(from, from, y, 5));
    if (lease.gone < lease.end) {
      context.fillStyle = palette.bad;
      context.globalAlpha = lease.isMeant ? 0.55 : 0.18;
      rect(lease.gone, lease.end, y + 1, 3); /* Removed before its TTL ran out. */
      context.globalAlpha = 1;
    }
    if (lease.local > 0) {
      context.fillStyle = palette.soft;
      rect(lease.told, lease.local, y + 6.5, 1.5);
    }
  }
}

function pickLease(lane, time, y) {
  const row = Math.floor((y - (lane.top - view.scroll) - 5) / LEASE_HEIGHT);
  const lease = lane.leases?.find((one) => one.row === row && one.from <= time && time <= one.to);
  if (!lease) {
    return null;
  }
  const gone = lease.gone < Infinity ? `removed at ${timeText(lease.gone, 3)}` : "alive at the end";
  const local = lease.local > 0
    ? `; first TTL ends at ${timeText(lease.local, 3)} by the clock of ${machineName(lease.holder)}` : "";
  return { slot: lease.slot, title: `lease ${lease.id} for ${lease.ttl / 1e9} s: guaranteed until ${timeText(lease.end, 3)}, ${gone}`,
    rest: `granted or renewed ${lease.periods.length} times${local}` };
}
