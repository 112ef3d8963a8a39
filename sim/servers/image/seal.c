/* A seal has two hashes of a tree. That of its contents decides. That of its inodes and change times is
 * cheap, and saves reading the files while nothing has touched them. Both are sums over the entries, so the
 * order of a folder does not matter. They detect accidents, not forgery. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/image/inside.h"

#include "core/base/hash.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

struct seal {
    uint64_t contents;
    uint64_t stamps;
};

static uint64_t hash_file(uint64_t hash, const char *path)
{
    uint8_t block[IMAGE_BLOCK_BYTES];
    FILE *file = fopen(path, "rbe");
    while (file && !feof(file) && !ferror(file)) {
        hash = base_hash_bytes(hash, (struct base_bytes){block, fread(block, 1, sizeof block, file)});
    }
    if (file) {
        (void)fclose(file);
    }
    return hash;
}

/* What a machine can see of the entry. */
static uint64_t hash_contents(uint64_t hash, const FTSENT *entry)
{
    char target[IMAGE_PATH_MAX] = "";
    const struct stat *facts = entry->fts_statp;
    hash = base_hash_u64(hash, facts->st_mode & (S_IFMT | S_IXUSR));
    if (S_ISLNK(facts->st_mode)) {
        (void)!readlink(entry->fts_path, target, sizeof target - 1);
    }
    return S_ISREG(facts->st_mode) ? hash_file(hash, entry->fts_path)
                                   : base_hash_bytes(hash, base_bytes_of(target));
}

static uint64_t hash_stamp(uint64_t hash, const FTSENT *entry)
{
    const struct stat *facts = entry->fts_statp;
    const uint64_t fields[] = {facts->st_ino, facts->st_mode, (uint64_t)facts->st_size,
                               (uint64_t)facts->st_ctim.tv_sec, (uint64_t)facts->st_ctim.tv_nsec};
    return base_hash_bytes(hash, (struct base_bytes){(const uint8_t *)fields, sizeof fields});
}

static uint64_t hash_tree(const char *root, uint64_t (*hash_entry)(uint64_t hash, const FTSENT *entry))
{
    char path[IMAGE_PATH_MAX];
    uint64_t sum = 0;
    (void)snprintf(path, sizeof path, "%s", root);
    FTS *walk = fts_open((char *[]){path, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    for (const FTSENT *entry; walk && (entry = fts_read(walk));) {
        if (entry->fts_info != FTS_DP && entry->fts_info != FTS_NS && entry->fts_info != FTS_ERR) {
            sum += hash_entry(base_hash_bytes(0, base_bytes_of(entry->fts_path + strlen(root))), entry);
        }
    }
    if (walk) {
        (void)fts_close(walk);
    }
    return sum;
}

/* In place and in one write, so that a concurrent reader never finds an empty seal. */
static int store(const char *path, const struct seal *seal)
{
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0666);
    if (fd < 0) {
        return errno;
    }
    int code = write(fd, seal, sizeof *seal) == sizeof *seal ? 0 : ENOSPC;
    return close(fd) == 0 || code != 0 ? code : errno;
}

int image_seal_write(const char *seal, const char *root)
{
    uint64_t stamps = hash_tree(root, hash_stamp);
    return store(seal, &(struct seal){.contents = hash_tree(root, hash_contents), .stamps = stamps});
}

bool image_seal_is_intact(const char *seal, const char *root)
{
    struct seal stored = {0};
    FILE *file = fopen(seal, "rbe");
    bool is_read = file && fread(&stored, sizeof stored, 1, file) == 1;
    if (file) {
        (void)fclose(file);
    }
    if (!is_read || access(root, F_OK) != 0) {
        return false;
    }
    uint64_t stamps = hash_tree(root, hash_stamp);
    if (stamps == stored.stamps) {
        return true;
    }
    if (hash_tree(root, hash_contents) != stored.contents) {
        return false;
    }
    stored.stamps = stamps; /* The cache was copied or restored. */
    (void)store(seal, &stored);
    return true;
}
