/* Turns what a driver's boots have learned into bytes and back.
 *
 * Only the build that wrote the bytes reads them, after boot_cache.c has verified them. So plain structures are copied
 * whole, and a new field cannot be forgotten. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/memory.h"
#include "sim/servers/drivers/raft/learn.h"
#include "sim/servers/server/trail/baseline.h"

#include <assert.h>
#include <stdlib.h>

enum refusal_place { REFUSAL_NONE, REFUSAL_STATIC, REFUSAL_OBSERVED };

static void put_plain(struct base_buffer *out, const void *data, size_t size)
{
    base_put_bytes(out, (struct base_bytes){data, size});
}

static void get_plain(struct base_reader *reader, void *data, size_t size)
{
    struct base_bytes bytes = base_get_bytes(reader);
    assert(bytes.size == size);
    memcpy(data, bytes.data, size);
}

static void put_string(struct base_buffer *out, const char *text)
{
    put_plain(out, text, strlen(text) + 1);
}

/* The text is borrowed from the reader's bytes. */
static const char *get_string(struct base_reader *reader)
{
    struct base_bytes bytes = base_get_bytes(reader);
    assert(bytes.size > 0 && bytes.data[bytes.size - 1] == '\0');
    return (const char *)bytes.data;
}

static void put_strings(struct base_buffer *out, const struct server_arguments *list)
{
    base_put_u32(out, list->count);
    for (uint32_t slot = 0; slot < list->count; slot++) {
        put_string(out, list->items[slot]);
    }
}

static void get_strings(struct base_reader *reader, struct server_arguments *list)
{
    server_arguments_release(list);
    *list = (struct server_arguments){0};
    for (uint32_t left = base_get_u32(reader); left > 0; left--) {
        server_arguments_add(list, "%s", get_string(reader));
    }
}

static void put_first_boot(struct base_buffer *out, const struct driver_first_boot *first_boot)
{
    struct driver_first_boot plain = *first_boot;
    plain.learned = plain.result = plain.report = (struct server_arguments){0};
    memset(plain.logs, 0, sizeof plain.logs);
    put_plain(out, &plain, sizeof plain);
    put_strings(out, &first_boot->result);
    put_strings(out, &first_boot->report);
}

/* No boot changes `learned`, and `logs` is empty between boots. */
static void get_first_boot(struct base_reader *reader, struct driver_first_boot *first_boot)
{
    const struct driver_first_boot before = *first_boot;
    get_plain(reader, first_boot, sizeof *first_boot);
    first_boot->learned = before.learned;
    first_boot->result = before.result;
    first_boot->report = before.report;
    get_strings(reader, &first_boot->result);
    get_strings(reader, &first_boot->report);
}

static void put_raft(struct base_buffer *out, const struct driver_raft *raft)
{
    base_put_u8(out, raft->needs_evidence);
    if (!raft->refusal) {
        base_put_u8(out, REFUSAL_NONE);
    } else {
        base_put_u8(out, raft->refusal == raft->observed_refusal ? REFUSAL_OBSERVED : REFUSAL_STATIC);
        put_string(out, raft->refusal);
    }

    base_put_u8(out, raft->dialect != NULL);
    if (raft->dialect) {
        put_plain(out, raft->dialect, sizeof *raft->dialect);
        put_string(out, raft->dialect->style.separators);
    }
}

static void get_raft(struct base_reader *reader, struct driver_raft *raft)
{
    raft->needs_evidence = base_get_u8(reader) != 0;
    raft->refusal = NULL;
    uint8_t place = base_get_u8(reader);
    if (place != REFUSAL_NONE) {
        static_assert(sizeof raft->observed_refusal == sizeof raft->cached_refusal, "one size serves both");
        char *text = place == REFUSAL_OBSERVED ? raft->observed_refusal : raft->cached_refusal;
        (void)snprintf(text, sizeof raft->cached_refusal, "%s", get_string(reader));
        raft->refusal = text;
    }

    free(raft->dialect);
    raft->dialect = NULL;
    if (base_get_u8(reader) != 0) {
        raft->dialect = sim_allocate(sizeof *raft->dialect);
        get_plain(reader, raft->dialect, sizeof *raft->dialect);
        raft->dialect->style.separators = driver_dialect_separators(get_string(reader));
        assert(raft->dialect->style.separators);
    }
}

void driver_put_learned(const struct server *server, struct base_buffer *out)
{
    const struct driver_file *file = server->driver_state;
    put_first_boot(out, &file->first_boot);
    put_plain(out, file->table.exits.is_stop_status, sizeof file->table.exits.is_stop_status);
    put_strings(out, &server->learned_calls);
    put_raft(out, &file->raft);
    server_baseline_put(server, out);
}

void driver_get_learned(struct server *server, struct base_reader *reader)
{
    struct driver_file *file = server->driver_state;
    get_first_boot(reader, &file->first_boot);
    get_plain(reader, file->table.exits.is_stop_status, sizeof file->table.exits.is_stop_status);
    get_strings(reader, &server->learned_calls);
    get_raft(reader, &file->raft);
    server_baseline_get(server, reader);
}
