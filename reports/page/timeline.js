/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of the failure timeline, numbered on the lanes as they are in the list. */

const BADGE = 8.5; /* Radius. */
const BADGE_FONT = "600 10.5px system-ui, sans-serif";
const CAPTION_FONT = "11px system-ui, sans-serif";
const CAPTION_MIN = 56; /* Pixels; a shorter caption would say nothing. */

/* The last row may say what the others omit, and is then no event. Diagrams in older results files do not mark it. */
function isStateRow([, , member, text, isState]) {
  return isState ?? (member === "world" && text.startsWith("now "));
}

/* A row of several machines names them all. A statement stands for the faults that it says itself, as on the console,
 * so those share its number. `index` is a row's place in about.story. */
function readTimelineRows() {
  let place = 0;
  return (about.story ?? []).flatMap((row, index) => {
    const [time, number, member, text, , isMarked, isRestated] = row;
    if (isStateRow(row)) {
      return [];
    }

    const followsStatement = (about.statements ?? []).some((statement) => statement.events_before === index);
    if (!isRestated || followsStatement || !about.story[index - 1]?.[6]) {
      place++;
    }
    const source = text.match(/ ← .*, from (m\d+)/)?.[1];
    return [{ time, number, text, index, place, names: shownNames(member), source, caption: captionOf(text, source),
      isMarked: Boolean(isMarked), isRestated: Boolean(isRestated), isWrong: false }];
  });
}

/* All of a finding's evidence is marked, but only the reply that has exposed the violation is wrong. */
function markWrongRow() {
  for (const [client, time] of about.wrong_replies ?? []) {
    const own = timelineRows.filter((one) => one.time >= time && one.names[0] === machineName(client));
    const sameTime = own.filter((one) => one.time === own[0].time);
    const row = sameTime.findLast((one) => one.isMarked) ?? sameTime.at(-1);
    if (row) {
      row.isWrong = row.isExposing = true;
    }
  }

  const last = timelineRows.findLast((row) => row.isMarked);
  if (last && !timelineRows.some((row) => row.isWrong)) {
    last.isWrong = true;
  }
}

/* A row without an event of its own has the number of whichever came before it. Its event is then the last that its
 * machine has had by that time, preferably a message that it has received. Returns -1 if the page lacks that. */
function slotOfRow(row) {
  const numbered = slotOfNumber(row.number);
  const isOwn = (slot) => row.names[0] === "world" || concernsLane(row, laneOf.get(data.machine[slot]));
  if (numbered >= 0 && data.time[numbered] === row.time && isOwn(numbered) && data.kind[numbered] !== KIND["system calls"]) {
    return numbered;
  }
  if (row.time < wholeFrom) {
    return -1;
  }

  let latest = -1;
  for (let slot = slotAt(row.time + 1) - 1; slot >= 0 && (latest < 0 || data.time[slot] === row.time); slot--) {
    if (!isOwn(slot) || data.kind[slot] === KIND["system calls"]) {
      continue;
    }
    if (data.time[slot] === row.time && isReceive[data.kind[slot]] && !row.text.includes("send")) {
      return slot;
    }
    latest = Math.max(latest, slot);
  }
  return latest;
}

const timelineRows = readTimelineRows();
markWrongRow();
let badges = []; /* As last drawn. */

/* Without long ids and a reply's details, for which the lanes have no room. */
function captionOf(text, source) {
  const [call, answer] = text.split("\n")[0].replace(/ [0-9a-f]{12,}\b/g, "").split(" ← ");
  if (answer === undefined) {
    return data.onTrail.includes(1) ? call.replace(/ \{".*[}…] /, " {…} ") : call; /* The arrow has the body. */
  }
  const outcome = answer.match(/^ok, ("(?:[^"\\]|\\.)*"|not found|comparison \w+)/)?.[1] ?? answer.split(/[,;]/)[0];
  return `${call} ← ${outcome}${source ? ` from ${source}` : ""}`;
}

function laneNamed(name) {
  return laneList.find((lane) => lane.name === name);
}

function badgeY(lane) {
  return middleOf(lane) - (lane.isMember ? Math.min(26, lane.height / 2 - BADGE - 1) : 0);
}

/* A row of several machines has room for less of a long name. */
function concernsLane(row, lane) {
  return row.names.some((name) => name === lane.name || (name[0] === "~" && lane.name.endsWith(name.slice(1))));
}

/* The clients or applications that the timeline names, if the failure is theirs. They come before the members. */
function findLeadingLanes() {
  const lastRow = timelineRows.findLast((row) => row.names[0] !== "world");
  const blamed = about.failure?.machine > 0 && laneOf.get(about.failure.machine);
  const concerned = blamed || (lastRow && lanes.find((lane) => concernsLane(lastRow, lane)));
  if (!concerned || concerned.isMember) {
    return new Set();
  }
  return new Set(lanes.filter((lane) => lane === concerned ||
    (lane.machine > 0 && !lane.isMember && lane.isApp === concerned.isApp && timelineRows.some((row) => concernsLane(row, lane)))));
}
const leadingLanes = findLeadingLanes();

/* Clients that the timeline does not name would push the others out of view. */
const unnamedClients = lanes.filter((lane) => timelineRows.length > 0 && lane.machine > 0 && !lane.isMember && !lane.isApp &&
  !lane.isLeases && !timelineRows.some((row) => concernsLane(row, lane)));
unnamedClients.forEach((lane) => { lane.isHidden = true; });

/* A row of several members has the time of the last. On each lane, its badge stands at that member's own arrow. */
function timeOnLane(row, lane) {
  const MERGED_NS = 5e7; /* CLOSE_NS of trail_rows.c */
  const isOwnKind = row.text.startsWith("receive ") ? isReceive : row.text.startsWith("then send ") ? isSend : null;
  for (let slot = slotAt(row.time + 1) - 1; row.names.length > 1 && isOwnKind && data.time[slot] >= row.time - MERGED_NS; slot--) {
    if (data.onTrail[slot] && isOwnKind[data.kind[slot]] && data.machine[slot] === lane.machine) {
      return data.time[slot];
    }
  }
  return row.time;
}

/* Badges that would overlap move apart, and stay in view. */
function placeBadges(lane) {
  const own = timelineRows.filter((row) => row.time >= view.from && row.time <= view.to && concernsLane(row, lane))
    .map((row) => ({ row, lane, at: xOf(timeOnLane(row, lane)), x: 0, y: badgeY(lane) }));
  let free = GUTTER + BADGE + 2;
  for (const badge of own) {
    badge.x = Math.max(badge.at, free);
    free = badge.x + 2 * BADGE + 1;
  }
  free = size.width - BADGE - 2;
  for (const badge of [...own].reverse()) {
    badge.x = Math.min(badge.x, free);
    free = badge.x - 2 * BADGE - 1;
  }
  return own;
}

function fitText(text, width) {
  let length = Math.min(text.length, 80);
  while (length > 0 && context.measureText(`${text.slice(0, length)}…`).width > width) {
    length--;
  }
  return length >= text.length ? text : `${text.slice(0, length).trimEnd()}…`;
}

/* To the right of each badge, or to the left where the right has less room. */
function placeCaptions(own) {
  let free = GUTTER + 2;
  context.font = CAPTION_FONT;
  own.forEach((badge, place) => {
    const next = own[place + 1];
    const isYielding = next?.row.isExposing && next.x - badge.x < 2 * CAPTION_MIN + context.measureText(next.row.caption).width;
    const right = (own[place + 1] ? own[place + 1].x - BADGE : size.width) - badge.x - BADGE - 10;
    const left = badge.x - BADGE - free - 10;
    const isRight = !isYielding && right >= Math.min(left, context.measureText(badge.row.caption).width + 12);
    free = badge.x + BADGE;
    if ((isRight ? right : left) >= CAPTION_MIN) {
      const text = fitText(badge.row.caption, isRight ? right : left);
      const width = context.measureText(text).width;
      const x = isRight ? badge.x + BADGE + 5 : badge.x - BADGE - 5 - width;
      badge.caption = claimBox(x - 3, badge.y - 8, width + 6, 16) ? { text, x, width } : null;
      free = Math.max(free, x + width);
    }
  });
}

/* The wrong reply must be readable, so in a crowded lane its caption stands above the badges. */
function placeWrongCaption(badge) {
  const text = fitText(badge.row.caption, size.width / 2);
  const width = context.measureText(text).width;
  badge.caption = { text, width, x: Math.max(GUTTER + 4, badge.x - width), rise: 2 * BADGE };
}

function placeTimeline() {
  const byLane = laneList.filter((lane) => badgeY(lane) >= AXIS + BADGE).map(placeBadges);
  badges = byLane.flat();
  badges.forEach((badge) => claimBox(badge.x - BADGE, badge.y - BADGE, 2 * BADGE, 2 * BADGE));
  byLane.forEach(placeCaptions);
  badges.filter((badge) => badge.row.isExposing && badge.caption?.text !== badge.row.caption).forEach(placeWrongCaption);
}

function drawCaption({ caption, row, y: middle }) {
  if (caption) {
    const y = middle - (caption.rise ?? 0);
    context.fillStyle = palette.raised;
    context.fillRect(caption.x - 3, y - 8, caption.width + 6, 16);
    write(caption.text, caption.x, y + 4, row.isWrong ? palette.bad : palette.ink, CAPTION_FONT);
  }
}

/* A line to the event's place on its lane, and an arrow from the member that answered a call. */
function drawBadgeLines(badge) {
  const source = laneNamed(badge.row.source);
  context.strokeStyle = context.fillStyle = badge.row.isWrong ? palette.bad : palette.select;
  context.lineWidth = 1.5;
  context.beginPath();
  strokeLine({ x1: badge.x, y1: badge.y, x2: badge.at, y2: middleOf(badge.lane) - (badge.lane.isMember ? EDGE : 0) });
  const way = source && Math.sign(badge.lane.top - source.top);
  const reply = source && { x1: badge.at, y1: middleOf(source) + way * EDGE, x2: badge.at, y2: badge.y - way * BADGE };
  if (reply) {
    strokeLine(reply);
  }
  context.stroke();
  if (reply) {
    context.beginPath();
    context.arc(reply.x1, reply.y1, 3, 0, 7);
    drawHead(reply);
    context.fill();
  }
}

function drawTimeline() {
  context.save();
  context.beginPath();
  context.rect(GUTTER, AXIS, size.width, size.height);
  context.clip();
  badges.forEach(drawBadgeLines);
  badges.forEach(drawCaption);
  context.textAlign = "center";
  for (const badge of badges) {
    context.fillStyle = badge.row.isWrong ? palette.bad : palette.select;
    context.beginPath();
    context.arc(badge.x, badge.y, BADGE, 0, 7);
    context.fill();
    write(String(badge.row.place), badge.x, badge.y + 4, palette.on, BADGE_FONT);
  }
  context.restore();
}

function pickBadge(x, y) {
  const row = badges.find((badge) => Math.hypot(badge.x - x, badge.y - y) <= BADGE)?.row;
  return row && { slot: slotOfRow(row), title: `${row.place}. ${row.text.slice(0, 400)}`, rest: timeText(row.time) };
}

/* From the first row to the violation. Rows at time 0 only describe the start, and would squeeze a linear axis. */
function timelineSpan() {
  const from = timelineRows.find((row) => row.time > 0 || axis.isByEvents)?.time;
  const to = about.failure?.time ?? runEnd;
  return from < to ? { from, to } : null;
}

/* Clients' messages matter if their calls do. Over many seconds, heartbeats only hide the rest. */
function isShownAtFirst(messages) {
  const span = timelineSpan();
  if (messages === "data") { /* The trail's messages are always shown. */
    const count = messageClass.filter((number) => MESSAGES[number] === "data").length;
    return count <= 4 * LABELS_MAX || !data.onTrail.includes(1);
  }
  if (messages === "client") {
    return about.failure !== null && (timelineRows.some((row) => row.text.includes(" ← ")) || (about.relevant & GROUPS.calls) !== 0);
  }
  return messages !== "heartbeat" || !span || span.to - span.from <= ENDING_NS ||
    timelineRows.some((row) => row.text.includes("Heartbeat"));
}
