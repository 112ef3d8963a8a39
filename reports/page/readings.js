/* SPDX-License-Identifier: Apache-2.0 */
/* Says the value of a sweep's figure that is nearest to the pointer. The arrow keys step through the values. */

function addReadings(figure) {
  const readings = [...figure.querySelectorAll(".readings li")].map((item) => {
    const [left, top] = item.dataset.at.split(" ").map(Number);
    return { left, top, text: item.textContent };
  });
  if (readings.length === 0) {
    return;
  }

  const picture = figure.firstElementChild;
  const spot = Object.assign(document.createElement("i"), { className: "spot", hidden: true });
  const output = document.createElement("output");
  output.textContent = "Point at a curve to read its value.";
  picture.append(spot);
  picture.after(output);
  picture.tabIndex = 0;

  let shown = -1;
  function show(slot) {
    shown = Math.max(0, Math.min(readings.length - 1, slot));
    spot.hidden = false;
    spot.style.left = `${100 * readings[shown].left}%`;
    spot.style.top = `${100 * readings[shown].top}%`;
    output.textContent = readings[shown].text;
  }

  picture.onpointermove = picture.onpointerdown = (event) => {
    const box = picture.getBoundingClientRect();
    const distances = readings.map(({ left, top }) =>
      Math.hypot(box.left + left * box.width - event.clientX, box.top + top * box.height - event.clientY));
    show(distances.indexOf(distances.reduce((a, b) => Math.min(a, b))));
  };
  picture.onkeydown = (event) => {
    const way = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (way) {
      event.preventDefault();
      show(shown + way);
    }
  };
}

document.querySelectorAll("figure.drawn").forEach(addReadings);
