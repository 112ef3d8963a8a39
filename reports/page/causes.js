/* SPDX-License-Identifier: Apache-2.0 */
/* Lasting faults as shades in the lanes, and the results of `faultline explain`. */

const explanation = about.explanation;
const LABEL_ROW = 13;

/* Overlapping impairments of a lane get different rows for their labels. */
for (const lane of lanes) {
  const ends = [];
  lane.impairments = about.impairments.filter((span) => span.machine === lane.machine && !lane.isLeases);
  for (const span of lane.impairments) {
    const free = ends.findIndex((end) => end <= span.from);
    span.row = free < 0 ? ends.length : free;
    ends[span.row] = span.to;
  }
}

function impairmentsInView(lane) {
  return lane.impairments.filter((span) => span.to >= view.from && span.from <= view.to);
}

function drawImpairments(lane) {
  context.fillStyle = palette.candidate;
  context.globalAlpha = 0.16;
  context.beginPath();
  for (const span of impairmentsInView(lane)) {
    const [left, right] = edges(span);
    context.rect(left, lane.top - view.scroll + 1, right - left, lane.height - 2);
  }
  context.fill();
  context.globalAlpha = 1;
}

function drawImpairmentTexts(lane) {
  const font = "10.5px system-ui, sans-serif";
  context.font = font;
  for (const span of impairmentsInView(lane)) {
    const [left, right] = edges(span);
    const width = context.measureText(span.text).width;
    const y = (span.row + 1) * LABEL_ROW;
    if (width < right - left - 10 && (span.row === 0 || y < lane.height / 2 - EDGE)) {
      writeLabel(span.text, (left + right - width) / 2, lane.top - view.scroll + y, palette.open, font, palette.ground);
    }
  }
}

function drawDecisive() {
  const span = { from: explanation.decisive.from_ns, to: explanation.decisive.to_ns };
  if (span.to >= view.from && span.from <= view.to) {
    const [left, right] = edges(span);
    context.fillStyle = context.strokeStyle = palette.select;
    const isWide = right - left > 100;
    context.globalAlpha = right - left > 8 ? 0.12 : 0.5;
    context.fillRect(left, 0, Math.max(right - left, 3), CURVE);
    context.globalAlpha = 1;
    write("decisive interval", (isWide ? left : right) + 6, CURVE / 2 + 4, palette.select);
  }
}

/* The probability of the violation, on the time axis of the lanes. */
function drawProbability() {
  if (CURVE === 0) {
    return;
  }
  const yOf = (share) => CURVE - 8 - share * (CURVE - 18);
  const points = explanation.probability.map((point) => [xOf(point.time_ns), yOf(point.failed / point.runs)]);
  drawDecisive();
  context.fillStyle = palette.line;
  [0, 1].forEach((share) => context.fillRect(GUTTER, yOf(share), size.width, 1));
  context.fillStyle = context.strokeStyle = palette.bad;
  context.lineWidth = 2;
  context.beginPath();
  [...points, [xOf(about.end), yOf(1)]].forEach(([x, y]) => context.lineTo(x, y));
  context.stroke();
  points.forEach(([x, y]) => context.fillRect(x - 2.5, y - 2.5, 5, 5));
  context.fillStyle = palette.ground;
  context.fillRect(0, 0, GUTTER, CURVE);
  context.textAlign = "right";
  write("100%", GUTTER - 6, yOf(1) + 4, palette.soft);
  write("P(failure)", GUTTER - 6, yOf(0.5) + 4, palette.ink);
  write("0%", GUTTER - 6, yOf(0) + 4, palette.soft);
  context.textAlign = "left";
}

function lookAtDecisive() {
  const { from_ns: from, to_ns: to } = explanation.decisive;
  const margin = Math.max((to - from) * 0.15, 2e6);
  look(from - margin, to + margin);
  setMoment(slotAt(to) - 1);
}

/* The decisive interval can be milliseconds long, and seconds before the violation that it causes. */
function lookAtCauseAndEffect() {
  const { from_ns: from, to_ns: to } = explanation.decisive;
  const end = Math.max(to, about.failure.time);
  const margin = Math.max((end - from) * 0.08, 2e6);
  look(from - margin, end + margin);
  setMoment(slotAt(to) - 1);
}

function fillCauses(list) {
  list.replaceChildren();
  for (const fault of explanation.faults) {
    const row = child(list, "li", "", "cause");
    row.role = "option";
    row.dataset.slot = Math.min(slotAt(fault.time_ns), data.count - 1);
    row.title = `${fault.file}:${fault.line}`;
    child(row, "span", secondsText(fault.time_ns, 3), "when");
    child(row, "span", fault.verdict, fault.needed ? "fault" : "soft");
    child(row, "span", `${fault.text}, line ${fault.line}: ${fault.failed} of ${fault.runs} fail without it, ` +
      `${fault.control.failed} of ${fault.control.runs} with it`, fault.needed ? "" : "soft");
  }
  if (explanation.faults.length === 0) {
    child(list, "li", "The run injected no fault before the violation.", "rest");
  }
}

function showExplanation() {
  child(element("failure"), "p", explanation.summary + (explanation.complete ? "" : " The experiments were cut short."));
  element("tab-causes").hidden = false;
  element("tab-causes").onclick = () => setTab("causes");
  element("decisive").hidden = !explanation.decisive;
  element("decisive").onclick = lookAtDecisive;
  setTab("causes");
}
