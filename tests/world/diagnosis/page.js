/* SPDX-License-Identifier: Apache-2.0 */
/* page.sh puts this behind a run page. It leaves what a reader would see in an element of its own. */
setTimeout(() => {
  const seen = [`heading: ${element("which").textContent}`];
  for (const item of element("why").children) seen.push(`why: ${item.textContent.trim()}`);
  for (const row of timelineRows.filter((one) => one.isWrong)) seen.push(`red: ${row.text}`);
  for (const row of document.querySelectorAll(".step.marked")) seen.push(`row of ${row.children[2].textContent}`);
  const steps = [...document.querySelectorAll(".step")];
  const watch = steps.find((row) => row.lastChild.textContent.startsWith("watch "));
  for (const [name, row] of [["the red row", document.querySelector(".step.wrong")], ["the watch", watch]]) {
    row.click();
    seen.push(`a click on ${name}: ${element("detail").firstChild.textContent}`);
  }
  seen.push(`numbers of clients in statements: ${steps.filter((row) => /-- c\d/.test(row.textContent)).length}`);
  const plot = element("activity");
  if (plot.getBoundingClientRect().height > 0) seen.push(`plot: ${plot.textContent.replaceAll("\n", " ")}`);

  const output = document.createElement("output");
  output.textContent = `\n${seen.join("\n")}\n`;
  document.body.replaceChildren(output);
}, 100);
