/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the texts on the lanes apart. The first to claim a place gets it, so a picture begins with the most important. */

let claimedBoxes = [];

function claimBox(left, top, width, height) {
  const isTaken = claimedBoxes.some((box) => left < box.left + box.width && box.left < left + width &&
    top < box.top + box.height && box.top < top + height);
  if (!isTaken) {
    claimedBoxes.push({ left, top, width, height });
  }
  return !isTaken;
}

/* Returns whether the place was free. `y` is the baseline, and `ground` an optional colour behind the text. */
function writeLabel(text, x, y, colour, font = "11px system-ui, sans-serif", ground = null) {
  context.font = font;
  const width = context.measureText(text).width;
  if (x + width > size.width || !claimBox(x - 2, y - 9, width + 4, 11)) {
    return false;
  }
  if (ground) {
    context.fillStyle = ground;
    context.fillRect(x - 3, y - 10, width + 6, 13);
  }
  write(text, x, y, colour, font);
  return true;
}
