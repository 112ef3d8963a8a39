/* SPDX-License-Identifier: Apache-2.0 */
/* Moving about: what is in view, and what pointer and keys do. */

const SPAN_MIN = 2000; /* ns */
const WHOLE_NS = 8e9;  /* A run as short as this is shown whole. */
const ENDING_NS = 4e9;
let isDrawing = false;
let listTimer = 0;

/* At most once for each picture of the screen. */
function redraw() {
  if (!isDrawing) {
    isDrawing = true;
    requestAnimationFrame(() => {
      isDrawing = false;
      draw();
      drawActivity();
      drawMap();
    });
  }
}

/* The list follows when the view has come to rest. */
function refresh() {
  redraw();
  if (listed === "view") {
    clearTimeout(listTimer);
    listTimer = setTimeout(fillList, 150);
  }
}

/* Both ends are places on the axis. */
function lookAtPlaces(left, right) {
  const [least, most] = [placeOf(-RUN_MARGIN), placeOf(runEnd + RUN_MARGIN)];
  const span = Math.min(right - left, most - least);
  const first = Math.max(least, Math.min(left, most - span));
  view.from = timeAtPlace(first);
  view.to = Math.max(timeAtPlace(first + span), view.from + SPAN_MIN);
  keepLink();
  refresh();
}

function look(from, to) {
  lookAtPlaces(placeOf(from), placeOf(to));
}

/* The selected event if it is in view, or else the middle. */
function anchorX() {
  const time = data.time[focus.selected];
  return time >= view.from && time <= view.to ? xOf(time) : (size.width + GUTTER) / 2;
}

function zoom(factor, x = anchorX()) {
  const place = placeOf(timeOf(Math.max(GUTTER, x)));
  lookAtPlaces(place - (place - placeOf(view.from)) * factor, place + (placeOf(view.to) - place) * factor);
}

function lookAtWhole() {
  look(-runEnd * 0.01, runEnd * 1.01);
}

function lookAtTimeline() {
  const { from, to } = timelineSpan();
  const margin = (placeOf(to) - placeOf(from)) * 0.04;
  lookAtPlaces(placeOf(from) - margin, placeOf(to) + margin);
}

function lookAtEnding() {
  const end = about.failure?.time ?? runEnd;
  if (runEnd <= WHOLE_NS) {
    lookAtWhole();
  } else {
    look(end - ENDING_NS, end + ENDING_NS * 0.06);
  }
}

/* --- pointer --- */

let drag = null;

canvas.onpointerdown = (event) => {
  drag = { x: event.clientX, y: event.clientY, from: view.from, to: view.to, scroll: view.scroll, isMoved: false };
  canvas.setPointerCapture(event.pointerId);
};

canvas.onpointermove = (event) => {
  if (drag) {
    const dx = event.clientX - drag.x;
    const dy = event.clientY - drag.y;
    drag.isMoved ||= Math.hypot(dx, dy) > 4;
    if (drag.isMoved) {
      canvas.classList.add("dragging");
      view.scroll = drag.scroll - dy;
      move(-dx / (size.width - GUTTER), drag);
      showTip(null);
    }
    return;
  }
  const found = pick(event.offsetX, event.offsetY);
  showTip(found, event.clientX, event.clientY);
  if (event.offsetX > GUTTER) {
    setMoment(slotAt(timeOf(event.offsetX) + 1) - 1);
    redraw();
  }
  const slot = found ? found.slot : -1;
  if (slot !== focus.hover) {
    focus.hover = slot;
    redraw();
  }
};

canvas.onpointerup = (event) => {
  const isClick = drag && !drag.isMoved;
  drag = null;
  canvas.classList.remove("dragging");
  if (isClick) {
    const found = pick(event.offsetX, event.offsetY);
    select(found ? found.slot : -1, false);
  }
};

canvas.onpointerleave = () => {
  focus.hover = -1;
  showTip(null);
  setMoment(focus.selected >= 0 ? focus.selected : slotAt((about.failure?.time ?? runEnd) + 1) - 1);
  redraw();
};

canvas.ondblclick = (event) => zoom(0.4, event.offsetX);

/* Sideways moves, up and down zooms; with shift, up and down moves the lanes. */
canvas.addEventListener("wheel", (event) => {
  event.preventDefault();
  const unit = event.deltaMode === 1 ? 24 : 1;
  if (event.shiftKey) {
    view.scroll += (event.deltaY || event.deltaX) * unit;
    refresh();
  } else if (Math.abs(event.deltaX) > Math.abs(event.deltaY)) {
    move((event.deltaX * unit) / (size.width - GUTTER));
  } else {
    zoom(Math.exp(Math.max(-240, Math.min(240, event.deltaY * unit)) * 0.0022), event.offsetX);
  }
}, { passive: false });

/* --- keys --- */

/* To the row before or after the chosen one. */
function stepRow(way) {
  const rows = [...element("list").children].filter((row) => row.dataset.slot !== undefined);
  const at = rows.findIndex((row) => Number(row.dataset.slot) === focus.selected);
  const next = at < 0 ? (way > 0 ? 0 : rows.length - 1) : at + way;
  if (rows[next]) {
    select(Number(rows[next].dataset.slot), true);
  }
}

const keys = {
  "+": () => zoom(0.6), "=": () => zoom(0.6), "-": () => zoom(1 / 0.6), w: () => zoom(0.6), s: () => zoom(1 / 0.6),
  a: () => move(-0.2), d: () => move(0.2), ArrowLeft: () => move(-0.2), ArrowRight: () => move(0.2),
  ArrowUp: () => stepRow(-1), ArrowDown: () => stepRow(1), 0: lookAtWhole, v: lookAtEnding,
  t: () => timelineSpan() && lookAtTimeline(),
  p: () => showPast(!focus.past), ",": () => step(-1), ".": () => step(1),
  Escape: () => select(-1, false),
};

function move(part, start = view) {
  const [left, right] = [placeOf(start.from), placeOf(start.to)];
  lookAtPlaces(left + (right - left) * part, right + (right - left) * part);
}

document.addEventListener("keydown", (event) => {
  const isTyping = event.target.tagName === "INPUT" || event.ctrlKey || event.metaKey || event.altKey;
  if (!isTyping && keys[event.key]) {
    event.preventDefault();
    keys[event.key]();
  }
});

/* --- begin --- */

element("whole").onclick = lookAtWhole;
element("ending").onclick = lookAtEnding;
element("timeline").onclick = lookAtTimeline;
element("timeline").hidden = !timelineSpan();
element("in").onclick = () => zoom(0.6);
element("out").onclick = () => zoom(1 / 0.6);
element("copy").onclick = () => copyText(element("replay"), element("copy"));
element("tab-matters").onclick = () => setTab("matters");
element("tab-view").onclick = () => setTab("view");
element("tab-other").onclick = () => setTab("other");
element("tab-other").hidden = !about.parted?.rows;
element("tab-story").onclick = () => setTab("story");
element("before").onclick = () => step(-1);
element("after").onclick = () => step(1);
window.addEventListener("hashchange", followLink);
element("search").oninput = () => {
  fillList();
  keepLink();
};
element("lane-bar").onscroll = () => {
  if (Math.abs(element("lane-bar").scrollTop - view.scroll) >= 1) {
    view.scroll = element("lane-bar").scrollTop;
    redraw();
  }
};
element("list").onclick = (event) => {
  const row = event.target.closest("li");
  if (row && row.dataset.slot !== undefined) {
    select(Number(row.dataset.slot), true);
  } else if (row?.dataset.line) {
    selectLine(Number(row.dataset.line));
  }
};
window.addEventListener("resize", redraw);
window.matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
  readPalette();
  redraw();
});

readPalette();
sayVerdict();
addFilters();
if (about.activity) {
  /* A timeline needs the room, but only the plot shows a lease's life, or which application held a lock. */
  const isPlotted = !about.story || Boolean(about.is_about_lease) || [...leadingLanes].some((lane) => lane.isApp);
  showActivity(isPlotted);
  addChip(element("marks"), "plot", null, isPlotted, showActivity);
}
if (about.story) {
  document.body.classList.add("explained");
  addChip(element("zoom"), "linear time", null, !axis.isByEvents, (isLinear) => { axis.isByEvents = !isLinear; });
}
saySource();
sayDetail();
setMoment(slotAt((about.failure?.time ?? runEnd) + 1) - 1);
element("tab-story").hidden = !about.story;
setTab(about.story ? "story" : "matters");
if (explanation) {
  showExplanation();
}
if (!followLink() && (about.failure?.time !== undefined || timelineSpan())) {
  (explanation?.decisive ? lookAtCauseAndEffect : timelineSpan() ? lookAtTimeline : lookAtEnding)();
} else if (view.to >= runEnd && view.from <= 0) {
  lookAtWhole();
}
