/* SPDX-License-Identifier: Apache-2.0 */
/* The activity plot above the lanes, on their time axis. reports/activity lays it out; its svg.c has the same rules. */

const FORM = { box: 0, mark: 1, label: 2, name: 3, rule: 4 };
const PLOT_LEGEND = 18;
const plot = document.getElementById("activity");
const plotShapes = (about.activity?.shapes ?? []).map(([form, style, from, to, y, height, text]) =>
  ({ form, style, from, to, y: y / 10 + PLOT_LEGEND, height: height / 10, text }));
let plottedView = "";

function addToPlot(parent, tag, attributes, text) {
  const node = document.createElementNS(plot.namespaceURI, tag);
  Object.entries(attributes).forEach(([name, value]) => node.setAttribute(name, value));
  node.textContent = text ?? "";
  return parent.appendChild(node);
}

function plotX(time) {
  return Math.max(GUTTER, Math.min(size.width, xOf(time)));
}

function plotLabel(shape) {
  const x = plotX(shape.from) + 4;
  const room = Math.floor((plotX(shape.to) - x) / 6);
  if (shape.text.length <= room || room >= 12) {
    const text = shape.text.length <= room ? shape.text : `${shape.text.slice(0, room - 1)}…`;
    addToPlot(plot, "text", { class: shape.style, x, y: shape.y }, text);
  }
}

function plotShape(shape) {
  if (shape.form === FORM.box) {
    const x = plotX(shape.from);
    const box = addToPlot(plot, "rect",
      { class: shape.style, x, y: shape.y, width: Math.max(1.5, plotX(shape.to) - x), height: shape.height });
    if (shape.text) {
      addToPlot(box, "title", {}, shape.text);
    }
  } else if (shape.form === FORM.rule) {
    addToPlot(plot, "path", { class: shape.style, d: `M${GUTTER} ${shape.y}H${size.width}` });
  } else if (shape.form === FORM.name) {
    addToPlot(plot, "text", { class: shape.style, x: GUTTER - 6, y: shape.y, "text-anchor": "end" }, shape.text);
  }
}

function plotLegend() {
  let x = GUTTER;
  for (const [style, text, path] of about.activity.legend) {
    const key = addToPlot(plot, "g", { class: "a-key" });
    addToPlot(key, "path", { class: style, d: `M${x + 5} ${style === "a-due" ? 15 : 9}${path ?? "m-5-3h10v6h-10z"}` });
    x += 26 + addToPlot(key, "text", { class: "a-soft", x: x + 14, y: 13 }, text).getComputedTextLength();
  }
}

/* Hovering redraws the lanes without changing the view, which must not cost a new plot. */
function drawActivity() {
  const wanted = `${view.from} ${view.to} ${size.width} ${axis.isByEvents}`;
  if (plot.style.display === "none" || wanted === plottedView) {
    return;
  }
  plottedView = wanted;
  plot.replaceChildren();
  const visible = plotShapes.filter((shape) => shape.form >= FORM.name || (shape.to >= view.from && shape.from <= view.to));
  visible.forEach(plotShape);
  for (const [style, , path] of about.activity.legend.filter((entry) => entry[2])) {
    const marks = visible.filter((shape) => shape.form === FORM.mark && shape.style === style);
    addToPlot(plot, "path", { class: style, d: marks.map((mark) => `M${xOf(mark.from).toFixed(1)} ${mark.y}${path}`).join("") });
  }
  visible.filter((shape) => shape.form === FORM.label).forEach(plotLabel);
  plotLegend();
}

function showActivity(isShown) {
  plot.style.display = isShown ? "" : "none";
  plot.parentElement.style.setProperty("--plot", `${isShown ? about.activity.height + PLOT_LEGEND : 0}px`);
}

/* Diagrams that an earlier release stored have no activity. */
showActivity(Boolean(about.activity));
