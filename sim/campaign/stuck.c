/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/campaign/stuck.h"

#include "sim/base/exhaustion.h"
#include "sim/campaign/workers/pool.h"

#include <assert.h>
#include <stdatomic.h>
#include <sys/mman.h>

#define MINUTE_NS UINT64_C(60000000000)

enum { SLOT_COUNT = 2 * CAMPAIGN_WORKERS_MAX }; /* A worker that replaces a dead one takes a new slot. */

static struct {
    atomic_uint count;
    struct campaign_flight slots[SLOT_COUNT];
} * flights;

void campaign_flights_open(void)
{
    assert(!flights);
    void *memory = mmap(NULL, sizeof *flights, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) {
        sim_out_of_memory();
    }
    flights = memory;
}

void campaign_flights_close(void)
{
    if (flights) {
        (void)munmap(flights, sizeof *flights);
        flights = NULL;
    }
}

struct campaign_flight *campaign_flight_begin(uint64_t number)
{
    static struct campaign_flight *own;
    if (!flights) {
        return NULL;
    }
    if (!own) {
        own = &flights->slots[atomic_fetch_add(&flights->count, 1) % SLOT_COUNT];
    }
    *own = (struct campaign_flight){.number = number};
    return own;
}

const struct campaign_flight *campaign_flight_at(uint32_t slot)
{
    return flights && slot < SLOT_COUNT && slot < atomic_load(&flights->count) ? &flights->slots[slot] : NULL;
}

bool campaign_flight_is_stuck(const struct campaign_flight *flight, const struct campaign_tally *finished)
{
    uint64_t usual_ns = 0;
    for (size_t i = 0; i < CAMPAIGN_LONGEST; i++) {
        if (finished->longest[i].time_ns > usual_ns) {
            usual_ns = finished->longest[i].time_ns;
        }
    }

    const struct script_progress *progress = &flight->progress;
    if (progress->idle_ns > MINUTE_NS) { /* It is blocked, or in a long sleep. */
        return !progress->has_deadline && progress->idle_ns > 2 * usual_ns;
    }
    /* It may be retrying for ever. */
    return finished->runs > 0 && progress->time_ns > 5 * MINUTE_NS + 20 * usual_ns;
}
