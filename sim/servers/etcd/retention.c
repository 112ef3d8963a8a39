/* Follows parseCompactionRetention in etcd's embed/etcd.go: a plain number counts hours or revisions. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/retention.h"

#include "sim/check/client/other_clients.h"
#include "sim/servers/etcd/etcd.h"

#include <stdlib.h>

#define HOUR_NS 3600e9
#define RETENTION_MAX 1e18 /* Beyond any run, in either unit. */

void etcd_declare_retention(const struct server_node *node, const struct server_command *command)
{
    struct check *check = node->world->check;
    const char *text = etcd_flag_value(command, "auto-compaction-retention", "0");
    bool counts_revisions = strcmp(etcd_flag_value(command, "auto-compaction-mode", ""), "revision") == 0;
    bool is_number = text[strspn(text, "0123456789")] == '\0';
    double amount = etcd_read_duration_ns(text);
    if (is_number) {
        amount = strtod(text, NULL) * (counts_revisions ? 1 : HOUR_NS);
    }
    bool is_understood = (is_number || amount >= 1) && amount <= RETENTION_MAX;
    /* An image can configure it through the environment. */
    if (!is_understood || node->server->binaries.image || etcd_flag_value(command, "config-file", NULL)) {
        check_unobserved_compactions(check, node->world->now_ns);
    } else if (counts_revisions) {
        check_retention(check, 0, (uint64_t)amount);
    } else {
        check_retention(check, (uint64_t)amount, 0);
    }
}
