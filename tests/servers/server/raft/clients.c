/* The protocols of clients, and the words of replies. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "server.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { TEXT_BYTES = 600, REQUEST_MS = 10000 };

/* Each has one request. */
struct client {
    bool is_used;
    int64_t deadline_ms;
    struct entry request; /* Its id is 0 until it is complete. */
    int fd;
    char text[TEXT_BYTES];
    size_t size;
    char source[WORD_BYTES], message_id[WORD_BYTES]; /* Maelstrom's. */
};

static struct client clients[CLIENTS_MAX];
static struct client *clients_end = clients;

/* --- replies --- */

static const int statuses[] = {
    [STORED] = 200, [FOUND] = 200, [ABSENT] = 404, [NOT_LEADER] = 503, [TIMED_OUT] = 504};

/* Returns the status of HTTP. Some dialects have theirs only in the body. */
static int choose_words(enum outcome outcome, const char *value, char out[TEXT_BYTES])
{
    static const char *const plain[] = {"OK", "VALUE ", "ABSENT", "", "ERR not the leader", "ERR timeout"};
    static const char *const odd[] = {
        "no failure, peers notified", "hier: ", "leer", "", "ok, later", "done waiting"};
    if (option_is("words", "plain")) {
        sprintf(out, "%s%s", plain[outcome], value);
        return statuses[outcome];
    }
    if (option_is("words", "vague")) {
        bool is_success = statuses[outcome] == 200;
        sprintf(out, "%s%s", is_success ? plain[outcome] : "ERR", value);
        return is_success ? 200 : 500;
    }
    if (option_is("words", "odd")) {
        sprintf(out, "%s%s", odd[outcome], value);
        return 200;
    }

    char data[2 * WORD_BYTES] = "";
    if (outcome == FOUND) {
        sprintf(data, ",\"data\":\"%s\"", value);
    }
    if (option_is("words", "flag")) {
        sprintf(out, "{\"committed\":%d%s}", outcome < NOT_LEADER, data);
        return 200;
    }
    if (option_is("words", "code")) {
        sprintf(out, "{\"r\":%d%s}", statuses[outcome], data);
        return 200;
    }
    sprintf(out, "{\"era\":%d,\"pos\":%d,\"by\":%d%s}", raft.term, raft.applied, raft.id - 1, data);
    return statuses[outcome];
}

static int leader_hint(void)
{
    static int hint;
    if (hint == 0 || !has_flaw("first-hint")) {
        hint = raft.leader;
    }
    return hint;
}

static void reply_on_socket(const struct client *client, enum outcome outcome, const char *value)
{
    char body[TEXT_BYTES];
    int status = choose_words(outcome, value, body);
    if (option_is("protocol", "grpc")) {
        grpc_reply(client->fd, outcome, value);
    } else if (!option_is("protocol", "http")) {
        dprintf(client->fd, "%s%s", body, option_is("protocol", "line") ? "\r\n" : "");
    } else if (outcome == NOT_LEADER && raft.leader != 0 && option_is("followers", "redirect")) {
        dprintf(client->fd, "HTTP/1.1 307 \r\nLocation: http://m%d:8080/kv/%s\r\nContent-Length: 0\r\n\r\n",
                leader_hint(), client->request.key);
    } else if (outcome == NOT_LEADER && raft.leader != 0 && option_is("followers", "see-other")) {
        dprintf(client->fd, "HTTP/1.1 303 \r\nLocation: http://m%d:8080/kv/%s\r\n\r\n", raft.leader,
                client->request.key);
    } else if (outcome == NOT_LEADER && option_is("followers", "nowhere")) {
        dprintf(client->fd, "HTTP/1.1 307 \r\nLocation: http://localhost:8080/kv/%s\r\n\r\n",
                client->request.key);
    } else {
        dprintf(client->fd, "HTTP/1.1 %d \r\nContent-Length: %zu\r\n\r\n%s", status, strlen(body), body);
    }
    close(client->fd);
}

static void reply_to_maelstrom(const struct client *client, enum outcome outcome, const char *value)
{
    static const int codes[] = {[ABSENT] = 20, [MISMATCH] = 22, [NOT_LEADER] = 11, [TIMED_OUT] = 0};
    printf("{\"src\":\"n%d\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%s,", raft.id - 1, client->source,
           client->message_id);
    if (outcome == STORED) {
        printf("\"type\":\"%s_ok\"}}\n", client->text);
    } else if (outcome == FOUND) {
        printf("\"type\":\"read_ok\",\"value\":%s}}\n", value);
    } else {
        printf("\"type\":\"error\",\"code\":%d}}\n", codes[outcome]);
    }
}

static void reply(struct client *client, enum outcome outcome, const char *value)
{
    if (option_is("protocol", "maelstrom")) {
        reply_to_maelstrom(client, outcome, value);
    } else {
        reply_on_socket(client, outcome, value);
    }
    client->is_used = false;
}

void clients_answer(uint64_t id, enum outcome outcome, const char *value)
{
    for (struct client *client = clients; client < clients_end; client++) {
        if (client->is_used && client->request.id == id) {
            reply(client, outcome, value ? value : "");
        }
    }
}

void clients_expire(void)
{
    int64_t time_ms = now_ms();
    for (struct client *client = clients; client < clients_end; client++) {
        if (client->is_used && time_ms > client->deadline_ms) {
            reply(client, TIMED_OUT, "");
        }
    }
}

/* --- requests --- */

static struct client *new_client(void)
{
    struct client *client = clients;
    while (client < clients_end && client->is_used) {
        client++;
    }
    if (client == clients + CLIENTS_MAX) {
        return NULL;
    }

    clients_end += client == clients_end;
    *client = (struct client){.is_used = true, .deadline_ms = now_ms() + REQUEST_MS};
    return client;
}

static void submit(struct client *client)
{
    uint64_t high = random_number();
    client->request.id = high << 32 | random_number() | 1;
    client->deadline_ms = now_ms() + 1000 + raft.election_ms;
    raft_request(client->request);
}

void clients_accept(int listener)
{
    int fd = accept(listener, NULL, NULL);
    struct client *client = fd >= 0 ? new_client() : NULL;
    if (client) {
        client->fd = fd;
        if (option_is("protocol", "grpc")) {
            grpc_greet(fd);
        }
    } else if (fd >= 0) {
        close(fd);
    }
}

static bool is_reading(const struct client *client)
{
    return client->is_used && client->request.id == 0;
}

int clients_watch(struct pollfd *out)
{
    int count = 0;
    for (const struct client *client = clients; client < clients_end; client++) {
        if (is_reading(client)) {
            out[count++] = (struct pollfd){.fd = client->fd, .events = POLLIN};
        }
    }
    return count;
}

/* Both protocols begin with "VERB /ROUTE/KEY". Returns whether the request is complete. */
static bool parse(const char *text, struct entry *out)
{
    if (option_is("protocol", "http")) {
        const char *body = strstr(text, "\r\n\r\n");
        const char *length = strstr(text, "Content-Length:");
        if (!body || (length && strlen(body + 4) < strtoul(strchr(length, ':') + 1, NULL, 10))) {
            return false;
        }
        sscanf(body, "%99s", out->value);
    } else if (strchr(text, '\n')) {
        sscanf(text, "%*s %*s %99s", out->value);
    } else {
        return false;
    }

    char route[WORD_BYTES] = "";
    sscanf(text, "%*s /%99[a-z]/%99s", route, out->key);
    if (strcmp(route, "own") == 0) {
        out->operation = READ_OWN;
    } else if (strcmp(route, "leader") == 0) {
        out->operation = ASK_LEADER;
    } else if (text[0] == 'G') {
        out->operation = READ;
    } else {
        out->operation = text[0] == 'D' ? DELETE : WRITE;
    }
    return true;
}

void clients_read(int fd)
{
    struct client *client = clients;
    while (!is_reading(client) || client->fd != fd) {
        client++;
    }

    ssize_t size = read(fd, client->text + client->size, TEXT_BYTES - 1 - client->size);
    if (size <= 0) {
        close(fd);
        client->is_used = false;
        return;
    }

    client->size += (size_t)size;
    bool is_complete = option_is("protocol", "grpc")
                           ? grpc_parse((const uint8_t *)client->text, client->size, &client->request)
                           : parse(client->text, &client->request);
    if (is_complete) {
        submit(client);
    }
}

/* Copies a string or a number from a line of JSON without spaces or escapes. */
static void copy_field(const char *line, const char *name, char *out, size_t size)
{
    char label[WORD_BYTES];
    int length = sprintf(label, "\"%s\":", name);
    const char *found = strstr(line, label);
    const char *value = found ? found + length + (found[length] == '"') : "";
    snprintf(out, size, "%.*s", (int)strcspn(value, "\",}"), value);
}

static void initialise(const char *line)
{
    char name[WORD_BYTES];
    copy_field(line, "node_id", name, sizeof name);
    int count = 1;
    for (const char *at = strchr(line, '['); *at != ']'; at++) {
        count += *at == ',';
    }
    raft_start((int)strtol(name + 1, NULL, 10) + 1, count);
}

void clients_take_maelstrom(char *line)
{
    char message[MESSAGE_BYTES];
    copy_field(line, "raft", message, sizeof message);
    if (message[0] != '\0') {
        raft_receive(message);
        return;
    }

    struct client *client = new_client();
    if (!client) {
        return;
    }
    copy_field(line, "type", client->text, TEXT_BYTES);
    copy_field(line, "src", client->source, WORD_BYTES);
    copy_field(line, "msg_id", client->message_id, WORD_BYTES);
    if (strcmp(client->text, "init") == 0) {
        initialise(line);
        reply(client, STORED, "");
        return;
    }

    struct entry *request = &client->request;
    request->operation = (enum operation)client->text[0];
    copy_field(line, "key", request->key, WORD_BYTES);
    copy_field(line, request->operation == SWAP ? "to" : "value", request->value, WORD_BYTES);
    copy_field(line, "from", request->expected, WORD_BYTES);
    submit(client);
}
