/* Every copy of the simulation inherits the descriptors, but only the newest copy runs, so no lock is needed. A
 * copy may end after reading ahead; the input buffer and the decoder are in shared memory so that those bytes are
 * not lost.
 *
 * Until debug_link_start, only the keeper process writes to gdb (see keep_waiting). Afterwards only the copies do. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/link.h"

#include "sim/base/exhaustion.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { KEEP_ALIVE_MS = 400, CONSOLE_PIECE_BYTES = 4096 };

/* One copy may read what the next one has to decode. */
struct input {
    struct gdb_decoder decoder;
    uint8_t bytes[4096];
    uint32_t size, used;
    bool skips_acks;
    bool is_started;
    off_t log_offset; /* Of what gdb has not got yet. */
};

static struct {
    int in, out;
    int keeper; /* Our end of a socket pair with the process that keeps gdb waiting. */
    int log;    /* Replaces standard error once gdb's pipe for it is shut, or -1. */
    struct input *input;
    FILE *console;
} link_state;

void *debug_shared_allocate(size_t size)
{
    void *memory =
        mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (memory == MAP_FAILED) {
        sim_out_of_memory();
    }
    return memory;
}

/* A failure shows at the next read. */
static void write_all(const void *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t more = write(link_state.out, (const uint8_t *)bytes + done, size - done);
        done = more >= 0 ? done + (size_t)more : errno == EINTR ? done : size;
    }
}

/* --- connecting --- */

/* The file's mode keeps other users out, and the peer's credentials are checked as well. */
static int accept_user(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    if (strlen(path) >= sizeof address.sun_path) {
        errno = ENAMETOOLONG;
        return -1;
    }
    memcpy(address.sun_path, path, strlen(path));
    int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    mode_t mask = umask(0177);
    bool is_bound = listener >= 0 && bind(listener, (struct sockaddr *)&address, sizeof address) == 0;
    (void)umask(mask);
    int fd = -1;
    if (is_bound && listen(listener, 1) == 0) {
        fprintf(stderr, "waiting for gdb: target remote %s\n", path);
        for (bool is_refused = true; is_refused;) {
            struct ucred peer = {0};
            fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
            is_refused =
                fd < 0 ? errno == EINTR
                       : getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}) != 0 ||
                             peer.uid != geteuid();
            if (is_refused && fd >= 0) {
                (void)close(fd);
            }
        }
    }
    int error = errno == EADDRINUSE ? EEXIST : errno;
    if (is_bound) {
        (void)unlink(path);
    }
    if (listener >= 0) {
        (void)close(listener);
    }
    errno = error;
    return fd;
}

/* gdb gives up after a few seconds of silence, and the run may take minutes to reach the moment. It skips
 * bytes between packets, so a process sends some until it is told to stop. */
static bool keep_waiting(void)
{
    int ends[2];
    pid_t parent = getpid();
    pid_t pid = socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0 ? fork() : -1;
    if (pid == 0) {
        while (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent &&
               poll(&(struct pollfd){ends[1], POLLIN, 0}, 1, KEEP_ALIVE_MS) <= 0) {
            write_all("\n", 1);
        }
        _exit(0);
    }
    if (pid > 0) {
        (void)close(ends[1]);
        link_state.keeper = ends[0];
    }
    return pid > 0;
}

static ssize_t write_console(void *cookie, const char *text, size_t size)
{
    (void)cookie;
    for (size_t done = 0; done < size; done += CONSOLE_PIECE_BYTES) {
        size_t piece = size - done < CONSOLE_PIECE_BYTES ? size - done : CONSOLE_PIECE_BYTES;
        debug_link_send("O", (struct base_bytes){(const uint8_t *)text + done, piece}, true);
    }
    return (ssize_t)size;
}

/* While gdb has the standard error of `target remote | COMMAND` open, it polls that after every byte that it
 * reads, which makes symbols take ten times as long. So messages go through the protocol instead. */
static int open_log(void)
{
    struct stat facts;
    int fd =
        fstat(STDERR_FILENO, &facts) == 0 && S_ISSOCK(facts.st_mode) ? memfd_create("log", MFD_CLOEXEC) : -1;
    return fd >= 0 && fcntl(fd, F_SETFL, O_APPEND) == 0 ? fd : -1;
}

void debug_link_adopt(void)
{
    if (link_state.input->is_started && link_state.log >= 0) {
        (void)dup2(link_state.log, STDOUT_FILENO);
        (void)dup2(link_state.log, STDERR_FILENO);
    }
}

void debug_link_flush(void)
{
    char text[CONSOLE_PIECE_BYTES];
    struct input *input = link_state.input;
    (void)fflush(NULL);
    for (ssize_t size;
         link_state.log >= 0 && (size = pread(link_state.log, text, sizeof text, input->log_offset)) > 0;) {
        input->log_offset += write_console(NULL, text, (size_t)size);
    }
}

static void on_broken_pipe(int signal)
{
    (void)signal;
}

bool debug_link_open(const char *socket_path)
{
    if (!socket_path && isatty(STDIN_FILENO)) {
        fputs("faultline replay: --gdb speaks gdb's protocol on standard input, which is a terminal; use "
              "`faultline debug`, gdb's `target remote | COMMAND`, or --gdb-socket\n",
              stderr);
        return false;
    }
    link_state.in = socket_path ? accept_user(socket_path) : STDIN_FILENO;
    link_state.out = socket_path ? link_state.in : fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    link_state.input = debug_shared_allocate(sizeof *link_state.input);
    link_state.log = socket_path ? -1 : open_log();
    link_state.console = fopencookie(NULL, "w", (cookie_io_functions_t){.write = write_console});
    (void)sigaction(SIGPIPE, &(struct sigaction){.sa_handler = on_broken_pipe}, NULL);
    if (link_state.out < 0 || !link_state.console ||
        (!socket_path && dup2(STDERR_FILENO, STDOUT_FILENO) < 0) || !keep_waiting()) {
        fprintf(stderr, "faultline replay: cannot serve gdb on %s: %s\n",
                socket_path ? socket_path : "standard input", strerror(errno));
        return false;
    }
    return true;
}

void debug_link_start(void)
{
    char byte = 0;
    assert(!link_state.input->is_started);
    link_state.input->is_started = true;
    /* The end of the stream shows that the keeper has exited, and cannot write into a packet. */
    (void)!write(link_state.keeper, &byte, 1);
    while (read(link_state.keeper, &byte, 1) < 0 && errno == EINTR) {
    }
    (void)fflush(NULL);
    if (link_state.log >= 0) {
        (void)shutdown(STDERR_FILENO, SHUT_WR);
    }
    debug_link_adopt();
}

/* --- input --- */

static bool fill(void)
{
    struct input *input = link_state.input;
    ssize_t size;
    assert(input->used == input->size);
    while ((size = read(link_state.in, input->bytes, sizeof input->bytes)) < 0 && errno == EINTR) {
    }
    input->used = 0;
    input->size = size > 0 ? (uint32_t)size : 0;
    return size > 0;
}

bool debug_link_receive(struct gdb_request *request)
{
    struct input *input = link_state.input;
    assert(input->is_started);
    assert(input->used <= input->size);
    while (input->used < input->size || fill()) {
        enum gdb_input found = gdb_decode(&input->decoder, input->bytes[input->used++]);
        if ((found == GDB_PACKET || found == GDB_DAMAGED) && !input->skips_acks) {
            write_all(found == GDB_PACKET ? "+" : "-", 1);
        } else if (found == GDB_DAMAGED) {
            debug_link_reply("E01");
        }
        if (found == GDB_PACKET) {
            gdb_parse(request,
                      (struct base_bytes){(const uint8_t *)input->decoder.data, input->decoder.size});
            return true;
        }
    }
    return false;
}

enum gdb_request_kind debug_link_poll(void)
{
    struct input *input = link_state.input;
    struct pollfd waiting = {link_state.in, POLLIN | POLLRDHUP, 0};
    bool is_ready = poll(&waiting, 1, 0) == 1;
    if (!input->is_started) { /* Its first request waits. */
        return is_ready && (waiting.revents & (POLLHUP | POLLRDHUP)) ? GDB_KILL : GDB_UNKNOWN;
    }
    assert(input->used <= input->size);
    if (input->used == input->size && is_ready && !fill()) {
        return GDB_KILL;
    }
    while (input->used < input->size && input->bytes[input->used] != '$') {
        if (gdb_decode(&input->decoder, input->bytes[input->used++]) == GDB_INTERRUPT) {
            return GDB_STOP_REASON;
        }
    }
    return GDB_UNKNOWN;
}

void debug_link_skip_acks(void)
{
    link_state.input->skips_acks = true;
}

/* --- output --- */

void debug_link_send(const char *text, struct base_bytes bytes, bool as_hex)
{
    struct base_buffer packet = {.allocator = &sim_memory};
    assert(link_state.input->is_started);
    gdb_encode(&packet, text, bytes, as_hex);
    write_all(packet.data, packet.size);
    base_buffer_release(&packet);
}

void debug_link_reply(const char *format, ...)
{
    char text[512];
    va_list list;
    va_start(list, format);
    (void)vsnprintf(text, sizeof text, format, list);
    va_end(list);
    debug_link_send(text, (struct base_bytes){0}, false);
}

FILE *debug_link_console(void)
{
    return link_state.input->is_started ? link_state.console : stderr;
}
