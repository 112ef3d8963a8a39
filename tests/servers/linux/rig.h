/* A minimal world for kernels: an event list, a lossy network, disks, and captured output. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_SERVERS_LINUX_RIG_H
#define TESTS_SERVERS_LINUX_RIG_H

#include "sim/servers/linux/linux.h"

#define RIG_MS UINT64_C(1000000)
#define RIG_SECOND (1000 * RIG_MS)

enum { RIG_MACHINE_COUNT = 4 };

struct rig_text {
    char *data; /* Terminated. */
    size_t size;
};

/* Machine N is "mN" at 10.0.0.(N+1). Machine 0 has no disk. */
struct rig_machine {
    struct rig *rig;
    uint32_t address;
    uint32_t incarnation;
    struct linux_kernel *kernel;
    struct sim_disk *disk;
    struct sim_disk_host disk_host;
    uint64_t kernel_ns;
    uint64_t disk_ns;
    int64_t wall_jump_ns;
    bool is_cut;
    bool is_absent; /* ARP requests for it fail too. */
    struct rig_text output;
    bool has_exited;
    int status;         /* As a shell reports it: 128 + signal. */
    uint64_t tapped[3]; /* Bytes sent, bytes delivered, ends closed. */
};

struct rig {
    uint64_t now_ns;
    struct sim_random random;
    struct rig_machine machines[RIG_MACHINE_COUNT];
    struct rig_packet *packets; /* By time. */
    uint32_t loss_ppm;          /* Also the chance of a duplicate. */
    uint32_t damage_ppm;
    uint64_t jitter_ns;
    uint64_t delay_ns;  /* Added to every packet's. */
    uint64_t bandwidth; /* Bytes per second, of one queue for all packets; 0: no limit. */
    uint64_t free_ns;   /* When that queue is empty. */
    uint64_t byte_count;
    uint64_t packet_count;
    bool (*hook)(struct rig_machine *machine, const struct linux_call *call);
    bool is_stopped; /* By the hook. */
    char abandoned[768];
};

struct rig_client {
    struct linux_connection *connection;
    struct rig_text received;
    bool is_connected;
    bool has_data;
    bool is_closed;
    int error;
};

/* Of `options`, the seed, preemption, cpu_count and is_ptrace_only count. */
struct rig *rig_new(struct linux_options options);
void rig_free(struct rig *rig);
/* Runs until `*flag` (which may be NULL) is set, the time is up, or the run is abandoned. */
bool rig_run(struct rig *rig, const bool *flag, uint64_t duration_ns);
/* Mounts the program as /bin/NAME and starts it in /data. `line` is NAME and its arguments. */
int rig_spawn(struct rig_machine *machine, const char *host_path, const char *line);
/* Cuts the power, and restores it. */
void rig_power_cycle(struct rig_machine *machine);
uint64_t rig_digest(const struct rig *rig);
/* From machine 0. */
void rig_connect(struct rig_client *client, struct rig_machine *to, uint16_t port);
void rig_disconnect(struct rig_client *client);

#endif
