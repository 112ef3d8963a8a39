/* A machine as a container: an image that programs may change, volumes, users, and a process 1. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_CONTAINER_H
#define SIM_SERVERS_LINUX_CONTAINER_H

#include "sim/servers/linux/linux.h"

enum { LINUX_GROUP_COUNT_MAX = 32, LINUX_SHARE_COUNT_MAX = 250, LINUX_PATH_BYTES = 4096 };

/* A volume that several machines mount. */
struct linux_share;

struct linux_user {
    uint32_t id;
    uint32_t group;
    uint32_t groups[LINUX_GROUP_COUNT_MAX]; /* Supplementary. */
    uint32_t group_count;
};

enum { LINUX_LIMIT_COUNT = 16 };

/* UINT64_MAX is unlimited. */
struct linux_limit {
    bool is_set;
    uint64_t soft;
    uint64_t hard;
};

enum { LINUX_ADDRESS_COUNT_MAX = 16, LINUX_USUAL_PREFIX = 8 };

struct linux_own_address {
    uint32_t address;
    uint8_t prefix; /* The bits of its subnet, from 8 to 32. */
};

/* Of eth0. The first, if any, is that of linux_options. */
struct linux_addresses {
    struct linux_own_address items[LINUX_ADDRESS_COUNT_MAX];
    uint32_t count;
};

enum linux_mount_kind {
    LINUX_MOUNT_DISK,   /* On the machine's disk. */
    LINUX_MOUNT_SHARED, /* On `share`. */
    LINUX_MOUNT_HOST,   /* `host_path`, under private changes, like the image. */
    LINUX_MOUNT_MEMORY  /* Empty at every start. */
};

struct linux_container_mount {
    enum linux_mount_kind kind;
    const char *path;
    const char *host_path; /* The initial content; NULL for what the image has at `path`. */
    struct linux_share *share;
    /* Of a LINUX_MOUNT_DISK that linux_kernel_remove_container keeps: "VOLUME" or "VOLUME/PART", where VOLUME starts
     * with a dot. If an earlier mount shows the same files, `link` is their path there. */
    const char *kept;
    const char *link;
    bool is_read_only;
    bool starts_empty;
    bool is_anonymous;    /* A LINUX_MOUNT_DISK that is discarded with its container. */
    bool has_other_users; /* Of a LINUX_MOUNT_HOST, who would miss a change. */
    bool has_owner;       /* These apply to the top of a mount without content from the image. */
    bool has_mode;
    uint32_t user;
    uint32_t group;
    uint32_t mode;
};

/* The pointers are borrowed for the life of the kernel, except `mounts`, which is copied. */
struct linux_container {
    const char *root; /* The image, as a folder of the host; NULL for an empty one. */
    const char *host_name;
    struct linux_addresses addresses;
    const char *directory;                      /* For spawned programs; created if necessary. */
    struct linux_user user;                     /* Of spawned programs. */
    const struct linux_container_mount *mounts; /* Outer ones first. */
    uint32_t mount_count;
    bool is_read_only;                            /* Outside the mounts. */
    bool keeps_private_modes;                     /* A host file that only its owner may read stays so. */
    bool protects_first_process;                  /* It gets only the signals that it handles. */
    struct linux_limit limits[LINUX_LIMIT_COUNT]; /* By RLIMIT_ number. */
    uint64_t memory_bytes;                        /* Replaces the machine's, unless it is 0. */
    void *context;
    /* Sets the owner and permissions of a path in the image, unless they are those of the host's copy and root's. */
    void (*describe)(void *context, const char *path, struct sim_disk_attributes *attributes);
    /* Programs run from host files. Stores one that exists only in the simulation, or returns false. */
    bool (*store_program)(void *context, struct base_bytes bytes, char host_path[LINUX_PATH_BYTES]);
    /* Hears of the first few accesses that file permissions have refused. */
    void (*denied)(void *context, uint32_t user, const char *path, const struct sim_disk_attributes *file);
};

/* `number` is unique in the simulation and below LINUX_SHARE_COUNT_MAX. Free it after its kernels. */
struct linux_share *linux_share_new(uint64_t seed, uint32_t number);
void linux_share_free(struct linux_share *share);

/* Call before the first spawn, or after linux_kernel_remove_container, on a kernel with a disk. */
bool linux_kernel_use_container(struct linux_kernel *kernel, const struct linux_container *container,
                                struct linux_error *error);
/* Call before each start: fills new volumes, empties those in memory, and makes the next process number 1. */
bool linux_kernel_start_container(struct linux_kernel *kernel, struct linux_error *error);
/* Discards the container's own files and its anonymous volumes. No process may run. */
void linux_kernel_recreate_container(struct linux_kernel *kernel);
/* Discards the container, except for its kept and shared volumes. No process may run. */
bool linux_kernel_remove_container(struct linux_kernel *kernel, struct linux_error *error);
/* Call between two containers. */
void linux_kernel_discard_volume(struct linux_kernel *kernel, const char *kept);
/* Likewise. Gives all its files to the group, which may then read and write them. With `trusts_root`, it does so only if
 * the volume's top is not yet like that. */
void linux_kernel_regroup_volume(struct linux_kernel *kernel, const char *kept, uint32_t group,
                                 bool trusts_root);
/* Ends all connections silently. No process may run. */
void linux_kernel_set_address(struct linux_kernel *kernel, uint32_t address);
/* As execvp does, in the container's directory. `folders` is the value of PATH. */
bool linux_kernel_find_program(struct linux_kernel *kernel, const char *name, const char *folders,
                               char out[LINUX_PATH_BYTES]);
/* Like linux_kernel_write_file, with these permissions. */
int linux_kernel_install_file(struct linux_kernel *kernel, const char *path, uint32_t mode,
                              struct base_bytes bytes);
/* Likewise a symbolic link. */
int linux_kernel_install_link(struct linux_kernel *kernel, const char *path, const char *target);
/* Changes nothing if the path has no installed file. */
void linux_kernel_set_owner(struct linux_kernel *kernel, const char *path, uint32_t user, uint32_t group);

#endif
