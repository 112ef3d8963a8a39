/* Converts the operation of a recorded event into the steps of a transaction. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_STEPS_H
#define SIM_CHECK_HISTORIES_STEPS_H

#include "sim/check/histories/event.h"
#include "sim/check/histories/value.h"
#include "sim/check/models/txns.h"

/* Set the first three fields, and zero the rest. */
struct check_steps {
    struct check_txns *txns; /* For symbols. */
    enum check_txn_model model;
    bool is_tupled; /* Values are jepsen.independent's pairs of a key and the value proper. */

    struct check_step *all; /* Valid until the next event. */
    uint32_t count;
    bool is_drain;
    bool has_placeholder; /* Some step needed a key that is none of the history's. */

    struct check_data *data;
    const struct check_event *event;
    int64_t *numbers;
    uint32_t capacity;
    uint32_t number_count;
    uint32_t number_capacity;
    struct check_value_buffer buffer;
};

void check_steps_release(struct check_steps *steps);
/* Returns false, with the error and its line in `data`, if the event is not an operation of the model. */
bool check_steps_read(struct check_steps *steps, struct check_data *data, const struct check_event *event);
/* The number that stands for a key, a value or a process. */
int64_t check_steps_number(struct check_steps *steps, const struct check_data *data,
                           const struct check_datum *datum);
/* Parses a decimal integer that is no symbol's number. */
bool check_steps_integer(struct base_bytes text, int64_t *value);
/* Whether the event reads or dequeues. */
bool check_steps_is_read(const struct check_event *event);
/* For the register models: what to use instead, if the event belongs to another workload; otherwise NULL. */
const char *check_steps_advice(const struct check_data *data, const struct check_event *event,
                               bool is_function_unknown);

#endif
