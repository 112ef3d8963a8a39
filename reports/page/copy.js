/* SPDX-License-Identifier: Apache-2.0 */
/* Copies a replay command, on both kinds of page. */

/* A browser may refuse the clipboard, so the text is also selected. */
async function copyText(source, button) {
  window.getSelection().selectAllChildren(source);
  try {
    await navigator.clipboard.writeText(source.textContent);
    button.textContent = "copied";
  } catch {
    button.textContent = document.execCommand("copy") ? "copied" : "press Ctrl+C";
  }
}
