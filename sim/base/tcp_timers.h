/* Linux's default TCP timers (include/net/tcp.h), shared by the simulated kernel and the cores' links. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_TCP_TIMERS_H
#define SIM_BASE_TCP_TIMERS_H

#include <stdint.h>

#define SIM_TCP_JIFFY_NS UINT64_C(4000000)        /* HZ=250, as on Debian. */
#define SIM_TCP_TIMER_MARGIN_NS UINT64_C(2000000) /* TCP_TIMEOUT_MIN_US */
#define SIM_TCP_TIMEOUT_MIN_NS UINT64_C(200000000)
#define SIM_TCP_TIMEOUT_MAX_NS UINT64_C(120000000000)

enum { SIM_TCP_DATA_RETRIES = 15 }; /* tcp_retries2: a transfer fails after about 16 minutes. */

/* A send buffer has room for twice the congestion window, at 4,352 bytes of kernel memory for each segment
 * (tcp_sndbuf_expand). It decides when a write to a silent peer blocks. */
enum { SIM_TCP_INITIAL_WINDOW = 10 /* RFC 6928 */, SIM_TCP_BUFFER_BYTES_PER_SEGMENT = 2 * 4352 };

/* RFC 6298 §5.5: each expiry doubles the timeout, which Linux keeps in whole jiffies. */
static inline uint64_t sim_tcp_backed_off(uint64_t timeout_ns, uint32_t backoff)
{
    timeout_ns = (timeout_ns + SIM_TCP_JIFFY_NS - 1) / SIM_TCP_JIFFY_NS * SIM_TCP_JIFFY_NS;
    for (uint32_t i = 0; i < backoff && timeout_ns < SIM_TCP_TIMEOUT_MAX_NS; i++) {
        timeout_ns *= 2;
    }
    return timeout_ns < SIM_TCP_TIMEOUT_MAX_NS ? timeout_ns : SIM_TCP_TIMEOUT_MAX_NS;
}

/* How long a timer of `delay_ns` really takes, if it is set when the machine's tick counter shows `uptime_ns`.
 * Each level of the timer wheel is eight times coarser than the one before, and rounds up
 * (kernel/time/timer.c). A timer of 26 s is thus up to 2 s late. */
static inline uint64_t sim_tcp_timer_delay(uint64_t uptime_ns, uint64_t delay_ns)
{
    enum { LEVEL_SLOTS = 63, LEVEL_FACTOR = 8 };
    uint64_t slot_ns = SIM_TCP_JIFFY_NS;
    while (delay_ns >= LEVEL_SLOTS * slot_ns) {
        slot_ns *= LEVEL_FACTOR;
    }
    return delay_ns + slot_ns - (uptime_ns + delay_ns) % slot_ns;
}

#endif
