/* Stopping and continuing processes, and pseudo-terminals. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/ioctl.h>
#include <termios.h>

/* The child copies one byte from `from` to `to`, and exits. */
static pid_t fork_copier(int from, int to)
{
    pid_t pid = fork();
    if (pid == 0) {
        _exit(read(from, guest_text, 1) == 1 && write(to, guest_text, 1) == 1 ? 7 : 1);
    }
    return pid;
}

CASE(stopping)
{
    int in[2];
    int out[2];
    int status = 0;
    siginfo_t info = {0};
    SHOW(pipe(in) + pipe(out));
    pid_t pid = fork_copier(in[0], out[1]);

    SHOW(kill(pid, SIGSTOP));
    SHOW(waitid(P_PID, (id_t)pid, &info, WSTOPPED | WNOWAIT));
    SHOW(info.si_code == CLD_STOPPED && info.si_status == SIGSTOP);
    SHOW(waitpid(pid, &status, WNOHANG));
    SHOW(waitpid(pid, &status, WUNTRACED) == pid);
    SHOW(status);
    SHOW(waitpid(pid, &status, WUNTRACED | WNOHANG));
    SHOW(kill(pid, SIGCONT));
    SHOW(waitpid(pid, &status, WCONTINUED) == pid);
    SHOW(status);

    /* In a group of its own, whose parent could continue it. Its read goes on afterwards. */
    SHOW(setpgid(pid, pid));
    SHOW(kill(pid, SIGTSTP));
    SHOW(waitpid(pid, &status, WUNTRACED) == pid);
    SHOW(status);
    SHOW(write(in[1], "x", 1));
    SHOW(poll(&(struct pollfd){out[0], POLLIN, 0}, 1, 30));
    SHOW(kill(pid, SIGCONT));
    SHOW(read(out[0], guest_text, 1));
    SHOW(guest_status(pid));

    pid = fork();
    if (pid == 0) {
        _exit(raise(SIGSTOP));
    }
    SHOW(waitpid(pid, &status, WUNTRACED) == pid);
    SHOW(kill(pid, SIGKILL));
    SHOW(guest_status(pid));

    pid = fork();
    if (pid == 0) { /* Its group is orphaned, so this signal is discarded. */
        _exit(setsid() > 0 && raise(SIGTSTP) == 0 ? 3 : 1);
    }
    SHOW(guest_status(pid));
    SHOW(waitid(P_ALL, 0, &info, WNOHANG));
}

/* Linux passes bytes on in the background, so this reads until it has them all. */
static void show_read(int fd, size_t size)
{
    for (size_t i = 0; i < size && read(fd, guest_text, 1) == 1; i++) {
        printf("%02x ", (unsigned char)guest_text[0]);
    }
    putchar('\n');
}

static int open_terminal(int *slave)
{
    int master = posix_openpt(O_RDWR | O_NOCTTY);
    SHOW(open(ptsname(master), O_RDWR | O_NOCTTY));
    SHOW(grantpt(master) + unlockpt(master));
    *slave = open(ptsname(master), O_RDWR | O_NOCTTY);
    return master;
}

/* Returns once the child has made the terminal its own, and waits for a signal. */
static pid_t fork_session(int master, int slave)
{
    pid_t pid = fork();
    if (pid == 0) {
        (void)signal(SIGINT, SIG_DFL);
        (void)signal(SIGHUP, SIG_DFL);
        close(master);
        if (setsid() > 0 && open("/dev/tty", O_RDWR) < 0 && ioctl(slave, TIOCSCTTY, 0) == 0 &&
            tcgetpgrp(slave) == getpid() && write(open("/dev/tty", O_RDWR), "!", 1) == 1) {
            pause();
        }
        _exit(write(slave, "?", 1) == 1);
    }
    show_read(master, 1);
    return pid;
}

CASE(terminals)
{
    int slave = 0;
    int master = open_terminal(&slave);
    struct termios settings;
    struct winsize window = {0};
    SHOW(isatty(slave));
    SHOW(strcmp(ttyname(slave), ptsname(master)));
    SHOW(tcgetattr(slave, &settings));
    printf("%x %x %x %x\n", settings.c_iflag, settings.c_oflag, settings.c_cflag, settings.c_lflag);
    SHOW(ioctl(master, TIOCSWINSZ, &(struct winsize){.ws_row = 24, .ws_col = 80}));
    SHOW(ioctl(slave, TIOCGWINSZ, &window) + window.ws_col);
    SHOW(tcgetpgrp(slave));

    SHOW(write(slave, "a\nb", 3));
    show_read(master, 4);
    SHOW(write(master, "ax\177b\rc\4\4", 8));
    show_read(master, 9);
    SHOW(read(slave, guest_text, 2));
    SHOW(read(slave, guest_text, 100));
    SHOW(read(slave, guest_text, 100));
    SHOW(read(slave, guest_text, 100));

    struct termios raw = settings;
    cfmakeraw(&raw);
    SHOW(tcsetattr(slave, TCSANOW, &raw));
    SHOW(write(master, "\3\r", 2));
    show_read(slave, 2);
    SHOW(tcsetattr(slave, TCSAFLUSH, &settings));

    pid_t pid = fork_session(master, slave);
    SHOW(write(master, "\3", 1));
    SHOW(guest_status(pid));
    show_read(master, 2);
    SHOW(close(slave));
    SHOW(guest_events(master, POLLHUP) & POLLHUP);
    SHOW(read(master, guest_text, 1));
    SHOW(close(master));

    master = open_terminal(&slave);
    pid = fork_session(master, slave);
    SHOW(close(master));
    SHOW(guest_status(pid));
    SHOW(read(slave, guest_text, 1));
    SHOW(write(slave, "x", 1));
}
