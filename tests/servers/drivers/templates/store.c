/* store WORD…: a store of one member on port 8080, for "PUT KEY VALUE" and "GET KEY". Words choose its habits.
 *
 *   /FOLDER   keep each key in a file there     early     acknowledge before that
 *   close     end a reply by closing            silent    never end it. Both send its last byte late
 *   http      speak HTTP, with /KEY             slash     redirect to /KEY/        303   answer a write with that
 *   status1   exit with 1 after SIGTERM         panic     and panic first          msgget  make that call
 *   numbered  an absent key's reply has a number, which differs for "lost"
 *   late      start after a second              quit      then exit with 1, after a panic with that word
 *   abort     or abort
 *   boot-drop, boot-forget, boot-abort, boot-hang: flaws that only the keys of a first boot bring out
 *
 * $STORED is its acknowledgement. A key that begins with "odd" gets $ODD, and neither it nor "lost" is stored. After a
 * write of "poison", it panics when it stops, and after one of "msgget", it makes that call. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <glob.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/msg.h>
#include <sys/stat.h>
#include <unistd.h>

static char **words;
static bool panics, is_restarted_boot;

static bool has(const char *word)
{
    for (char **at = words; *at; at++) {
        if (strcmp(*at, word) == 0) {
            return true;
        }
    }
    return false;
}

static void require(bool is_good)
{
    if (!is_good) {
        perror("store");
        exit(2);
    }
}

static void sync_and_close(int fd)
{
    require(fd >= 0 && fsync(fd) == 0 && close(fd) == 0);
}

static void stop(int signal)
{
    static const char panic[] = "panic: closed twice\n\ngoroutine 1 [running]:\nmain.stop()\n";
    (void)signal;
    _exit(panics ? write(2, panic, sizeof panic - 1) > 0 : write(2, "bye\n", 4) > 0);
}

static void reply(int fd, int status, const char *key, const char *text)
{
    int size = (int)strlen(text);
    if (has("http")) {
        dprintf(fd, "HTTP/1.1 %d \r\nLocation: /%s/\r\nContent-Length: %d\r\n\r\n%s", status, key, size,
                text);
    } else if (has("close") || has("silent")) {
        dprintf(fd, "%.*s", size - 1, text);
        usleep(strcmp(key, "slow") == 0 ? 300000 : 0);
        dprintf(fd, "%s", text + size - 1);
    } else {
        dprintf(fd, "%s\n", text);
    }
}

static void put(int fd, const char *key, const char *value)
{
    bool is_odd = strncmp(key, "odd", 3) == 0;
    const char *text = getenv(is_odd ? "ODD" : "STORED");
    panics |= strcmp(key, "poison") == 0;
    if (strcmp(key, "msgget") == 0) {
        msgget(IPC_PRIVATE, 0);
    }
    if (has("early")) {
        reply(fd, 200, key, "OK");
    }

    static int boot_count;
    bool is_of_boot = strstr(key, "faultlinekey") != NULL;
    bool is_dropped = has("boot-drop") && is_of_boot && ++boot_count == 2 && is_restarted_boot;
    if (!is_odd && strcmp(key, "lost") != 0 && !is_dropped) {
        int file = open(".new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
        require(file >= 0 && dprintf(file, "%s", value) >= 0);
        sync_and_close(file);
        require(rename(".new", key) == 0);
        sync_and_close(open(".", O_RDONLY));
    }
    if (!has("early")) {
        reply(fd, has("303") ? 303 : 200, key, text ? text : "OK");
    }
}

static void get(int fd, const char *key)
{
    char text[200] = "VALUE ";
    int file = open(key, O_RDONLY);
    if (file < 0) {
        fprintf(stderr, "[ERROR] no such key: %s\n", key);
        const char *numbered = strcmp(key, "lost") == 0 ? "ABSENT 5" : "ABSENT 3";
        reply(fd, 404, key, has("numbered") ? numbered : "ABSENT");
        return;
    }
    require(read(file, text + strlen(text), 100) >= 0 && close(file) == 0);
    reply(fd, 200, key, text);
}

static void serve(int fd)
{
    char text[1000] = "";
    while (!strstr(text, has("http") ? "\r\n\r\n" : "\n")) {
        if (read(fd, text + strlen(text), sizeof text - 1 - strlen(text)) <= 0) {
            return;
        }
    }

    char key[100] = "";
    char value[100] = "";
    sscanf(text, "%*s%*[ /]%99[^ /\n] %99s", key, value);
    if (has("slash") && !strstr(text, "/ HTTP")) {
        reply(fd, 308, key, "");
    } else if (text[0] == 'G') {
        get(fd, key);
    } else {
        put(fd, key, has("http") ? strstr(text, "\r\n\r\n") + 4 : value);
    }
    while (has("silent") && read(fd, text, 1) > 0) {
    }
}

static void find_keys_of_boot(void)
{
    glob_t keys = {0};
    is_restarted_boot = glob("faultlinekey*", 0, NULL, &keys) == 0;
    for (size_t slot = 0; has("boot-forget") && slot < keys.gl_pathc; slot++) {
        unlink(keys.gl_pathv[slot]);
    }
    globfree(&keys);

    if (is_restarted_boot && has("boot-abort")) {
        abort();
    }
    while (is_restarted_boot && has("boot-hang")) {
        pause();
    }
}

int main(int argc, char **argv)
{
    words = argv;
    panics = has("panic");
    signal(SIGPIPE, SIG_IGN);
    signal(SIGTERM, has("status1") ? stop : SIG_DFL);
    if (has("late")) {
        sleep(1);
    }
    if (has("quit")) {
        stop(0);
    }
    if (has("abort")) {
        abort();
    }
    if (has("msgget")) {
        msgget(IPC_PRIVATE, 0);
    }
    if (argc > 1 && argv[1][0] == '/') {
        mkdir(argv[1], 0700);
        require(chdir(argv[1]) == 0);
        sync_and_close(open("..", O_RDONLY));
    }
    find_keys_of_boot();

    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    require(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 128) == 0);
    for (;;) {
        int fd = accept(listener, NULL, NULL);
        setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = 3}, sizeof(struct timeval));
        serve(fd);
        close(fd);
    }
}
