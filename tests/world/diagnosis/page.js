/* SPDX-License-Identifier: Apache-2.0 */
/* page.sh puts this behind a run page. It leaves what a reader would see in an element of its own. */
setTimeout(() => {
  const seen = [`heading: ${element("which").textContent}`];
  for (const item of element("why").children) seen.push(`why: ${item.textContent.trim()}`);
  for (const row of timelineRows.filter((one) => one.isWrong)) seen.push(`red: ${row.text}`);
  for (const row of document.querySelectorAll(".step.wrong")) seen.push(`row of ${row.children[2].textContent}`);
  const plot = element("activity");
  if (plot.getBoundingClientRect().height > 0) seen.push(`plot: ${plot.textContent.replaceAll("\n", " ")}`);

  const output = document.createElement("output");
  output.textContent = `\n${seen.join("\n")}\n`;
  document.body.replaceChildren(output);
}, 100);
