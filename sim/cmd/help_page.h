/* `faultline help PAGE[#SECTION]`: the manual on the console. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_HELP_PAGE_H
#define SIM_CMD_HELP_PAGE_H

/* Takes a page as messages name it, "verdicts#two-runs-differ", or by its path.
 * Returns its file, or NULL. The result is never freed. */
const char *cmd_help_find_page(const char *topic);
/* Prints the section with that anchor, or else the first whose anchor starts so. Returns the exit status. */
int cmd_help_print_section(const char *path, const char *anchor);

#endif
