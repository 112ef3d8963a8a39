/* broken_client FLAW FILE: runs a scenario with a client library that has a flaw, in a function that the linker wraps.
 *
 *     keeps-watch      it does not cancel a watch
 *     forgets-watch    it does not notice that a watch has lost its connection
 *     spins            it answers each timer with one that is due at once */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/client/state.h"
#include "sim/script/script.h"
#include "sim/world/target/target.h"

#include <stdio.h>
#include <string.h>

static const char *flaw;

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
void __real_client_watch_cancel(struct client *client, uint64_t now_ns, uint64_t watch);
void __wrap_client_watch_cancel(struct client *client, uint64_t now_ns, uint64_t watch);
void __real_client_watchers_reset(struct client *client, uint64_t connection);
void __wrap_client_watchers_reset(struct client *client, uint64_t connection);
void __real_client_due(struct client *client, uint64_t now_ns);
void __wrap_client_due(struct client *client, uint64_t now_ns);

void __wrap_client_due(struct client *client, uint64_t now_ns)
{
    if (strcmp(flaw, "spins") == 0) {
        client->host.set_due(client->host.context, now_ns);
    } else {
        __real_client_due(client, now_ns);
    }
}

void __wrap_client_watch_cancel(struct client *client, uint64_t now_ns, uint64_t watch)
{
    if (strcmp(flaw, "keeps-watch") != 0) {
        __real_client_watch_cancel(client, now_ns, watch);
    }
}

void __wrap_client_watchers_reset(struct client *client, uint64_t connection)
{
    if (strcmp(flaw, "forgets-watch") != 0) {
        __real_client_watchers_reset(client, connection);
    }
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

int main(int argc, char **argv)
{
    char error[SCRIPT_TEXT_MAX] = "usage: broken_client FLAW FILE";
    struct script_file *file =
        argc == 3 ? script_open_for(&sim_target_builtin, argv[2], NULL, 0, error) : NULL;
    if (!file) {
        (void)puts(error);
        return 2;
    }

    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    flaw = argv[1];
    script_run(file, 0, &(struct script_run_options){.seed = 1}, &worlds, &outcome);

    bool is_violated = outcome.verdict == SCRIPT_VIOLATED;
    if (is_violated) {
        (void)printf("%s: %s\n", check_info(outcome.violation.judge)->name, outcome.violation.sentence);
    } else {
        (void)puts(outcome.verdict == SCRIPT_HELD ? "held" : outcome.error);
    }

    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    script_close(file);
    return is_violated;
}
