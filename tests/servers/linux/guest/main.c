/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

const char *guest_argument;
char guest_text[1 << 16];

static struct {
    const char *name;
    void (*run)(void);
} cases[128];
static int case_count;

void guest_add(const char *name, void (*run)(void))
{
    cases[case_count].name = name;
    cases[case_count++].run = run;
}

long guest_show(const char *text, long value)
{
    printf("%s = %ld %s\n", text, value, value == -1 ? strerrorname_np(errno) : "");
    return value;
}

int guest_events(int fd, short events)
{
    struct pollfd entry = {fd, events, 0};
    poll(&entry, 1, events ? 20000 : 0);
    entry.events = POLLIN | POLLOUT | POLLRDHUP;
    poll(&entry, 1, 0);
    return entry.revents;
}

int guest_status(long pid)
{
    int status;
    return waitpid(pid, &status, 0) == pid ? status & ~WCOREFLAG : -1;
}

int64_t guest_now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

int64_t guest_now_ms(void)
{
    return guest_now_us() / 1000;
}

int main(int count, char **arguments)
{
    setvbuf(stdout, NULL, _IOLBF, 0);
    guest_argument = count > 2 ? arguments[2] : "";
    for (int i = 0; i < case_count && count > 1; i++) {
        if (strcmp(cases[i].name, arguments[1]) == 0) {
            cases[i].run();
            return 0;
        }
    }
    return 2;
}
