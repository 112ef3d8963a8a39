/* SPDX-License-Identifier: Apache-2.0 */
/* Put behind a page by browser.sh: uses it as a reader does, and leaves what it found wrong in
 * an element of its own at the end. */
"use strict";

const found = [];
window.addEventListener("error", (event) => found.push(`error: ${event.message}`));
const check = (what, isGood) => { if (!isGood) { found.push(what); } };
const press = (key) => document.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }));
const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/* --- contrast, as WCAG 2 counts it --- */

const probe = document.createElement("canvas").getContext("2d", { willReadFrequently: true });

function rgba(colour) {
  probe.clearRect(0, 0, 1, 1);
  probe.fillStyle = colour;
  probe.fillRect(0, 0, 1, 1);
  return [...probe.getImageData(0, 0, 1, 1).data];
}

function light([r, g, b]) {
  const [x, y, z] = [r, g, b].map((value) => {
    const part = value / 255;
    return part <= 0.03928 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * x + 0.7152 * y + 0.0722 * z;
}

function groundOf(element) {
  for (let one = element; one; one = one.parentElement) {
    const colour = rgba(getComputedStyle(one).backgroundColor);
    if (colour[3] === 255) {
      return colour;
    }
  }
  return [255, 255, 255, 255];
}

function checkContrast() {
  const seen = new Set();
  for (const element of document.querySelectorAll("body *")) {
    const hasText = [...element.childNodes].some((node) => node.nodeType === 3 && node.data.trim() !== "");
    const style = getComputedStyle(element);
    if (!hasText || element.closest("svg, script, noscript, output") || !element.checkVisibility?.()) {
      continue;
    }
    const [a, b] = [light(rgba(style.color)), light(groundOf(element))];
    const ratio = (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
    const name = `${element.tagName.toLowerCase()}.${element.className}`;
    if (ratio < 4.5 && !seen.has(name)) {
      seen.add(name);
      found.push(`contrast of ${name} "${element.textContent.trim().slice(0, 30)}": ${ratio.toFixed(2)}, expected 4.5`);
    }
  }
}

/* --- both pages --- */

/* The crash must be at the same place on the screen in the plot and in the lanes below it. */
function checkPlot() {
  const crash = data.time[data.kind.indexOf(KIND.crash)];
  const scene = canvas.getBoundingClientRect();
  const bar = document.querySelector("#activity rect.a-fault").getBoundingClientRect();
  check("the plot shares the lanes' time axis", Math.abs(bar.left - scene.left - Math.max(GUTTER, xOf(crash))) < 2);
  check("the plot is above the lanes", bar.height > 0 && bar.bottom < scene.top);
  check("the plot has the requests", document.querySelector("#activity > path.a-read").getBBox().width > 0);
}

async function useModes() {
  const sections = [...document.querySelectorAll("section.mode")];
  const height = document.documentElement.scrollHeight;
  check(`the first report has ${height} pixels, expected under 7500`, innerWidth < 1200 || height < 7500);
  check("each claim has a line", [...document.querySelectorAll(".claim .promise")].every((one) => one.checkVisibility()));
  check("what held is folded", ![...document.querySelectorAll(".claim > div, .scenario")].some((one) => one.checkVisibility()));
  check("the corrections are on the first screen", document.querySelector(".corrections").getBoundingClientRect().bottom < innerHeight);
  check("there are five sections", sections.length === 5);
  for (const section of sections) {
    const [median, worst] = section.querySelectorAll(".on-wide svg.activity");
    check("the median run is shown", median.checkVisibility() && median.getBoundingClientRect().height > 200);
    const stated = /Writes stopped for ([\d.]+ s)/.exec(section.querySelector(".answer").textContent)?.[1];
    const marked = [...median.querySelectorAll("text")].find((text) => text.textContent.includes("stopped")).textContent;
    check(`the plot says "${marked}", and the text ${stated}`, marked === (stated ? `stopped for ${stated}` : "never stopped"));
    check("the worst run is hidden at first", !worst.checkVisibility());
    section.querySelector(".worst summary").click();
    check("and one click away", worst.checkVisibility());
    const frame = median.getBoundingClientRect();
    const paper = light(groundOf(median));
    for (const text of median.querySelectorAll("text")) {
      const box = text.getBoundingClientRect();
      const ink = light(rgba(getComputedStyle(text).fill));
      check(`"${text.textContent}" is inside the picture`, box.left >= frame.left - 1 && box.right <= frame.right + 1);
      check(`"${text.textContent}" can be read`, text.matches(".a-inverse") ||
        (Math.max(ink, paper) + 0.05) / (Math.min(ink, paper) + 0.05) >= 4.5);
    }
  }
}

/* Draws the picture again, and measures each text that the canvas gets. */
function checkLabels() {
  const boxes = [];
  context.fillText = (text, x, y) => {
    const width = context.measureText(text).width;
    const left = context.textAlign === "center" ? x - width / 2 : x;
    if (left >= GUTTER && y > AXIS) {
      boxes.push({ text, left, right: left + width, y });
    }
  };
  draw();
  delete context.fillText;
  check("the lanes have labels", boxes.length > 3);
  boxes.forEach((a, i) => boxes.slice(0, i).forEach((b) =>
    check(`"${a.text}" and "${b.text}" are apart`, a.right <= b.left || b.right <= a.left || Math.abs(a.y - b.y) >= 9)));
}

async function useRun() {
  const text = (id) => document.getElementById(id).textContent;
  await wait(50);
  check("the scenario's name is text", text("scenario").includes("<i>") && !document.querySelector("h1 i"));
  const steps = timelineRows;
  const numbers = [...document.querySelectorAll("aside .badge")].map((badge) => Number(badge.textContent));
  const drawn = new Set(badges.map((badge) => badge.row.place));
  if (!about.explanation) {
    check("the page opens on the timeline", steps.every((row) => row.time === 0 || drawn.has(row.place)));
    check("the list has the same numbers", numbers.length === steps.at(-1).place && numbers.every((n, i) => n === i + 1));
    check("clients' messages are shown", shown.messages.has(MESSAGES.indexOf("client")));
    check("the client whose read was wrong comes before the members",
      laneList.filter((lane) => lane.machine > 0)[0].name === "cli");
    checkLabels();
    const badge = badges[badges.length - 1];
    check("a number tells its row", pick(badge.x, badge.y).title.includes(badge.row.text));
  }
  press(",");
  await wait(50);
  check("a key goes to the event before", text("state-when") !== "" && text("detail").includes("event"));
  const before = focus.selected;
  press(",");
  check("and on", focus.selected < before);
  press(".");
  check("and back", focus.selected === before);
  check("every member has a row", document.querySelectorAll("#state-rows tr").length === 3);
  const link = location.hash;
  press("+");
  await wait(600);
  check("the address follows", location.hash !== link && location.hash.includes("event="));
  [...document.querySelectorAll(".chip")].find((chip) => chip.textContent === "plot").click();
  press("0");
  await wait(50);
  checkPlot();
  zoom(0.5, size.width);
  await wait(50);
  checkPlot();
  press("0");
  const search = document.getElementById("search");
  document.getElementById("tab-matters").click();
  search.value = "leads term";
  search.dispatchEvent(new Event("input"));
  check("the list can be searched", /leads term/.test(text("list")));
  check("a failure has its story", document.getElementById("tab-story").hidden === (about.failure === null));
}

function lineCount(element) {
  const range = document.createRange();
  range.selectNodeContents(element);
  return range.getClientRects().length;
}

async function useCampaign() {
  const shown = () => document.querySelectorAll("details.scenario:not([hidden])").length;
  const all = shown();
  check("names are text", !document.querySelector("main i"));
  for (const when of document.querySelectorAll(".story .when")) {
    when.textContent = "1234.123456789 s";
    check("a time stays on one line", when.scrollWidth <= when.clientWidth && lineCount(when) === 1);
  }
  press("/");
  check("a key leads to the search", document.activeElement === document.getElementById("search"));
  document.querySelector('#tools button[data-verdict="bad"]').click();
  check("the failed ones are one click away", shown() > 0 && shown() < all);
  document.querySelector('#tools button[data-verdict="all"]').click();
  location.hash = "#s1";
  await wait(50);
  check("a link unfolds what it leads to", document.getElementById("s1").open);
  const button = document.querySelector("button.diagram");
  button.click();
  await wait(1500);
  const frame = document.querySelector("iframe");
  check("the run is drawn", frame?.contentDocument?.getElementById("scene")?.width > 0 &&
    frame.contentDocument.getElementById("verdict").textContent === "violated");
  button.click();
  check("and put away", !document.querySelector("iframe"));
  document.querySelectorAll("details").forEach((one) => { one.open = true; });
}

(async () => {
  try {
    await (document.getElementById("scene") ? useRun() : document.querySelector(".failures") ? useModes() : useCampaign());
    checkContrast();
  } catch (error) {
    found.push(`error: ${error.message}`);
  }
  const output = document.createElement("output");
  output.id = "found";
  output.textContent = found.length === 0 ? "nothing" : found.join("\n");
  document.body.append(output);
})();
