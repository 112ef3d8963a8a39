/* SPDX-License-Identifier: Apache-2.0 */
/* The time cursor: member state at the cursor, stepping between events, and permalinks. */

let moment = -1; /* The last event at or before the cursor. */
let isSayingState = false;

function stateCells(state) {
  const role = state.isDown ? "down" : state.isPaused ? "paused" : words.roles[state.role] ?? "–";
  return [role, state.term, state.log, state.commit, state.applied].map((value) => String(value || "–"));
}

function sayState() {
  isSayingState = false;
  const body = element("state-rows");
  const slot = Math.max(0, Math.min(moment, data.count - 1));
  element("state-when").textContent = data.count === 0 ? "" : `at ${timeText(data.time[slot], 6)}`;
  body.replaceChildren();
  statesAfter(slot).forEach((state, place) => {
    const row = child(body, "tr", "", state.role === 2 && !state.isDown ? "good" : state.isDown ? "bad" : "");
    child(row, "th", members[place].name).scope = "row";
    stateCells(state).forEach((text) => child(row, "td", text));
  });
}

function setMoment(slot) {
  if (slot !== moment) {
    moment = slot;
    if (!isSayingState) {
      isSayingState = true;
      requestAnimationFrame(sayState);
    }
  }
}

function drawMoment() {
  const x = moment < 0 ? 0 : xOf(data.time[moment]);
  if (x > GUTTER && x < size.width) {
    context.strokeStyle = palette.select;
    context.globalAlpha = 0.5;
    context.lineWidth = 1;
    context.beginPath();
    context.moveTo(Math.round(x) + 0.5, AXIS);
    context.lineTo(Math.round(x) + 0.5, size.height);
    context.stroke();
    context.globalAlpha = 1;
  }
}

/* Where the other run diverges. */
function drawParted() {
  const x = about.parted?.time === undefined ? 0 : xOf(about.parted.time);
  if (x > GUTTER && x < size.width) {
    context.strokeStyle = palette.open;
    context.lineWidth = 1.5;
    context.setLineDash([5, 4]);
    context.beginPath();
    context.moveTo(x, AXIS - 4);
    context.lineTo(x, size.height);
    context.stroke();
    context.setLineDash([]);
    context.font = "600 11px system-ui, sans-serif";
    context.fillStyle = palette.open;
    context.fillRect(x - 44, 3, 44, 17);
    write("parts", x - 37, 15, palette.on, "600 11px system-ui, sans-serif");
  }
}

/* Does the event pass the current filters? */
function isShownEvent(slot) {
  const kind = data.kind[slot];
  const lane = laneOf.get(data.machine[slot]);
  const row = markOfKind[kind];
  const isMessage = isSend[kind] || isReceive[kind];
  return !lane.isHidden && (isMessage ? shown.messages.has(messageClass[slot]) : row < 0 || shown.marks.has(row));
}

/* Steps to the previous or next event. */
function step(way) {
  let slot = (focus.selected >= 0 ? focus.selected : moment) + way;
  while (slot >= 0 && slot < data.count && !isShownEvent(slot)) {
    slot += way;
  }
  if (slot >= 0 && slot < data.count) {
    select(slot, true);
  }
}

/* --- links --- */

let linkTimer = 0;

function isChanged(chip) {
  return (chip.button.getAttribute("aria-pressed") === "true") !== chip.isOnAtFirst;
}

function momentLink() {
  const seconds = (ns) => (ns / 1e9).toFixed(9).replace(/0+$/, "").replace(/\.$/, "");
  const link = new URLSearchParams({ from: seconds(view.from), to: seconds(view.to), tab: listed });
  if (focus.selected >= 0) { /* Details share the number of the event before them. */
    const detail = focus.selected - slotOfNumber(data.number[focus.selected]);
    link.set("event", `${data.number[focus.selected]}${detail > 0 ? `.${detail}` : ""}`);
  }
  chips.filter(isChanged).forEach((chip) => link.append("toggle", chip.name));
  if (element("search").value !== "") {
    link.set("find", element("search").value);
  }
  return `#${link}`;
}

/* Keeps the URL shareable. An embedded page has no URL to update. */
function keepLink() {
  clearTimeout(linkTimer);
  linkTimer = setTimeout(() => {
    if (window.parent === window) {
      history.replaceState(null, "", momentLink());
    }
  }, 300);
}

/* Returns false if the URL has no cursor position. */
function followLink() {
  const asked = new URLSearchParams(location.hash.slice(1));
  const from = parseFloat(asked.get("from")) * 1e9;
  const to = parseFloat(asked.get("to")) * 1e9;
  const [number, detail = 0] = (asked.get("event") ?? "").split(".").map((digits) => parseInt(digits, 10));
  chips.filter((chip) => isChanged(chip) !== asked.getAll("toggle").includes(chip.name)).forEach((chip) => chip.button.click());
  if (element(`tab-${asked.get("tab")}`)?.hidden === false) {
    setTab(asked.get("tab"));
  }
  element("search").value = asked.get("find") ?? "";
  fillList();

  if (to > from) {
    look(from, to);
  }
  const slot = slotOfNumber(number);
  if (slot >= 0) {
    select(data.number[slot + detail] === number ? slot + detail : slot, !(to > from));
  }
  return to > from || slot >= 0;
}
