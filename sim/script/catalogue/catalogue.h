/* A driver's catalogue of known bugs: a Lua file whose entries identify a failure by its cause. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_CATALOGUE_H
#define SIM_SCRIPT_CATALOGUE_CATALOGUE_H

#include "sim/script/catalogue/bugs.h"
#include "sim/script/script.h"
#include "sim/world/programs/log_fields.h"

/* The name of the file, which lies beside the driver. */
#define SCRIPT_CATALOGUE_FILE "known_bugs.lua"

struct script_damages;
struct script_evidence;

/* Reads and validates the file, and applies it to the runs of this target and its copies. A process has one
 * catalogue at a time, and `target` must outlive it. `parse` may be NULL.
 * On failure, writes file, line and cause to `error`. */
bool script_catalogue_open(const struct sim_target *target, const char *path, sim_log_parser parse,
                           char error[SCRIPT_TEXT_MAX]);
/* The open catalogue, if any, also covers this target, which is the same system opened again. */
void script_catalogue_share(const struct sim_target *target);
/* `target` may be NULL. */
bool script_catalogue_covers(const struct sim_target *target);
/* The entries that affect the target's version, or all if that is unknown. NULL without a catalogue. */
const struct script_bugs *script_catalogue_bugs(const struct sim_target *target);
/* Sets the finding's `bug` if it matches or resembles an entry. Adds a note if a condition fails. Adds all that
 * the matching bugs have damaged to `damages`, which may be NULL. */
void script_catalogue_identify(const struct script_evidence *evidence, struct check_finding *finding,
                               struct script_damages *damages);
/* Whether the finding was identified as this bug, alone or among others. */
bool script_catalogue_has_match(const struct check_finding *finding, const char *id);
/* Gives a finding the bugs of the identified one from which it follows. */
void script_catalogue_copy_matches(struct check_finding *finding, const struct check_finding *origin);
/* The entries by whether they affect the target's version, or a Markdown table of all. For free().
 * Returns NULL, with the cause in `error`, on failure. */
char *script_catalogue_list(bool is_table, char error[SCRIPT_TEXT_MAX]);
/* Whether the catalogue says that no bug in a lease, watch or permission can make this expectation fail. */
bool script_catalogue_is_independent(struct check_finding *finding);

#endif
