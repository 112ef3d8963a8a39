/* What the operator's configurations and logs show. The command reads those once, since a log can have gigabytes, and
 * each Lua state of the process then combines the result with the description (combine.lua). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CLUSTER_EVIDENCE_H
#define SIM_SCRIPT_CLUSTER_EVIDENCE_H

/* `json` is a faultline.evidence, or NULL for none. It is borrowed until the next call. */
void script_evidence_set(const char *json);
const char *script_evidence(void);

#endif
