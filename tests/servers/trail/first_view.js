/* SPDX-License-Identifier: Apache-2.0 */
/* first_view.sh puts this behind the page of a failure. It leaves what a reader would see in an element of its own. */
setTimeout(() => {
  const seen = [];
  Object.assign(document.body.style, { width: "1440px", height: "800px" });
  draw();

  const drawn = new Set(badges.filter((badge) => badge.y + BADGE <= size.height + 1).map((badge) => badge.row.place));
  seen.push(`hidden numbers: ${timelineRows.length - drawn.size}`);
  seen.push(`hidden list: ${element("list").scrollHeight - element("list").clientHeight > 2}`);
  badges.filter((badge) => badge.row.isWrong).forEach((badge) => seen.push(`wrong: ${badge.caption.text}`));
  for (const slot of messagesInView()) {
    seen.push(`${fate[slot] === FATE.missing ? "cross" : "arrow"}: ${eventText(slot)}`);
  }

  const leavesLane = (slot) => Math.abs(lineOf(slot).y2 - lineOf(slot).y1) > laneOf.get(data.machine[slot]).height / 2;
  seen.push(`undelivered beyond their lane: ${messagesInView().filter((slot) => fate[slot] !== FATE.arrives).filter(leavesLane).length}`);
  const merged = badges.filter((badge) => badge.row.text.startsWith("receive "));
  seen.push(`places of a merged receipt: ${new Set(merged.map((badge) => badge.at)).size}`);

  element("which").textContent = "/a/long/path".repeat(30);
  seen.push(`cut title: ${element("scenario").scrollWidth > element("scenario").clientWidth}`);

  const call = lanes.flatMap((lane) => lane.calls).findLast((one) => one.to === timelineRows.at(-1).time);
  const isWide = () => xOf(call.to) - xOf(call.from) > 30;
  seen.push(`wide by events: ${isWide()}`);
  [...document.querySelectorAll(".chip")].find((chip) => chip.textContent === "linear time").click();
  seen.push(`wide by time: ${isWide()}`);

  element("search").value = "STARTS";
  element("search").dispatchEvent(new Event("input"));
  seen.push(`search: ${element("list").lastChild.textContent}`);
  element("line").click();
  seen.push(`source: ${document.querySelector("#list .failing").textContent}`);

  const output = document.createElement("output");
  output.textContent = `\n${seen.join("\n")}\n`;
  document.body.replaceChildren(output);
}, 100);
