/* The scenario's source, with its failing line. A line and its events select each other. */
/* SPDX-License-Identifier: Apache-2.0 */

/* The lines are those of the scenario's own file, while the source may be a module with the failed assertion. */
const hasLines = Boolean(about.source) && about.source.file === about.file;
const linesWithEvents = new Set(hasLines ? data.line.subarray(0, data.count) : []);
linesWithEvents.delete(0);

/* The events that a timeline could show: no messages, and no details of logs and disks. */
function slotsOfLine(line) {
  const shownGroups = GROUPS.faults | GROUPS.calls | GROUPS.leases;
  const all = [...data.line.subarray(0, data.count).keys()].filter((slot) => data.line[slot] === line);
  const main = all.filter((slot) => (about.kinds[data.kind[slot]].group & shownGroups) !== 0 || classOf(slot) !== "");
  return (main.length > 0 ? main : all).filter((slot) => !joins(slot));
}

function selectLine(line) {
  const slots = slotsOfLine(line);
  if (slots.length === 0) {
    return;
  }

  const [from, to] = [data.time[slots[0]], data.time[slots.at(-1)]];
  if (from < view.from || to > view.to) {
    const margin = Math.max((to - from) * 0.1, (view.to - view.from - (to - from)) / 2);
    look(from - margin, to + margin);
  }
  select(slots[0], false);
}

/* Follows the selected event. The source lists the events of its line below that line. */
function followLine() {
  const line = hasLines && focus.selected >= 0 ? data.line[focus.selected] : 0;
  if (line === focus.line) {
    return;
  }

  focus.line = line;
  focus.lineSlots = line > 0 ? slotsOfLine(line).slice(0, ROWS_MAX) : [];
  if (listed === "source") {
    fillList();
  }
}

function sayLine(detail) {
  const text = about.source?.lines[focus.line - about.source.first];
  if (text !== undefined) {
    child(detail, "button", `line ${focus.line}  ${text.trim()}`, "plain mono statement").onclick = () => setTab("source");
  }
}

function fillSource(list) {
  const source = about.source;
  const scrolled = list.querySelector(".code") ? list.scrollTop : null;
  list.replaceChildren();
  child(list, "li", source.file, "rest");

  const rows = source.lines.map((text, place) => {
    const number = source.first + place;
    const row = child(list, "li", "", number === source.failing ? "code failing" : "code");
    child(row, "span", number, "when");
    child(row, "span", text);
    if (linesWithEvents.has(number)) {
      row.dataset.line = number;
    }
    if (number === focus.line) {
      focus.lineSlots.forEach((slot) => addRow(list, slot));
    }
    return row;
  });

  const middle = rows[(focus.line || source.failing || about.line) - source.first];
  list.scrollTop = scrolled ?? (middle ? middle.offsetTop - list.offsetTop - list.clientHeight / 2 : 0);
  markRow();
}

function saySource() {
  const source = about.source;
  element("tab-source").hidden = !source;
  element("tab-source").onclick = element("line").onclick = () => setTab("source");

  const text = source?.lines[source.failing - source.first];
  if (text !== undefined) {
    element("line").hidden = false;
    element("line").textContent = `${source.file.split("/").pop()}:${source.failing}  ${text.trim()}`;
  }
}
