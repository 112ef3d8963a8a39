/* SPDX-License-Identifier: Apache-2.0 */
/* page.sh puts this behind a run page. It leaves what a reader would see in an element of its own. */
setTimeout(() => {
  const seen = [];
  const rowOf = (line) => document.querySelector(`#list li[data-line="${line}"]`);
  seen.push(`statements: ${document.querySelectorAll("#list li.statement").length}`);

  element("tab-source").click();
  seen.push(`selectable: ${[...document.querySelectorAll("#list li[data-line]")].map((row) => row.dataset.line).join(" ")}`);
  rowOf(6).click();
  seen.push(`selected: ${machineName(data.machine[focus.selected])} ${eventText(focus.selected)}`);
  seen.push(`below the line: ${[...document.querySelectorAll("#list li[data-slot]")].map((row) => row.lastChild.textContent).join("; ")}`);

  select(data.kind.indexOf(KIND["lease expired"]), true);
  seen.push(`current: ${document.querySelector("#list li.current").textContent}`);
  seen.push(`detail: ${element("detail").querySelector(".statement").textContent}`);

  const output = document.createElement("output");
  output.textContent = `\n${seen.join("\n")}\n`;
  document.body.replaceChildren(output);
}, 100);
