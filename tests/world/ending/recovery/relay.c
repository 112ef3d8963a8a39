/* relay NAME [DEFECT]: m1 stores the keys, and the others forward to it. Requests are lines: "GET KEY" or "PUT KEY VALUE". */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 7000, WORD_BYTES = 256, LINE_BYTES = 3 * WORD_BYTES, KEYS_MAX = 8192 };

struct pair {
    char key[WORD_BYTES];
    char value[WORD_BYTES];
};

struct reply {
    int client;
    char text[LINE_BYTES];
};

static const char *name, *defect;
static bool has_restarted;
static double began;
static int log_fd;
static struct pair store[KEYS_MAX];

static bool is(const char *text, const char *other)
{
    return strcmp(text, other) == 0;
}

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

static void wait_for(double seconds)
{
    usleep((useconds_t)(seconds * 1e6));
}

static double phase(double age, int period)
{
    int whole_periods = (int)age / period;
    return age - whole_periods * period;
}

/* Returns the key's pair, or else the first free one. */
static struct pair *find(const char *key)
{
    for (struct pair *pair = store; pair < store + KEYS_MAX; pair++) {
        if (pair->key[0] == '\0' || is(pair->key, key)) {
            return pair;
        }
    }
    abort();
}

static int open_socket(void)
{
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    const struct timeval timeout = {.tv_usec = 200000};
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    return fd;
}

static bool read_line(int fd, char line[LINE_BYTES])
{
    memset(line, 0, LINE_BYTES);
    for (size_t size = 0; !strchr(line, '\n'); size = strlen(line)) {
        if (read(fd, line + size, LINE_BYTES - 1 - size) <= 0) {
            return false;
        }
    }
    return true;
}

static void forward(const char *line, char text[LINE_BYTES])
{
    static struct addrinfo *primary;
    if (!primary && getaddrinfo("m1", "7000", &(struct addrinfo){.ai_family = AF_INET}, &primary) != 0) {
        return;
    }
    int fd = open_socket();
    if (connect(fd, primary->ai_addr, primary->ai_addrlen) != 0 || write(fd, line, strlen(line)) < 0 ||
        !read_line(fd, text)) {
        text[0] = '\0';
    }
    close(fd);
}

static double delay(bool is_put, double age)
{
    if (is_put &&
        ((has_restarted && is(defect, "slow-writes")) || (is(name, "m3") && is(defect, "distant")))) {
        return 4;
    }
    if (has_restarted && ((is(defect, "freezes") && phase(age, 17) > 5) ||
                          (is(defect, "freezes-once") && age > 5 && age < 17))) {
        return 17 - phase(age, 17);
    }
    return is(name, "m3") && is(defect, "sluggish") ? 1.2 : 0;
}

static bool refuses(bool is_put, double age)
{
    static int requests, writes;
    int count = requests++;
    bool is_forwarded_put = is_put && !is(name, "m1");
    bool is_unreliable = is_forwarded_put && writes++ % 3 == 2;
    const struct {
        const char *defect;
        bool refuses;
    } rules[] = {
        {"relapse", has_restarted && age > 4},
        {"late-relapse", has_restarted && age > 9},
        {"flaps", has_restarted && phase(age, 4) > 2.5},
        {"no-reads", has_restarted && !is_put},
        {"no-writes", has_restarted && is_put},
        {"brief-lapses", has_restarted && phase(age, 7) > 5.3},
        {"dead", has_restarted},
        {"mostly-dead", has_restarted && count % 3 != 0},
        {"warms-up", has_restarted && age < 20},
        {"stumbles", has_restarted && age > 2 && age < 6},
        {"one-failure", has_restarted && count == 20},
        {"unreliable-then-dead", has_restarted || is_unreliable},
        {"unreliable", is_unreliable},
        {"every-third", count % 3 == 2},
        {"read-only", is_forwarded_put},
    };
    for (size_t slot = 0; slot < sizeof rules / sizeof rules[0]; slot++) {
        if (is(rules[slot].defect, defect)) {
            return rules[slot].refuses;
        }
    }
    return false;
}

static void answer(const char *line, bool is_put, char text[LINE_BYTES])
{
    struct pair given = {0};
    sscanf(line, "%*s %255s %255s", given.key, given.value);
    double age = now() - began;
    if (delay(is_put, age) > 0) {
        wait_for(delay(is_put, age));
    }

    struct pair *pair = find(given.key);
    if (refuses(is_put, age)) {
        strcpy(text, "ERROR\n");
    } else if (!is(name, "m1")) {
        forward(line, text);
    } else if (!is_put) {
        sprintf(text, "OK%s%s\n", pair->key[0] ? " " : "", pair->value);
    } else {
        dprintf(log_fd, "%s %s ;\n", given.key, given.value);
        if (!is(defect, "no-sync")) {
            fsync(log_fd);
        }
        *pair = given;
        strcpy(text, "OK\n");
    }
}

static void send_reply(struct reply *reply)
{
    send(reply->client, reply->text, strlen(reply->text), 0);
    close(reply->client);
    free(reply);
}

static void *send_reply_later(void *reply)
{
    wait_for(has_restarted ? 3.5 : 1.3);
    send_reply(reply);
    return NULL;
}

static void serve(int client)
{
    char line[LINE_BYTES];
    if (!read_line(client, line)) {
        close(client);
        return;
    }
    bool is_put = strncmp(line, "PUT", 3) == 0;
    if (is_put && has_restarted && is(defect, "silent-writes")) {
        return; /* The connection stays open. */
    }

    struct reply *reply = calloc(1, sizeof *reply);
    reply->client = client;
    answer(line, is_put, reply->text);
    if (is_put && is(name, "m3") &&
        (is(defect, "delayed") || (has_restarted && is(defect, "delayed-after-restart")))) {
        pthread_t thread;
        pthread_create(&thread, NULL, send_reply_later, reply);
        pthread_detach(thread);
    } else {
        send_reply(reply);
    }
}

static void recover(void)
{
    log_fd = open("/data/log", O_RDWR | O_CREAT | O_APPEND, 0644);
    dprintf(log_fd, "\n");
    fsync(log_fd);
    fsync(open("/data", O_RDONLY));

    FILE *log = fopen("/data/log", "r");
    for (char line[LINE_BYTES]; fgets(line, sizeof line, log);) {
        struct pair pair;
        if (strstr(line, " ;\n") && sscanf(line, "%255s %255s", pair.key, pair.value) == 2) {
            *find(pair.key) = pair;
        }
    }
    fclose(log);
}

int main(int argc, char **argv)
{
    name = argv[1];
    defect = argc > 2 ? argv[2] : "";
    began = now();
    has_restarted = access("/tmp/started", F_OK) == 0;
    close(creat("/tmp/started", 0644));
    sync(); /* The mark must survive a power loss. */
    signal(SIGPIPE, SIG_IGN);
    recover();

    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 ||
        listen(listener, SOMAXCONN) != 0) {
        return 1;
    }
    for (;;) {
        int client = accept(listener, NULL, NULL);
        setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_usec = 200000},
                   sizeof(struct timeval));
        serve(client);
    }
}
