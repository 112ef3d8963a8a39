/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "core/base/crc32c.h"
#include "sim/base/random.h"
#include "sim/servers/etcd/wal_file.h"
#include "sim/servers/server/protocols/buffer.h"

#include <criterion/criterion.h>
#include <stdlib.h>

enum { ENTRY_COUNT = 20, PAYLOAD_BYTES = 100 };

/* Returns the offset of its data. */
static size_t add_record(struct base_buffer *file, uint8_t type, uint32_t checksum, struct base_bytes data)
{
    uint8_t head[16] = {0x08, type, 0x10};
    size_t size = 3;
    for (; checksum >= 128; checksum >>= 7) {
        head[size++] = (uint8_t)(checksum | 128);
    }
    head[size++] = (uint8_t)checksum;
    head[size] = 0x1a;
    head[size + 1] = (uint8_t)data.size;
    size += data.size > 0 ? 2 : 0;
    uint64_t padding = -(size + data.size) % 8;
    base_put_u64(file, (size + data.size) | (padding > 0 ? (0x80 | padding) << 56 : 0));
    server_buffer_add(file, (struct base_bytes){head, size});
    size_t offset = file->size;
    server_buffer_add(file, data);
    server_buffer_add(file, (struct base_bytes){(uint8_t[8]){0}, padding});
    return offset;
}

/* The copy has its exact size, so that a sanitizer sees a read past its end. */
static bool says(struct base_bytes file, const char *verdict)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    uint8_t *copy = memcpy(malloc(file.size + !file.size), file.data, file.size);
    bool is_sound = etcd_wal_print(out, "x", (struct base_bytes){copy, file.size});
    (void)fclose(out);
    bool is_said = strstr(text, verdict) && is_sound == !strstr(text, "then corruption");
    free(text);
    free(copy);
    return is_said;
}

Test(etcd_wal_file, cuts_are_torn_tails_and_changed_data_is_found)
{
    struct base_buffer file = {.allocator = &sim_memory};
    struct sim_random random;
    size_t offsets[ENTRY_COUNT];
    uint32_t checksum = 0x12345678;
    (void)add_record(&file, 4, checksum, (struct base_bytes){0});
    for (int i = 0; i < ENTRY_COUNT; i++) {
        uint8_t entry[PAYLOAD_BYTES] = {0x10, 2, 0x18, (uint8_t)(i + 1), 0x22, PAYLOAD_BYTES - 6};
        memset(entry + 6, 'a', sizeof entry - 6);
        checksum = base_crc32c(checksum, entry, sizeof entry);
        offsets[i] = add_record(&file, 2, checksum, (struct base_bytes){entry, sizeof entry});
    }
    cr_assert(etcd_wal_is_segment(base_buffer_view(&file)));
    cr_assert(says(base_buffer_view(&file), "21 records of etcd, all intact"));
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (int round = 0; round < (getenv("FAULTLINE_DEEP") ? 300000 : 3000); round++) {
        size_t record = offsets[sim_random_below(&random, ENTRY_COUNT)];
        size_t inside = record + sim_random_below(&random, PAYLOAD_BYTES);
        size_t anywhere = sim_random_below(&random, file.size);
        uint8_t change = (uint8_t)sim_random_between(&random, 1, 255);
        bool is_right = says((struct base_bytes){file.data, inside}, "torn tail");
        file.data[inside] ^= change;
        /* Like etcd, it takes a record whose part of a sector is zeros for torn. That part may be one byte. */
        is_right = is_right && says(base_buffer_view(&file), "found a wrong checksum");
        file.data[inside] ^= change;
        file.data[anywhere] ^= change;
        is_right = is_right && says(base_buffer_view(&file), "records of etcd");
        file.data[anywhere] ^= change;
        if (!is_right) {
            cr_assert_fail("round %d", round);
        }
    }
    base_buffer_release(&file);
}
