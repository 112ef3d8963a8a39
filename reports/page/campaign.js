/* SPDX-License-Identifier: Apache-2.0 */
/* Interactive parts of the campaign report: search, filters and run diagrams. */
"use strict";

const scenarios = [...document.querySelectorAll("details.scenario")];
const tools = document.getElementById("tools");
const search = document.getElementById("search");
const count = document.getElementById("count");
let wanted = "all";

/* Search terms match names, claims, metrics and messages. */
function sift() {
  const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
  let shown = 0;
  for (const scenario of scenarios) {
    const text = `${scenario.dataset.file} ${scenario.textContent}`.toLowerCase();
    const fits = (wanted === "all" || scenario.dataset.verdict === wanted) && words.every((word) => text.includes(word));
    scenario.hidden = !fits;
    shown += fits ? 1 : 0;
  }
  for (const file of document.querySelectorAll("h3.file")) {
    let next = file.nextElementSibling;
    while (next && next.matches("details.scenario[hidden]")) {
      next = next.nextElementSibling;
    }
    file.hidden = !next || !next.matches("details.scenario");
  }
  const all = `${scenarios.length} scenario${scenarios.length === 1 ? "" : "s"}`;
  count.textContent = shown === scenarios.length ? all : `${shown} of ${all}`;
}

for (const button of tools.querySelectorAll("button")) {
  button.onclick = () => {
    wanted = button.dataset.verdict;
    tools.querySelectorAll("button").forEach((other) => other.setAttribute("aria-pressed", String(other === button)));
    sift();
  };
}
search.oninput = sift;
tools.hidden = false;
sift();

/* Following a link expands its collapsed target. */
function unfold() {
  const target = document.getElementById(decodeURIComponent(location.hash.slice(1)));
  for (let one = target; one; one = one.parentElement) {
    if (one.matches("details")) {
      one.open = true;
    }
    one.hidden = false;
  }
  target?.scrollIntoView();
}
window.addEventListener("hashchange", unfold);
if (location.hash) {
  unfold();
}

document.addEventListener("keydown", (event) => {
  if (event.key === "/" && !event.ctrlKey && !event.metaKey && event.target.tagName !== "INPUT") {
    event.preventDefault();
    search.closest("details")?.setAttribute("open", "");
    search.focus();
  }
});

for (const button of document.querySelectorAll("button.copy")) {
  button.hidden = false;
  button.onclick = () => copyText(button.previousElementSibling, button);
}

/* Assembles a run's page from its events and the shared viewer. */
function runPage(number) {
  const part = (id) => document.getElementById(id).textContent;
  const end = "</" + "script>";
  return `<!DOCTYPE html><html lang="en"><head><meta charset="utf-8"><title>A run</title><style>${part("run-style")}</style>` +
    `</head><body>${part("run-body")}<script type="application/json" id="about">${part(`about-${number}`)}${end}` +
    `<script type="text/plain" id="events">${part(`events-${number}`)}${end}<script>${part("run-script")}${end}</body></html>`;
}

for (const button of document.querySelectorAll("button.diagram")) {
  button.hidden = false;
  button.onclick = () => {
    const shown = button.parentElement.querySelector("iframe");
    if (shown) {
      shown.remove();
    } else {
      const frame = document.createElement("iframe");
      frame.title = "run diagram";
      frame.srcdoc = runPage(button.dataset.run);
      button.after(frame);
    }
    button.setAttribute("aria-expanded", String(!shown));
  };
}
