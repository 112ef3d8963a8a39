/* `faultline help api [NAME]`: the scenario API on the console. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_HELP_API_H
#define SIM_CMD_HELP_API_H

void cmd_help_print_api(void);
/* Prints each function, table or option of that name, as in "isolate" or "c:isolate". Returns the exit status. */
int cmd_help_print_api_entry(const char *name);
/* For a word that also names a page. Prints to standard error, because scripts read the page's path from standard output. */
void cmd_help_name_functions(const char *name);

#endif
