/* SPDX-License-Identifier: Apache-2.0 */
/* reader.sh puts this behind a page. It uses the page as a reader with a small laptop does, and reports what it sees. */
"use strict";

const seen = [];
const see = (what, value) => seen.push(`${what}: ${value}`);
const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const all = (selector) => [...document.querySelectorAll(selector)];
const chipNamed = (text) => all(".chip").find((chip) => chip.textContent === text);
window.addEventListener("error", (event) => see("error", event.message));

/* A headless browser has no clipboard. */
async function seeReplay(button) {
  let copied = "";
  Object.defineProperty(navigator, "clipboard", { value: { writeText: async (text) => { copied = text; } } });
  see("the button is on the first screen", button.getBoundingClientRect().bottom <= 650);
  button.click();
  await pause(20);
  see(button.textContent, copied);
}

function type(text) {
  element("search").value = text;
  element("search").dispatchEvent(new Event("input"));
}

/* Scrolls the page and the lanes as far as their scroll bars go. */
async function seeLanes() {
  const bar = element("lane-bar");
  const isInView = (lane) => {
    const middle = canvas.getBoundingClientRect().top + middleOf(lane);
    return middleOf(lane) >= AXIS && middleOf(lane) <= size.height && middle >= 0 && middle <= innerHeight;
  };
  const reached = new Set(laneList.filter(isInView));
  see("the page may scroll", getComputedStyle(document.body).overflowY !== "hidden");
  window.scrollTo(0, 1e6);
  for (let top = 0; top === 0 || top < bar.scrollHeight; top += 100) {
    bar.scrollTop = top;
    bar.dispatchEvent(new Event("scroll"));
    draw();
    laneList.filter(isInView).forEach((lane) => reached.add(lane));
  }
  see("lanes out of reach", laneList.length - reached.size);
  see("captions on roles", badges.filter((badge) => badge.lane.isMember && middleOf(badge.lane) - badge.y < BADGE + EDGE).length);
  see("the lanes have a scroll bar", !bar.hidden);
}

async function useRun() {
  await seeReplay(element("copy"));
  all("#list .step").forEach((row) => see(row.matches(".failing, .marked") ? "marked row" : "row", row.lastChild.textContent.trim()));
  const rows = all("#list .step:not(.statement)");
  see("rows that select another machine's event", rows.filter((row) => {
    row.click();
    return !row.children[2].textContent.split(" ").includes(machineName(data.machine[focus.selected]));
  }).length);

  const x = xOf(data.time[focus.selected]);
  for (let count = 0; count < 6; count++) {
    element("in").click();
  }
  see("zooming keeps the selection in place", Math.abs(xOf(data.time[focus.selected]) - x) < 2);
  for (const text of ["cut off", "isolate"]) {
    type(text);
    see(`find "${text}"`, all("#list .step").length);
  }
  element("tab-matters").click();
  see("the events have the calls", element("list").textContent.includes('put "color" = "blue"'));
  canvas.focus({ focusVisible: true });
  see("the diagram has a ring", !canvas.matches(":focus-visible") || getComputedStyle(canvas).outlineStyle !== "none");

  ["linear time", "votes", "plot"].forEach((text) => chipNamed(text).click());
  await pause(50);
  await seeLanes();
  type("leads");
  await pause(400);
  see("address", location.hash);
}

function seeView() {
  const pressed = all('.chip[aria-pressed="true"]').map((chip) => chip.textContent).join();
  const tab = document.querySelector('.tabs [aria-selected="true"]').textContent;
  see("view", [pressed, tab, element("search").value, focus.selected, Math.round(view.from / 1e3), axis.isByEvents].join(" | "));
}

async function useSweep() {
  const picture = document.querySelector(".drawn > div");
  await picture.firstChild.decode();
  const box = picture.getBoundingClientRect();
  const readings = all(".readings li");
  const [left, top] = readings.at(-1).dataset.at.split(" ").map(Number);
  picture.dispatchEvent(new PointerEvent("pointermove", { clientX: box.left + left * box.width + 2, clientY: box.top + top * box.height }));
  see("pointed at", document.querySelector(".drawn output").textContent);
  picture.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft" }));
  see("one to the left", document.querySelector(".drawn output").textContent);

  /* gnuplot has drawn a marker in the curve's blue at the place of each reading. */
  const scale = 4;
  const [width, height] = [scale * picture.firstChild.naturalWidth, scale * picture.firstChild.naturalHeight];
  const paper = Object.assign(document.createElement("canvas"), { width, height }).getContext("2d");
  paper.drawImage(picture.firstChild, 0, 0, width, height);
  see("readings beside their markers", readings.filter((item) => {
    const [x, y] = item.dataset.at.split(" ").map(Number);
    const [red, , blue] = paper.getImageData(x * width, y * height, 1, 1).data;
    return red > 60 || blue < 140;
  }).length);
  all("section.card a:not([href^='#'])").forEach((link) => see("link", link.getAttribute("href")));
}

(async () => {
  try {
    const isReopened = location.hash !== "";
    await pause(100);
    if (document.getElementById("scene")) {
      await (isReopened || useRun());
      seeView();
    } else if (document.querySelector(".drawn")) {
      await useSweep();
    } else {
      await seeReplay(document.querySelector("button.copy"));
      const [first, second] = all(".why li").map((item) => item.getBoundingClientRect());
      see("pixels between the lines of why", Math.round(second.top - first.bottom));
    }
  } catch (error) {
    see("error", error.message);
  }

  const report = `\n${seen.join("\n")}\nend of the report\n`;
  window.dump?.(report); /* Firefox prints that. */
  document.body.replaceChildren(Object.assign(document.createElement("output"), { textContent: report }));
})();
