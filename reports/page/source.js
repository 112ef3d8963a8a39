/* The scenario's source, with its failing line. */
/* SPDX-License-Identifier: Apache-2.0 */

function fillSource(list) {
  const source = about.source;
  list.replaceChildren();
  child(list, "li", source.file, "rest");

  const rows = source.lines.map((text, place) => {
    const number = source.first + place;
    const row = child(list, "li", "", number === source.failing ? "code failing" : "code");
    child(row, "span", number, "when");
    child(row, "span", text);
    return row;
  });

  const middle = rows[(source.failing || about.line) - source.first];
  list.scrollTop = middle ? middle.offsetTop - list.offsetTop - list.clientHeight / 2 : 0;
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
