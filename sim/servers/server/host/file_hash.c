/* A cached hash is valid while the file keeps its device, inode, size and both times. No program can set
 * the change time, so a rewrite that restores the size and the modification time is still noticed.
 *
 * Two kinds of files are always read, because their times prove nothing: those that changed moments ago,
 * which could change again within one tick of the clock, and those on a file system with whole seconds,
 * such as squashfs, whose times are often constants.
 *
 * The cache has a fixed number of entries, chosen by the path, so it never needs cleaning. An entry ends
 * with a checksum, so a torn write, a concurrent writer or a full disk costs only a new hash. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/servers/server/host/file_hash.h"

#include "core/base/hash.h"
#include "sim/base/exhaustion.h"
#include "sim/base/file_guard.h"
#include "sim/base/read_file.h"
#include "sim/servers/server/host/cache.h"

#include <errno.h>
#include <fcntl.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { CACHED_BYTES_MIN = 256 << 10, ENTRY_COUNT = 4096, SETTLED_SECONDS = 2, BLOCK_BYTES = 1 << 16 };

enum kind { SHA256, SHORT };

struct entry {
    uint8_t hash[32];
    uint64_t checksum; /* Of the hash, its kind and the file's stamp. */
};

static uint64_t stamp_of(const struct stat *facts)
{
    const uint64_t fields[] = {facts->st_dev,
                               facts->st_ino,
                               (uint64_t)facts->st_size,
                               (uint64_t)facts->st_mtim.tv_sec,
                               (uint64_t)facts->st_mtim.tv_nsec,
                               (uint64_t)facts->st_ctim.tv_sec,
                               (uint64_t)facts->st_ctim.tv_nsec};
    return base_hash_bytes(0, (struct base_bytes){(const uint8_t *)fields, sizeof fields}) | 1;
}

uint64_t server_file_stamp(const char *path)
{
    struct stat facts = {0};
    (void)stat(path, &facts);
    return stamp_of(&facts);
}

/* --- reading the file --- */

static bool read_sha256(FILE *file, struct entry *entry)
{
    uint8_t bytes[BLOCK_BYTES];
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    bool is_good = context && EVP_DigestInit_ex(context, EVP_sha256(), NULL);
    while (is_good && !feof(file) && !ferror(file)) {
        is_good = EVP_DigestUpdate(context, bytes, fread(bytes, 1, sizeof bytes, file));
    }
    if (!is_good || !EVP_DigestFinal_ex(context, entry->hash, NULL)) {
        sim_out_of_memory();
    }
    EVP_MD_CTX_free(context);
    return !ferror(file);
}

/* The block size is part of this hash, and so of stored replay lines. */
static bool read_short(FILE *file, struct entry *entry)
{
    base_store_u64(entry->hash, sim_read_file_hash(file));
    return !ferror(file);
}

/* --- the cache --- */

static bool is_cacheable(const struct stat *facts)
{
    return S_ISREG(facts->st_mode) && facts->st_size >= CACHED_BYTES_MIN && facts->st_ctim.tv_nsec != 0 &&
           facts->st_ctim.tv_sec + SETTLED_SECONDS <= time(NULL);
}

/* Returns a descriptor, or -1. */
static int open_entry(const char *path, enum kind kind)
{
    char name[SERVER_PATH_MAX];
    if (!server_cache_hashes((unsigned)(base_hash_bytes(kind, base_bytes_of(path)) % ENTRY_COUNT), name)) {
        return -1;
    }
    int fd = open(name, O_RDWR | O_CLOEXEC | O_NOFOLLOW);
    if (fd >= 0 || errno != ENOENT) {
        return fd;
    }
    for (char *slash = strchr(name + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(name, 0777);
        *slash = '/';
    }
    return open(name, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644);
}

static uint64_t checksum_of(const struct entry *entry, enum kind kind, const struct stat *facts)
{
    return base_hash_bytes(base_hash_u64(stamp_of(facts), kind),
                           (struct base_bytes){entry->hash, sizeof entry->hash});
}

static bool hash_file(const char *path, enum kind kind, struct entry *entry)
{
    struct stat facts = {0};
    FILE *file = fopen(path, "rb");
    if (!file) {
        return false;
    }
    int cached = fstat(fileno(file), &facts) == 0 && is_cacheable(&facts) ? open_entry(path, kind) : -1;
    bool is_read = cached >= 0 && pread(cached, entry, sizeof *entry, 0) == sizeof *entry &&
                   entry->checksum == checksum_of(entry, kind, &facts);
    if (!is_read) {
        *entry = (struct entry){0};
        is_read = kind == SHA256 ? read_sha256(file, entry) : read_short(file, entry);
        /* With the stamp from before the reading, an entry never matches a file that changed meanwhile. */
        entry->checksum = checksum_of(entry, kind, &facts);
        if (is_read && cached >= 0) {
            (void)!pwrite(cached, entry, sizeof *entry, 0);
        }
    }
    int cause = errno;
    if (cached >= 0) {
        (void)close(cached);
    }
    (void)fclose(file);
    errno = cause;
    return is_read;
}

bool server_hash_file(const char *path, char out[SERVER_SHA256_TEXT])
{
    struct entry entry;
    sim_guard_folder_entry(path);
    if (!hash_file(path, SHA256, &entry)) {
        return false;
    }
    for (size_t i = 0; i < sizeof entry.hash; i++) {
        (void)snprintf(out + 2 * i, 3, "%02x", entry.hash[i]);
    }
    return true;
}

uint64_t server_short_hash_file(const char *path)
{
    struct entry entry;
    return hash_file(path, SHORT, &entry) ? base_load_u64(entry.hash) : 0;
}
