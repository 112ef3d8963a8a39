/* A boot is deterministic, so its result is a function of two things:
 *
 *     what is known before it   Faultline's build, the processor, the driver, its mounts and options, the boot's own
 *                               parameters, and the earlier boots. Their digest is the entry's key, and its file's name.
 *     what it finds on the host Each file, folder and failed lookup. The entry lists them, and counts only if all of
 *                               them are unchanged.
 *
 *     entry = checksum, key, dependencies, result
 *
 * An entry is renamed into place, so parallel commands see all of it or nothing. Any problem with the cache only costs
 * a boot. A result has the server's raw bytes, so nothing is kept if those may hold a secret. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/drivers/boot_cache.h"

#include "core/base/hash.h"
#include "sim/base/environment.h"
#include "sim/base/private_values.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/host/dependencies.h"
#include "sim/servers/server/host/identity.h"
#include "sim/servers/server/host/images.h"

#include <assert.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define BOOTS_PART "boots/"

enum { BOOT_ENTRIES_MAX = 128, BOOT_ENTRY_BYTES_MAX = 64 << 20, CHECKSUM_BYTES = 8 };

/* --- the key --- */

static void key_text(struct base_buffer *key, const char *text)
{
    base_put_u8(key, text != NULL);
    base_put_bytes(key, base_bytes_of(text ? text : ""));
}

static void key_texts(struct base_buffer *key, const char *const *texts, uint32_t count)
{
    base_put_u32(key, count);
    for (uint32_t slot = 0; slot < count; slot++) {
        key_text(key, texts[slot]);
    }
}

static void key_sources(struct base_buffer *key, const struct script_source *sources, uint32_t count)
{
    base_put_u32(key, count);
    for (uint32_t slot = 0; slot < count; slot++) {
        key_text(key, sources[slot].path);
        base_put_bytes(key, base_buffer_view(&sources[slot].text));
    }
}

static void key_machines(struct base_buffer *key, const struct server_binaries *binaries)
{
    key_text(key, binaries->identity);
    key_texts(key, (const char *const *)binaries->mounts.items, binaries->mounts.count);
    base_put_u32(key, binaries->first_executable_mount);
    base_put_u32(key, binaries->count);
    for (const struct server_binary *item = binaries->items; item < binaries->items + binaries->count;
         item++) {
        key_texts(key, (const char *const[]){item->name, item->path, item->host_path}, 3);
    }

    const struct image *image = binaries->image;
    if (image) {
        key_texts(key, (const char *const[]){image->root, image->digest, image->directory}, 3);
        for (char **variable = image->environment; variable && *variable; variable++) {
            key_text(key, *variable);
        }
    }
}

static bool may_use_cache(const struct server *server)
{
    const struct driver_file *file = server->driver_state;
    const char *setting = getenv("FAULTLINE_BOOT_CACHE");
    bool has_secrets = file->table.has_secrets || sim_environment_is_used() || sim_private_values_in_use();
    return !(setting && strcmp(setting, "0") == 0) && !has_secrets && !server->project &&
           !file->has_uncached_boot && server_host_fingerprint() != 0;
}

static void make_key(struct driver_cached_boot *boot)
{
    const struct server *server = boot->server;
    const struct server_options *options = &server->options;
    const struct driver_file *file = server->driver_state;
    struct base_buffer key = {.allocator = &sim_memory};

    base_put_u64(&key, server_host_fingerprint());
    key_text(&key, getenv("FAULTLINE_COMPUTE_MS"));
    key_sources(&key, file->sources.items, file->sources.count);
    key_sources(&key, file->sources.tables, file->sources.table_count);
    key_machines(&key, &server->binaries);

    key_texts(&key, (const char *const[]){options->arguments, options->config, file->quorums}, 3);
    key_texts(&key, options->programs, options->program_count);
    key_texts(&key, options->mounts, options->mount_count);
    key_texts(&key, options->workspaces, options->workspace_count);

    key_texts(&key, (const char *const[]){boot->question, file->first_boot.learned.items[0]}, 2);
    base_put_u32(&key, boot->member_count);
    base_put_u64(&key, file->first_boot.seed);
    base_put_u32(&key, file->first_boot.first_victim);
    base_put_u64(&key, server->target.default_election_ns);
    base_put_u64(&key, file->boot_lineage);

    struct base_sha256 sha;
    base_sha256_init(&sha);
    base_sha256_put(&sha, base_buffer_view(&key));
    server_hash_end(&sha, boot->key);
    base_buffer_release(&key);
}

/* A later boot starts from what this one has learned. */
static void extend_lineage(const struct driver_cached_boot *boot, struct base_bytes dependencies)
{
    struct driver_file *file = boot->server->driver_state;
    if (boot->is_learning) {
        file->boot_lineage = base_hash_bytes(base_hash_bytes(0, base_bytes_of(boot->key)), dependencies);
    }
}

/* --- the entry --- */

static uint64_t entry_checksum(const struct base_buffer *entry)
{
    assert(entry->size >= CHECKSUM_BYTES);
    return base_hash_bytes(0,
                           (struct base_bytes){entry->data + CHECKSUM_BYTES, entry->size - CHECKSUM_BYTES});
}

/* Another user's entry could make a server pass, so only our own count. */
static bool read_entry(const char *path, struct base_buffer *entry)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return false;
    }

    struct stat facts;
    bool is_read = fstat(fd, &facts) == 0 && S_ISREG(facts.st_mode) && facts.st_uid == geteuid() &&
                   facts.st_size >= CHECKSUM_BYTES && facts.st_size <= BOOT_ENTRY_BYTES_MAX;
    if (is_read) {
        size_t size = (size_t)facts.st_size;
        is_read = read(fd, base_buffer_extend(entry, size), size) == facts.st_size;
    }
    (void)close(fd);
    return is_read && base_load_u64(entry->data) == entry_checksum(entry);
}

static bool apply_entry(const struct driver_cached_boot *boot, struct base_bytes entry)
{
    struct base_reader reader;
    base_reader_init(&reader, entry);
    (void)base_get_u64(&reader);
    bool has_key = base_bytes_equal(base_get_bytes(&reader), base_bytes_of(boot->key));
    struct base_bytes dependencies = base_get_bytes(&reader);
    if (!has_key || reader.failed || !server_dependencies_hold(dependencies)) {
        return false;
    }

    if (boot->is_learning) {
        driver_get_learned(boot->server, &reader);
    } else {
        ((struct driver_file *)boot->server->driver_state)->first_boot.answer = base_get_u32(&reader);
    }
    assert(!reader.failed && base_reader_left(&reader) == 0);
    extend_lineage(boot, dependencies);
    return true;
}

static void write_entry(const struct driver_cached_boot *boot, struct base_bytes dependencies)
{
    struct base_buffer entry = {.allocator = &sim_memory};
    base_put_u64(&entry, 0);
    base_put_bytes(&entry, base_bytes_of(boot->key));
    base_put_bytes(&entry, dependencies);
    if (boot->is_learning) {
        driver_put_learned(boot->server, &entry);
    } else {
        base_put_u32(&entry, ((const struct driver_file *)boot->server->driver_state)->first_boot.answer);
    }
    base_store_u64(entry.data, entry_checksum(&entry));

    char path[SERVER_PATH_MAX];
    if (server_cache_path(BOOTS_PART, boot->key, path) &&
        server_cache_write(path, base_buffer_view(&entry), 0600)) {
        server_cache_prune(BOOTS_PART, BOOT_ENTRIES_MAX);
    }
    base_buffer_release(&entry);
}

static uint32_t count_sources(const struct driver_file *file)
{
    return file->sources.count + file->sources.table_count;
}

bool driver_cache_restore_boot(struct driver_cached_boot *boot)
{
    if (!may_use_cache(boot->server)) {
        return false;
    }

    make_key(boot);
    char path[SERVER_PATH_MAX];
    struct base_buffer entry = {.allocator = &sim_memory};
    bool is_restored = server_cache_path(BOOTS_PART, boot->key, path) && read_entry(path, &entry) &&
                       apply_entry(boot, base_buffer_view(&entry));
    base_buffer_release(&entry);

    if (is_restored) {
        (void)utimensat(AT_FDCWD, path, NULL, 0); /* Pruning spares the entries in use. */
    } else {
        boot->source_count = count_sources(boot->server->driver_state);
        boot->dependencies = server_dependencies_begin();
    }
    return is_restored;
}

void driver_cache_finish_boot(struct driver_cached_boot *boot, bool is_complete)
{
    struct driver_file *file = boot->server->driver_state;
    struct base_buffer dependencies = {.allocator = &sim_memory};
    bool is_kept = false;
    if (boot->dependencies) {
        server_dependencies_end(boot->dependencies, &dependencies);
        boot->dependencies = NULL;

        /* The key lacks a module that the driver has loaded meanwhile, and a file may have changed during the boot. */
        is_kept = is_complete && boot->source_count == count_sources(file) &&
                  server_dependencies_hold(base_buffer_view(&dependencies));
    }

    if (is_kept) {
        write_entry(boot, base_buffer_view(&dependencies));
        extend_lineage(boot, base_buffer_view(&dependencies));
    } else if (boot->is_learning) {
        file->has_uncached_boot = true;
    }
    base_buffer_release(&dependencies);
}
