/* SPDX-License-Identifier: Apache-2.0 */
/* All that is said in words around the diagram: how it ended, what can be hidden, the
 * list of events and the one that was chosen. */

const ROWS_MAX = 300;
const element = (id) => document.getElementById(id);
let listed = "matters"; /* Or "view". */

function child(parent, tag, text, className) {
  const one = document.createElement(tag);
  one.textContent = text;
  if (className) {
    one.className = className;
  }
  parent.append(one);
  return one;
}

/* --- how it ended --- */

function sayVerdict() {
  const failure = about.failure;
  element("scenario").textContent = about.scenario;
  const system = about.system ? ` · ${about.system}` : ""; /* Diagrams that an earlier release stored have none. */
  element("which").textContent = `${about.file}:${about.line}${system} · seed ${about.seed} · ${timeText(about.end, 3)} · ` +
    `${about.events.toLocaleString("en")} events`;
  const verdict = element("verdict");
  verdict.textContent = !failure ? "held" : failure.time === undefined ? failure.lead
    : failure.is_hazard ? "hazard shown" : "violated";
  verdict.classList.add(!failure ? "good" : failure.is_hazard ? "open" : "bad");
  element("replay").textContent = about.replay;
  for (const [name, value] of about.drawn) {
    const pair = child(element("drawn"), "span", `${name}=`);
    child(pair, "b", value);
  }
  if (failure) {
    element("failure").hidden = false;
    element("failure").classList.toggle("hazard", failure.is_hazard);
    element("lead").textContent = `${failure.lead}:`;
    element("sentence").textContent = failure.sentence;
    element("promise").textContent = failure.time === undefined ? ""
      : `property: ${failure.promise} · violated at ${timeText(failure.time)}`;
    for (const reason of failure.why ?? []) {
      child(element("why"), "li", "  ".repeat(reason.depth) + reason.text);
      element("why").hidden = false;
    }
    if (failure.anomaly) {
      const drawing = new DOMParser().parseFromString(failure.anomaly, "image/svg+xml").documentElement;
      element("anomaly").hidden = false;
      element("anomaly").lastChild.replaceChildren(drawing);
    }
  }
  sayGap();
  sayParted();
}

/* Where this run and the one it was compared with part. */
function sayParted() {
  const parted = about.parted;
  if (parted) {
    element("parted").hidden = false;
    element("parted").textContent = parted.time === undefined ? `All events are identical to ${parted.other}.`
      : `Identical to ${parted.other} up to ${timeText(parted.time, 6)}. Next in this run: ${parted.lines[0] || "end of run"} — in the other: ` +
        `${parted.lines[1] || "end of run"}`;
  }
}

function sayGap() {
  if (about.details_left_out > 0) {
    element("gap").hidden = false;
    element("gap").textContent = "Early messages between members are left out. Use --until to see them.";
  }
  if (about.left_out === 0) {
    return;
  }
  const gap = element("gap");
  gap.hidden = false;
  gap.textContent = `This run is too long for one page. All events are shown from ${timeText(wholeFrom, 6)}` +
    ` on; of the ${about.left_out.toLocaleString("en")} earlier events, only faults, roles and starts` +
    `${data.number[0] > 1 ? `, and those only from ${timeText(data.time[0], 3)}` : ""}.` +
    " Use --until to see an earlier part.";
}

/* --- what is shown --- */

const chips = []; /* The address names those that the reader has changed. */

function addChip(parent, text, colour, isOn, toggle) {
  const chip = document.createElement("button");
  chip.className = "chip";
  chip.setAttribute("aria-pressed", String(isOn));
  if (colour) {
    const swatch = document.createElement("i");
    swatch.style.setProperty("--swatch", `var(--${colour})`);
    chip.append(swatch);
  }
  chip.append(text);
  chip.onclick = () => {
    const now = chip.getAttribute("aria-pressed") !== "true";
    chip.setAttribute("aria-pressed", String(now));
    toggle(now);
    keepLink();
    refresh();
  };
  parent.append(chip);
  chips.push({ name: `${parent.id}.${text}`, button: chip, isOnAtFirst: isOn });
}

function setShown(set, number, isOn) {
  if (isOn) {
    set.add(number);
  } else {
    set.delete(number);
  }
}

function addFilters() {
  const clients = lanes.filter((lane) => !lane.isMember && !lane.isApp && lane.machine > 0 && !unnamedClients.includes(lane));
  for (const lane of lanes.filter((one) => one.isMember || one.isApp)) {
    addChip(element("machines"), lane.name, null, true, (isOn) => { lane.isHidden = !isOn; });
  }
  if (clients.length > 0) {
    addChip(element("machines"), `${clients.length} client${clients.length === 1 ? "" : "s"}`, null, true,
      (isOn) => clients.forEach((lane) => { lane.isHidden = !isOn; }));
  }
  if (unnamedClients.length > 0) {
    addChip(element("machines"), "other clients", null, false,
      (isOn) => unnamedClients.forEach((lane) => { lane.isHidden = !isOn; }));
  }
  if (lanes.includes(leaseLane)) {
    addChip(element("machines"), "leases", "leases", !leaseLane.isHidden, showLeases);
  }
  const usedClasses = new Set(messageClass.filter((_, slot) => isSend[data.kind[slot]]));
  MESSAGES.forEach((name, number) => {
    if (!usedClasses.has(number)) {
      return;
    }
    if (!isShownAtFirst(name)) {
      shown.messages.delete(number);
    }
    addChip(element("messages"), name, name, shown.messages.has(number),
      (isOn) => setShown(shown.messages, number, isOn));
  });
  MARKS.forEach((name, number) => {
    if (name === "disks") {
      shown.marks.delete(number);
    }
    addChip(element("marks"), name, name, shown.marks.has(number), (isOn) => setShown(shown.marks, number, isOn));
  });
}

/* --- the list --- */

/* The last events of the kinds that the judge goes by, and the calls of the timeline's clients, up to what it found. */
function slotsThatMatter() {
  const end = about.failure?.time ?? runEnd;
  const namedMachines = new Set(lanes.filter((lane) => timelineRows.some((row) => concernsLane(row, lane))).map((lane) => lane.machine));
  const found = [];
  for (let slot = slotAt(end + 1) - 1; slot >= 0 && found.length < ROWS_MAX; slot--) {
    const isMessage = isSend[data.kind[slot]] || isReceive[data.kind[slot]];
    const groups = about.relevant | (namedMachines.has(data.machine[slot]) ? GROUPS.calls : 0);
    const matters = (about.kinds[data.kind[slot]].group & groups) !== 0;
    if (matters && !isMessage && !joins(slot)) {
      found.push(slot);
    }
  }
  return found.reverse();
}

/* A partition is many links at one instant: a row for the first of them. */
function joins(slot) {
  const kind = data.kind[slot];
  const isLink = kind === KIND.cut || kind === KIND.heal;
  return isLink && slot > 0 && data.kind[slot - 1] === kind && data.time[slot - 1] === data.time[slot];
}

function linksAt(slot) {
  let count = 1;
  while (slot + count < data.count && joins(slot + count)) {
    count++;
  }
  return count;
}

function slotsInView() {
  const found = [];
  for (let slot = slotAt(view.from), last = slotAt(view.to + 1); slot < last && found.length <= ROWS_MAX; slot++) {
    const kind = data.kind[slot];
    const lane = laneOf.get(data.machine[slot]);
    const isMessage = isSend[kind] || isReceive[kind];
    const row = markOfKind[kind];
    const isShown = isMessage ? shown.messages.has(messageClass[slot]) : row < 0 || shown.marks.has(row);
    if (isShown && !lane.isHidden && !joins(slot)) {
      found.push(slot);
    }
  }
  return found;
}

function classOf(slot) {
  const kind = data.kind[slot];
  if (kind === KIND.role && data.a[slot] === 2) {
    return "leader";
  }
  return isFault(slot) ? "fault" : "";
}

function addRow(list, slot) {
  const row = document.createElement("li");
  row.role = "option";
  row.dataset.slot = slot;
  row.setAttribute("aria-selected", String(slot === focus.selected));
  child(row, "span", secondsText(data.time[slot], 6), "when");
  child(row, "span", machineName(data.machine[slot]));
  const more = linksAt(slot) - 1;
  child(row, "span", more > 0 && (joins(slot + 1)) ? `${eventText(slot)}, and ${more} more` : eventText(slot), classOf(slot));
  list.append(row);
}

/* How the run went on that this one was compared with. */
function fillOther(list) {
  list.replaceChildren();
  for (const [time, member, text] of about.parted.rows) {
    const row = child(list, "li", "");
    child(row, "span", secondsText(time, 6), "when");
    child(row, "span", shownNames(member).join(" "));
    child(row, "span", text);
  }
}

/* A row of the list: [number, time, line or machine, text]. */
function addStep(list, className, row, cells) {
  const item = child(list, "li", "", `step ${className}`);
  child(item, "span", row?.place ?? "", row ? "badge" : "");
  child(item, "span", secondsText(cells.time, 3), "when");
  child(item, "span", cells.who, className.includes("statement") ? "when" : "");
  const slot = row ? slotOfRow(row) : -1;
  child(item, "span", cells.text, slot >= 0 && data.time[slot] === row.time && !row.isRestated ? classOf(slot) : "");
  item.role = "option";
  if (slot >= 0) {
    item.dataset.slot = slot;
  }
  return item;
}

/* `restated` is the first fault that the statement stands for, if any. */
function addStatement(list, statement, restated) {
  const item = addStep(list, statement.failing ? "statement failing" : "statement", restated,
    { time: statement.time_ns, who: statement.line || "", text: "  ".repeat(statement.depth) + statement.text });
  if (linesWithEvents.has(statement.line)) {
    item.dataset.line = statement.line;
  }
}

/* The console's rows, each at its event if that is here. */
function addTimeline(list) {
  const story = about.story ?? [];
  for (let index = 0; index <= story.length; index++) {
    const row = timelineRows.find((one) => one.index === index);
    const statements = (about.statements ?? []).filter((one) => one.events_before === index);
    statements.forEach((one) => addStatement(list, one, one === statements.at(-1) && row?.isRestated ? row : undefined));
    if (index < story.length && !row?.isRestated) {
      const [time, , member, text] = story[index];
      const className = [row?.isMarked && "marked", row?.isWrong && "wrong"].filter(Boolean).join(" ");
      addStep(list, className, row, { time, who: shownNames(member).join(" "), text });
    }
  }
}

function fillStory(list) {
  list.replaceChildren();
  addTimeline(list);

  /* If the rows do not fit, the longest get one line each, until they are pointed at. */
  const byHeight = [...list.children].sort((a, b) => b.offsetHeight - a.offsetHeight);
  for (const row of byHeight) {
    row.classList.toggle("cut", list.scrollHeight > list.clientHeight + 2);
  }
  if (focus.selected < 0) {
    list.scrollTop = list.scrollHeight;
  }
}

/* -1: the event was left out. */
function slotOfNumber(number) {
  let low = 0;
  let high = data.count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (data.number[middle] < number) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low < data.count && data.number[low] === number ? low : -1;
}

let searchedTexts = null; /* By slot; made for the first search. */

/* What the page says besides its events: the timeline, the diagnosis, and the labels of cuts and other lasting faults. */
function addShownTexts(list) {
  addTimeline(list);
  for (const reason of about.failure?.why ?? []) {
    addStep(list, "", undefined, { time: about.failure.time ?? runEnd, who: "why", text: reason.text });
  }
  for (const lane of lanes.filter((one) => one.isMember || one.isApp || one.machine === 0)) {
    const cuts = lane.machine === 0 ? [] : lane.cuts.map((cut) => ({ from: cut.from, text: cutText(lane, cut.links) }));
    for (const span of [...cuts, ...lane.impairments].slice(-ROWS_MAX)) {
      const item = addStep(list, "", undefined, { time: span.from, who: lane.name, text: span.text });
      item.dataset.slot = Math.min(slotAt(span.from), data.count - 1);
    }
  }
}

function fillMatches(list, wanted) {
  searchedTexts ??= Array.from({ length: data.count },
    (_, slot) => `${machineName(data.machine[slot])} ${eventText(slot)}`.toLowerCase());
  const slots = [...searchedTexts.keys()].filter((slot) => searchedTexts[slot].includes(wanted));

  list.replaceChildren();
  addShownTexts(list);
  for (const item of [...list.children]) {
    const text = `${item.children[2].textContent} ${item.lastChild.textContent}`.toLowerCase();
    const isListedBelow = slots.slice(-ROWS_MAX).includes(Number(item.dataset.slot));
    if (!text.includes(wanted) || isListedBelow) {
      item.remove();
    }
  }

  const count = list.children.length + slots.length;
  slots.slice(-ROWS_MAX).forEach((slot) => addRow(list, slot));
  const scope = about.left_out > 0 || about.details_left_out > 0 ? "this page's part of the run" : "the whole run";
  child(list, "li", `${count} in ${scope}${slots.length > ROWS_MAX ? `; these are the last ${ROWS_MAX} events` : ""}`, "rest");
}

function fillList() {
  const list = element("list");
  const wanted = element("search").value.toLowerCase();
  if (wanted !== "") {
    fillMatches(list, wanted);
    return;
  }
  if (listed === "source") {
    fillSource(list);
    return;
  }
  if (listed === "causes") {
    fillCauses(list);
    return;
  }
  if (listed === "story") {
    fillStory(list);
    return;
  }
  if (listed === "other") {
    fillOther(list);
    return;
  }
  const all = listed === "matters" ? slotsThatMatter() : slotsInView();
  const slots = all.slice(0, ROWS_MAX);
  list.replaceChildren();
  slots.forEach((slot) => addRow(list, slot));
  if (listed === "view" && all.length > ROWS_MAX) {
    child(list, "li", `the first ${ROWS_MAX} events in view; zoom in to see the rest`, "rest");
  } else if (slots.length === 0) {
    child(list, "li", "nothing", "rest");
  }
  if (listed === "matters" && about.failure && about.failure.time !== undefined) {
    const row = child(list, "li", "", about.failure.is_hazard ? "verdict-row open" : "verdict-row bad");
    child(row, "span", secondsText(about.failure.time, 6), "when");
    child(row, "span", about.failure.machine > 0 ? machineName(about.failure.machine) : "");
    child(row, "span", `${about.failure.lead}: ${about.failure.sentence}`);
    list.scrollTop = list.scrollHeight;
  }
}

function markRow() {
  for (const row of element("list").children) {
    const isOwn = Number(row.dataset.slot) === focus.selected && row.dataset.slot !== undefined;
    row.setAttribute("aria-selected", String(isOwn));
    row.classList.toggle("current", Number(row.dataset.line) === focus.line);
    if (isOwn) {
      row.scrollIntoView({ block: "nearest" });
    }
  }
}

function setTab(name) {
  listed = name;
  element("search").value = "";
  element("tab-source").setAttribute("aria-selected", String(name === "source"));
  element("tab-causes").setAttribute("aria-selected", String(name === "causes"));
  element("tab-story").setAttribute("aria-selected", String(name === "story"));
  element("tab-other").setAttribute("aria-selected", String(name === "other"));
  element("tab-matters").setAttribute("aria-selected", String(name === "matters"));
  element("tab-view").setAttribute("aria-selected", String(name === "view"));
  keepLink();
  fillList();
}

/* --- the event that was chosen --- */

function sayDetail() {
  const detail = element("detail");
  const slot = focus.selected;
  detail.replaceChildren();
  document.body.classList.toggle("selecting", slot >= 0);
  if (slot < 0) {
    child(detail, "p", "Click to select, drag to pan, scroll to zoom. " +
      "Keys: + − zoom, ← → pan, t timeline, 0 all, v end, ↑ ↓ list, comma and period step.", "soft help");
    return;
  }
  child(detail, "p", `${machineName(data.machine[slot])}: ${eventText(slot)}`);
  child(detail, "p", `${timeText(data.time[slot])} · event ${data.number[slot].toLocaleString("en")}`, "soft mono");
  sayLine(detail);
  const text = fateText(slot);
  if (text !== "") {
    child(detail, "p", text, "soft");
  }
  const call = lanes.flatMap((lane) => lane.calls).find((one) => one.slot === slot || one.back === slot);
  if (call) {
    child(detail, "p", `${callText(call)}, ${spanText(call.to - call.from)}`, "soft");
  }
  if (data.machine[slot] > 0) {
    const past = child(detail, "button", focus.past ? "show all events" : "highlight its causal past", "plain");
    past.onclick = () => showPast(!focus.past);
  }
}

function showPast(isShown) {
  focus.past = isShown && focus.selected >= 0 && data.machine[focus.selected] > 0 ? pastOf(focus.selected) : null;
  sayDetail();
  redraw();
}

function select(slot, isCentred) {
  focus.selected = slot;
  focus.past = focus.past && slot >= 0 && data.machine[slot] > 0 ? pastOf(slot) : null;
  if (isCentred && slot >= 0) {
    const time = data.time[slot];
    const span = view.to - view.from;
    if (time < view.from || time > view.to) {
      look(time - span / 2, time + span / 2);
    }
  }
  if (slot >= 0) {
    setMoment(slot);
  }
  keepLink();
  followLine();
  sayDetail();
  markRow();
  redraw();
}

/* --- what is pointed at --- */

function showTip(found, x, y) {
  const tip = element("tip");
  tip.hidden = !found;
  if (!found) {
    return;
  }
  tip.replaceChildren();
  child(tip, "span", found.title);
  child(tip, "span", found.rest, "soft");
  const width = tip.offsetWidth;
  const height = tip.offsetHeight;
  tip.style.left = `${Math.min(x + 14, window.innerWidth - width - 8)}px`;
  tip.style.top = `${y + 18 + height > window.innerHeight ? y - height - 10 : y + 18}px`;
}

/* Services and clients have longer names than members, and no Raft state. */
const longNames = [...serviceNames.values(), ...Object.values(about.client_names ?? {})];
element("list").style.setProperty("--name", `${Math.max(0, ...longNames.map((name) => name?.length ?? 0))}ch`);
if (members.length === 0) {
  element("state-rows").closest("table").hidden = true;
  element("state-when").previousSibling.textContent = "cursor ";
}
