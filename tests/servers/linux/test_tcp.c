/* TCP between machines, under faults that loopback cannot show. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/support.h"

static struct rig_machine *server;
static struct rig *rig;
static struct rig_client client;

static void start_with(uint64_t seed, uint32_t loss_ppm)
{
    server = support_start(seed, "guest echo");
    rig = server->rig;
    rig->loss_ppm = loss_ppm;
    for (int i = 0; i < 2 && seed > 1; i++) {
        linux_kernel_behave(rig->machines[i].kernel,
                            &(struct linux_behaviour){.split_ppm = 300000,
                                                      .buffer_bytes = seed % 8 == 4 ? 4096 : 0});
    }
    rig_run(rig, NULL, RIG_SECOND);
    cr_assert(linux_kernel_is_listening(server->kernel, 7));
    rig_connect(&client, server, 7);
    cr_assert(rig_run(rig, &client.is_connected, 200 * RIG_SECOND));
    rig_run(rig, NULL, RIG_MS);
}

static void start(void)
{
    start_with(1, 0);
}

static void stop(void)
{
    rig_disconnect(&client);
    rig_free(rig);
}

static uint64_t ms_until(const bool *flag)
{
    uint64_t from = rig->now_ns;
    cr_assert(rig_run(rig, flag, 2000 * RIG_SECOND));
    return (rig->now_ns - from) / RIG_MS;
}

static void send_text(const char *text)
{
    client.has_data = false;
    linux_connection_send(client.connection, base_bytes_of(text));
}

static uint8_t large[3 << 20];

static void send_large(void)
{
    for (size_t at = 0; at < sizeof large; at += 4) {
        base_store_u32(large + at, at);
    }
    for (size_t at = 0, size; at < sizeof large; at += size) {
        size = 1 + sim_random_below(&rig->random, (sizeof large - at) / 8);
        linux_connection_send(client.connection, (struct base_bytes){large + at, size});
    }
}

static void expect_large(void)
{
    rig_run(rig, NULL, 600 * RIG_SECOND);
    cr_assert_eq(client.received.size, sizeof large);
    cr_assert_eq(memcmp(client.received.data, large, sizeof large), 0);
    cr_assert_eq(server->tapped[LINUX_TAP_SENT], sizeof large);
    cr_assert_eq(server->tapped[LINUX_TAP_DELIVERED], sizeof large);
}

Test(linux_tcp, streams_survive_loss_duplicates_and_reordering)
{
    for (uint64_t seed = 1; seed <= (support_is_deep() ? 200 : 8); seed++) {
        start_with(seed, seed % 4 * 50000);
        rig->jitter_ns = 5 * RIG_MS;
        send_large();
        expect_large();
        linux_kernel_kill_all(server->kernel);
        rig_run(rig, NULL, 600 * RIG_SECOND);
        cr_assert(client.is_closed && client.error == 0);
        cr_assert(server->tapped[LINUX_TAP_CLOSED] == 1 && rig->machines[0].tapped[LINUX_TAP_CLOSED] == 1);
        stop();
    }
}

Test(linux_tcp, damaged_packets_harm_only_their_connection)
{
    for (uint64_t seed = 1; seed <= (support_is_deep() ? 200 : 8); seed++) {
        start_with(seed, 0);
        rig->damage_ppm = 200000;
        send_large();
        rig_run(rig, NULL, 10 * RIG_SECOND);
        rig->damage_ppm = 0;
        rig_disconnect(&client);
        rig_connect(&client, server, 7);
        cr_assert_eq(ms_until(&client.is_connected), 0);
        stop();
    }
}

Test(linux_tcp, a_paused_reader_closes_the_window_without_a_timeout, .init = start, .fini = stop)
{
    linux_kernel_pause(server->kernel, true);
    send_large();
    cr_assert_not(rig_run(rig, &client.is_closed, 3000 * RIG_SECOND));
    cr_assert_eq(server->tapped[LINUX_TAP_DELIVERED], 1 << 20);
    server->is_cut = true; /* The window update is lost, and the client's probe must find it. */
    linux_kernel_pause(server->kernel, false);
    rig_run(rig, NULL, RIG_SECOND);
    server->is_cut = false;
    expect_large();
}

Test(linux_tcp, a_round_trip_takes_two_packets, .init = start, .fini = stop)
{
    send_text("x"); /* Neither end knows yet that the connection is interactive. */
    cr_assert_eq(ms_until(&client.has_data), 0);
    uint64_t before = rig->packet_count;
    for (int i = 0; i < 10; i++) {
        send_text("x");
        cr_assert_eq(ms_until(&client.has_data), 0);
    }
    cr_assert_eq(rig->packet_count - before, 20);
}

Test(linux_tcp, retransmissions_back_off_and_give_up, .init = start, .fini = stop)
{
    server->is_cut = true;
    send_text("x");
    rig_run(rig, NULL, 4 * RIG_SECOND);
    server->is_cut = false;
    /* A probe after 204 ms, then five timeouts that double from 204 ms. The timer wheel adds up to 360 ms. */
    uint64_t resumed_ms = 4000 + ms_until(&client.has_data);
    cr_assert(resumed_ms >= 32 * 204 && resumed_ms <= 32 * 204 + 360);
    server->is_cut = true;
    send_text("y");
    uint64_t failed_s = ms_until(&client.is_closed) / 1000;
    cr_assert(failed_s >= 924 && failed_s <= 950); /* tcp_retries2: 924.6 s, and the rounding of each timer */
    cr_assert_eq(client.error, ETIMEDOUT);
}

enum { MSS = 1448 };

/* The paused server reads nothing, so the data flows one way. */
static void send_one_way(size_t size)
{
    linux_kernel_pause(server->kernel, true);
    linux_connection_send(client.connection, (struct base_bytes){large, size});
}

Test(linux_tcp, a_reader_that_does_not_reply_acknowledges_at_once, .init = start, .fini = stop)
{
    for (int i = 0; i < 40; i++) { /* More than the 16 quick acknowledgements of a new connection. */
        send_text("x");
        rig_run(rig, NULL, RIG_MS);
        uint64_t before = rig->packet_count;
        rig_run(rig, NULL, 100 * RIG_MS);
        cr_assert(client.has_data);
        cr_assert_eq(rig->packet_count, before);
    }
}

Test(linux_tcp, slow_start_doubles_ten_segments_and_restarts_after_a_pause, .init = start, .fini = stop)
{
    rig->delay_ns = RIG_MS;
    for (int transfer = 0; transfer < 2; transfer++) {
        uint64_t before = server->tapped[LINUX_TAP_DELIVERED];
        send_one_way(200 * MSS);
        rig_run(rig, NULL, 2 * RIG_MS);
        cr_assert_eq(server->tapped[LINUX_TAP_DELIVERED] - before, 10 * MSS);
        rig_run(rig, NULL, 2 * RIG_MS);
        cr_assert_eq(server->tapped[LINUX_TAP_DELIVERED] - before, 30 * MSS);
        rig_run(rig, NULL, 5 * RIG_SECOND);
    }
}

Test(linux_tcp, a_timeout_restarts_from_one_segment, .init = start, .fini = stop)
{
    server->is_cut = true;
    send_one_way(200 * MSS);
    rig_run(rig, NULL, 100 * RIG_MS);
    server->is_cut = false;
    rig->delay_ns = RIG_MS;
    for (int step = 0; step < 1000 && server->tapped[LINUX_TAP_DELIVERED] == 0; step++) {
        rig_run(rig, NULL, RIG_MS / 2);
    }
    cr_assert_eq(server->tapped[LINUX_TAP_DELIVERED], MSS);
    rig_run(rig, NULL, 3 * RIG_MS);
    cr_assert_eq(server->tapped[LINUX_TAP_DELIVERED], 3 * MSS);
}

Test(linux_tcp, a_later_packet_reveals_a_loss_before_the_timeout, .init = start, .fini = stop)
{
    server->is_cut = true;
    send_text("x");
    server->is_cut = false;
    send_text("y");
    cr_assert_lt(ms_until(&client.has_data), 10);
}

Test(linux_tcp, a_probe_repairs_the_loss_of_the_last_packets, .init = start, .fini = stop)
{
    server->is_cut = true;
    send_text("x");
    send_text("y");
    server->is_cut = false;
    cr_assert_lt(ms_until(&client.has_data), 20);
}

Test(linux_tcp, a_slow_link_is_kept_busy_but_not_with_copies)
{
    enum { SIZE = 1000000 };
    for (uint64_t bandwidth = 8000; bandwidth <= 2048000; bandwidth *= 4) {
        start();
        rig->bandwidth = bandwidth;
        send_one_way(SIZE);
        rig_run(rig, NULL, SIZE * 12 / 10 * RIG_SECOND / bandwidth);
        cr_assert_eq(server->tapped[LINUX_TAP_DELIVERED], SIZE, "at %d bytes/s", (int)bandwidth);
        cr_assert_lt(rig->byte_count, SIZE * 12 / 10);
        stop();
    }
}

Test(linux_tcp, keepalive_finds_a_dead_peer, .init = start, .fini = stop)
{
    server->is_cut = true;
    rig_run(rig, NULL, (30 + 9 * 75 - 1) * RIG_SECOND);
    cr_assert_str_empty(server->output.data);
    rig_run(rig, NULL, 2 * RIG_SECOND);
    cr_assert_str_eq(server->output.data, "size = -1 ETIMEDOUT\n");
}

Test(linux_tcp, power_loss_is_silent_until_the_next_packet, .init = start, .fini = stop)
{
    rig_power_cycle(server);
    cr_assert_not(rig_run(rig, &client.is_closed, 100 * RIG_SECOND));
    send_text("x");
    cr_assert_eq(ms_until(&client.is_closed), 0);
    cr_assert_eq(client.error, ECONNRESET);
}

Test(linux_tcp, connecting_is_refused_or_times_out, .init = start, .fini = stop)
{
    for (int is_off = 0; is_off < 2; is_off++) {
        rig_disconnect(&client);
        rig_connect(&client, server, 8);
        cr_assert_eq(ms_until(&client.is_closed), is_off ? 127000 : 0);
        cr_assert_eq(client.error, is_off ? ETIMEDOUT : ECONNREFUSED);
        linux_kernel_power_off(server->kernel);
    }
}

Test(linux_tcp, a_held_write_is_split_or_joined_with_the_next, .init = start, .fini = stop)
{
    int split_count = 0;
    int joined_count = 0;
    linux_kernel_behave(rig->machines[0].kernel, &(struct linux_behaviour){.split_ppm = 500000});
    for (uint64_t total = 20; total <= 1000; total += 20) {
        bool is_first_seen = false;
        send_text("0123456789");
        send_text("0123456789");
        for (int step = 0; step < 100; step++) {
            rig_run(rig, NULL, RIG_MS / 20);
            split_count += server->tapped[LINUX_TAP_DELIVERED] % 10 != 0;
            is_first_seen |= step == 6 && server->tapped[LINUX_TAP_DELIVERED] > total - 20;
        }
        joined_count += !is_first_seen;
        cr_assert_eq(client.received.size, total);
    }
    cr_assert(split_count > 0 && joined_count > 0);
}

Test(linux_tcp, an_absent_host_is_unreachable_after_three_seconds, .init = start, .fini = stop)
{
    server->is_cut = server->is_absent = true;
    rig_disconnect(&client);
    rig_connect(&client, server, 7);
    cr_assert_eq(ms_until(&client.is_closed), 3000);
    cr_assert_eq(client.error, EHOSTUNREACH);
}
