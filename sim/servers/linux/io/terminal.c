/* Pseudo-terminals, after pty(7), termios(3) and Linux's drivers/tty/n_tty.c.
 *
 *   master writes ──▶ signals, line editing ──▶ input ──▶ slave reads
 *                              │ echo
 *   master reads ◀── output ◀──┴── newline translation ◀── slave writes
 *
 * It is meant for a test that starts a program on a terminal, reads its output and types lines. Unlike Linux's, it passes
 * bytes on at once, lets background processes read and write, and has no flow control. Of the editing keys it knows erase,
 * kill and end-of-file. A read timeout (VTIME) and other ioctls are unsupported requests. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/io/terminal.h"

#include "sim/servers/linux/kernel.h"

#include <asm/ioctls.h>
#include <asm/termbits.h>

enum { LINE_BYTES_MAX = 4095, INPUT_BYTES = 4096, OUTPUT_BYTES = 65536, DELETE = 0x7f };

struct end {
    struct linux_file file;
    struct linux_terminal *terminal;
    struct end *next;
    bool is_master;
};

struct linux_terminal {
    struct linux_terminal *next;
    struct linux_kernel *kernel;
    uint32_t number;
    struct end *ends;
    bool has_master;
    bool is_locked;
    bool quotes_next;     /* After ^V. */
    bool has_lost_slaves; /* All that were open have been closed. */
    int session;          /* The one that it controls, or 0. */
    int foreground;       /* A process group of that session. */
    struct termios2 settings;
    uint16_t window[4];
    struct linux_queue line;  /* Being edited. */
    struct linux_queue input; /* What the slave can read. */
    struct linux_queue
        lengths; /* In canonical mode, a uint32_t for each line of `input`. End-of-file has 0. */
    struct linux_queue output;
};

static struct end *end_of(struct linux_file *file)
{
    return (struct end *)file;
}

static void notify(const struct linux_terminal *terminal, bool to_master, uint32_t events)
{
    for (struct end *end = terminal->ends; end; end = end->next) {
        if (end->is_master == to_master) {
            linux_file_notify(&end->file, events);
        }
    }
}

static void signal_processes(const struct linux_terminal *terminal, int pid, int group, int signal)
{
    for (struct linux_process *process = terminal->kernel->processes; process; process = process->next) {
        if (process->pid == pid || process->group == group) {
            linux_signal_send(process, NULL, signal, (struct linux_signal_origin){.code = SI_KERNEL});
        }
    }
}

/* --- the line discipline --- */

static bool is_canonical(const struct linux_terminal *terminal)
{
    return (terminal->settings.c_lflag & ICANON) != 0;
}

static void put_output(struct linux_terminal *terminal, uint8_t byte)
{
    bool adds_return = (terminal->settings.c_oflag & (OPOST | ONLCR)) == (OPOST | ONLCR);
    if (byte == '\n' && adds_return) {
        linux_queue_push(&terminal->output, "\r", 1);
    }
    linux_queue_push(&terminal->output, &byte, 1);
}

static void echo(struct linux_terminal *terminal, uint8_t byte)
{
    tcflag_t flags = terminal->settings.c_lflag;
    bool is_wanted = (flags & ECHO) || (byte == '\n' && (flags & ECHONL) && is_canonical(terminal));
    if (!is_wanted || terminal->output.size >= OUTPUT_BYTES) {
        return;
    }
    bool is_control = (byte < ' ' && byte != '\n' && byte != '\t') || byte == DELETE;
    if (is_control && (flags & ECHOCTL)) {
        put_output(terminal, '^');
        byte ^= 0x40;
    }
    put_output(terminal, byte);
}

static void discard_input(struct linux_terminal *terminal)
{
    linux_queue_release(&terminal->line);
    linux_queue_release(&terminal->input);
    linux_queue_release(&terminal->lengths);
}

static void end_line(struct linux_terminal *terminal)
{
    uint32_t length = (uint32_t)terminal->line.size;
    if (length > 0) {
        linux_queue_push(&terminal->input, terminal->line.front, length);
    }
    linux_queue_push(&terminal->lengths, &length, sizeof length);
    linux_queue_release(&terminal->line);
}

static void erase(struct linux_terminal *terminal, size_t count)
{
    for (; count > 0 && terminal->line.size > 0; count--) {
        terminal->line.size--;
        if (terminal->settings.c_lflag & ECHO) {
            linux_queue_push(&terminal->output, "\b \b", 3);
        }
    }
}

static bool is_key(const struct linux_terminal *terminal, uint8_t byte, int key)
{
    return byte != 0 && terminal->settings.c_cc[key] == byte;
}

static int signal_of(const struct linux_terminal *terminal, uint8_t byte)
{
    static const struct {
        int key;
        int signal;
    } keys[] = {{VINTR, SIGINT}, {VQUIT, SIGQUIT}, {VSUSP, SIGTSTP}};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0] && (terminal->settings.c_lflag & ISIG); i++) {
        if (is_key(terminal, byte, keys[i].key)) {
            return keys[i].signal;
        }
    }
    return 0;
}

static bool is_in_word(uint8_t byte)
{
    return byte == '_' || byte >= 0xc0 || (byte >= '0' && byte <= '9') ||
           ((byte | 0x20) >= 'a' && (byte | 0x20) <= 'z');
}

/* The last word, and what follows it. */
static size_t last_word_size(const struct linux_terminal *terminal)
{
    const uint8_t *line = terminal->line.front;
    size_t start = terminal->line.size;
    while (start > 0 && !is_in_word(line[start - 1])) {
        start--;
    }
    while (start > 0 && is_in_word(line[start - 1])) {
        start--;
    }
    return terminal->line.size - start;
}

static void add_to_line(struct linux_terminal *terminal, uint8_t byte)
{
    echo(terminal, byte);
    if (terminal->line.size < LINE_BYTES_MAX) {
        linux_queue_push(&terminal->line, &byte, 1);
    }
}

static void receive(struct linux_terminal *terminal, uint8_t byte)
{
    if (terminal->quotes_next) {
        terminal->quotes_next = false;
        add_to_line(terminal, byte);
        return;
    }

    bool is_extended = (terminal->settings.c_lflag & IEXTEN) != 0;
    int signal = signal_of(terminal, byte);
    if (byte == '\r' && (terminal->settings.c_iflag & ICRNL)) {
        byte = '\n';
    }

    if (signal != 0) {
        if (!(terminal->settings.c_lflag & NOFLSH)) {
            discard_input(terminal);
        }
        echo(terminal, byte);
        signal_processes(terminal, 0, terminal->foreground, signal);
    } else if (!is_canonical(terminal)) {
        echo(terminal, byte);
        linux_queue_push(&terminal->input, &byte, 1);
    } else if (is_key(terminal, byte, VERASE)) {
        erase(terminal, 1);
    } else if (is_extended && is_key(terminal, byte, VWERASE)) {
        erase(terminal, last_word_size(terminal));
    } else if (is_extended && is_key(terminal, byte, VLNEXT)) {
        terminal->quotes_next = true;
    } else if (is_key(terminal, byte, VKILL)) {
        erase(terminal, terminal->line.size);
    } else if (is_key(terminal, byte, VEOF)) {
        end_line(terminal);
    } else if (byte == '\n' || is_key(terminal, byte, VEOL)) {
        echo(terminal, byte);
        linux_queue_push(&terminal->line, &byte, 1);
        end_line(terminal);
    } else {
        add_to_line(terminal, byte);
    }
}

/* --- reading and writing --- */

static bool has_input(const struct linux_terminal *terminal)
{
    if (is_canonical(terminal)) {
        return terminal->lengths.size > 0;
    }
    return terminal->input.size >= linux_max(terminal->settings.c_cc[VMIN], 1);
}

static int64_t read_input(struct linux_terminal *terminal, struct linux_io *io)
{
    size_t size = io->size;
    uint32_t length = 0;
    if (!is_canonical(terminal)) {
        if (terminal->input.size < linux_min(terminal->settings.c_cc[VMIN], size)) {
            return -EAGAIN;
        }
    } else if (linux_queue_peek(&terminal->lengths, &length, sizeof length) == 0) {
        return -EAGAIN;
    } else if (length <= size) {
        size = length;
        linux_queue_pop(&terminal->lengths, sizeof length);
    } else {
        length -= (uint32_t)size;
        memcpy(terminal->lengths.front, &length, sizeof length);
    }

    size = linux_queue_peek(&terminal->input, io->bytes, size);
    linux_queue_pop(&terminal->input, size);
    notify(terminal, true, LINUX_WRITABLE);
    return (int64_t)size;
}

static int64_t terminal_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_terminal *terminal = end_of(file)->terminal;
    if (io->size == 0 || !terminal->has_master) {
        return 0;
    }
    if (!end_of(file)->is_master) {
        return read_input(terminal, io);
    }

    size_t size = linux_queue_peek(&terminal->output, io->bytes, io->size);
    if (size == 0) {
        return terminal->has_lost_slaves ? -EIO : -EAGAIN;
    }
    linux_queue_pop(&terminal->output, size);
    notify(terminal, false, LINUX_WRITABLE);
    return (int64_t)size;
}

static bool has_room(const struct end *end)
{
    if (end->is_master) {
        return end->terminal->input.size + end->terminal->lengths.size < INPUT_BYTES;
    }
    return end->terminal->output.size < OUTPUT_BYTES;
}

static int64_t terminal_write(struct linux_file *file, struct linux_io *io)
{
    const struct end *end = end_of(file);
    struct linux_terminal *terminal = end->terminal;
    if (!terminal->has_master) {
        return -EIO;
    }

    size_t count = 0;
    for (; count < io->size && has_room(end); count++) {
        if (end->is_master) {
            receive(terminal, io->bytes[count]);
        } else {
            put_output(terminal, io->bytes[count]);
        }
    }
    if (count == 0) {
        return io->size > 0 ? -EAGAIN : 0;
    }

    if (terminal->output.size > 0) {
        notify(terminal, true, LINUX_READABLE);
    }
    if (end->is_master && has_input(terminal)) {
        notify(terminal, false, LINUX_READABLE);
    }
    return (int64_t)count;
}

static uint32_t terminal_poll(struct linux_file *file)
{
    const struct end *end = end_of(file);
    const struct linux_terminal *terminal = end->terminal;
    if (!terminal->has_master) {
        return LINUX_READABLE | LINUX_WRITABLE | POLLERR | POLLHUP;
    }

    uint32_t events = has_room(end) ? LINUX_WRITABLE : 0;
    if (end->is_master ? terminal->output.size > 0 : has_input(terminal)) {
        events |= LINUX_READABLE;
    }
    if (end->is_master && terminal->has_lost_slaves) {
        events |= POLLHUP;
    }
    return events;
}

static size_t terminal_available(struct linux_file *file)
{
    const struct end *end = end_of(file);
    return end->is_master ? end->terminal->output.size : end->terminal->input.size;
}

/* --- opening and closing --- */

static void free_terminal(struct linux_terminal *terminal)
{
    struct linux_terminal **link = &terminal->kernel->terminals;
    while (*link != terminal) {
        link = &(*link)->next;
    }
    *link = terminal->next;
    discard_input(terminal);
    linux_queue_release(&terminal->output);
    free(terminal);
}

static void terminal_close(struct linux_file *file)
{
    struct end *end = end_of(file);
    struct linux_terminal *terminal = end->terminal;
    struct end **link = &terminal->ends;
    while (*link != end) {
        link = &(*link)->next;
    }
    *link = end->next;

    if (end->is_master) { /* A hang-up. */
        terminal->has_master = false;
        signal_processes(terminal, terminal->session, 0, SIGHUP);
        signal_processes(terminal, terminal->session, 0, SIGCONT);
        terminal->session = terminal->foreground = 0;
        notify(terminal, false, LINUX_ALL_EVENTS);
    } else if (terminal->ends && terminal->ends->is_master) { /* The master is the last in the list. */
        terminal->has_lost_slaves = true;
        notify(terminal, true, LINUX_ALL_EVENTS);
    }

    if (!terminal->ends) {
        free_terminal(terminal);
    }
    free(end);
}

static const struct linux_file_type terminal_type = {.mode = S_IFCHR,
                                                     .read = terminal_read,
                                                     .write = terminal_write,
                                                     .poll = terminal_poll,
                                                     .available = terminal_available,
                                                     .close = terminal_close};

static int add_end(struct linux_process *process, struct linux_terminal *terminal, bool is_master, int flags)
{
    struct end *end = linux_file_new(process->kernel, &terminal_type, sizeof *end, flags);
    end->terminal = terminal;
    end->is_master = is_master;
    end->next = terminal->ends;
    terminal->ends = end;
    terminal->has_lost_slaves = false;
    return linux_descriptor_add(process, &end->file, flags);
}

/* It gets the lowest free number, and the settings of Linux's tty_std_termios. */
static int open_master(struct linux_process *process, int flags)
{
    static const struct termios2 usual = {.c_iflag = ICRNL | IXON,
                                          .c_oflag = OPOST | ONLCR,
                                          .c_cflag = B38400 | CS8 | CREAD,
                                          .c_lflag = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE |
                                                     IEXTEN,
                                          .c_cc = "\003\034\177\025\004\0\1\0\021\023\032\0\022\017\027\026",
                                          .c_ispeed = 38400,
                                          .c_ospeed = 38400};
    uint32_t number = 0;
    struct linux_terminal **link = &process->kernel->terminals;
    for (; *link && (*link)->number == number; link = &(*link)->next) {
        number++;
    }

    struct linux_terminal *terminal = sim_allocate(sizeof *terminal);
    *terminal = (struct linux_terminal){.next = *link,
                                        .kernel = process->kernel,
                                        .number = number,
                                        .has_master = true,
                                        .is_locked = true,
                                        .settings = usual};
    *link = terminal;
    return add_end(process, terminal, true, flags);
}

static struct linux_terminal *controlling_terminal(const struct linux_process *process)
{
    struct linux_terminal *terminal = process->kernel->terminals;
    while (terminal && terminal->session != process->session) {
        terminal = terminal->next;
    }
    return terminal;
}

static bool maybe_acquire(struct linux_terminal *terminal, const struct linux_process *process)
{
    if (process->session == process->pid && terminal->session == 0 && !controlling_terminal(process)) {
        terminal->session = process->session;
        terminal->foreground = process->group;
    }
    return process->session == process->pid && terminal->session == process->session;
}

static int open_slave(struct linux_process *process, struct linux_terminal *terminal, int flags)
{
    if (terminal->is_locked) {
        return -EIO;
    }
    if (!(flags & O_NOCTTY) && (flags & O_ACCMODE) != O_WRONLY) {
        (void)maybe_acquire(terminal, process);
    }
    return add_end(process, terminal, false, flags);
}

static void slave_path(const struct linux_terminal *terminal, char path[32])
{
    (void)snprintf(path, 32, "/dev/pts/%u", terminal->number);
}

static struct linux_terminal *find_slave(const struct linux_kernel *kernel, const char *path)
{
    for (struct linux_terminal *terminal = kernel->terminals; terminal; terminal = terminal->next) {
        char own[32];
        slave_path(terminal, own);
        if (terminal->has_master && strcmp(own, path) == 0) {
            return terminal;
        }
    }
    return NULL;
}

uint32_t linux_terminal_mode(const struct linux_kernel *kernel, const char *path)
{
    if (strncmp(path, "/dev/", strlen("/dev/")) != 0) {
        return 0;
    }
    if (strcmp(path, "/dev/pts") == 0) {
        return S_IFDIR | 0755;
    }
    if (strcmp(path, "/dev/ptmx") == 0 || strcmp(path, "/dev/tty") == 0) {
        return S_IFCHR | 0666;
    }
    return find_slave(kernel, path) ? S_IFCHR | 0620 : 0;
}

int linux_terminal_open(struct linux_process *process, const char *path, int flags)
{
    if (strcmp(path, "/dev/ptmx") == 0) {
        return open_master(process, flags);
    }
    struct linux_terminal *terminal =
        strcmp(path, "/dev/tty") == 0 ? controlling_terminal(process) : find_slave(process->kernel, path);
    return terminal ? open_slave(process, terminal, flags) : -ENXIO;
}

bool linux_is_terminal(const struct linux_file *file)
{
    return file && file->type == &terminal_type;
}

void linux_terminal_path(const struct linux_file *file, char path[PATH_MAX])
{
    const struct end *end = (const struct end *)file;
    assert(linux_is_terminal(file));
    if (end->is_master) {
        (void)snprintf(path, PATH_MAX, "/dev/ptmx");
    } else {
        slave_path(end->terminal, path);
    }
}

void linux_terminal_leave(struct linux_process *process)
{
    struct linux_terminal *terminal = process->session == process->pid ? controlling_terminal(process) : NULL;
    if (terminal) {
        signal_processes(terminal, 0, terminal->foreground, SIGHUP);
        terminal->session = terminal->foreground = 0;
    }
}

/* --- ioctl --- */

static int change_settings(struct linux_thread *thread, struct linux_terminal *terminal, size_t size,
                           bool flushes)
{
    struct termios2 settings = terminal->settings;
    if (linux_copy_struct(thread, thread->arg[2].u64, &settings, size) < 0) {
        return -EFAULT;
    }
    if (!(settings.c_lflag & ICANON) && settings.c_cc[VTIME] != 0) {
        (void)linux_unsupported(thread->kernel, 0, "a terminal's read timeout");
    }
    if (flushes) {
        discard_input(terminal);
    }

    /* What has been typed stays readable in the other mode. */
    bool was_canonical = is_canonical(terminal);
    terminal->settings = settings;
    if (was_canonical && !is_canonical(terminal)) {
        end_line(terminal);
        linux_queue_release(&terminal->lengths);
    } else if (!was_canonical && is_canonical(terminal) && terminal->input.size > 0) {
        linux_queue_push(&terminal->lengths, &(uint32_t){(uint32_t)terminal->input.size}, sizeof(uint32_t));
    }
    notify(terminal, false, LINUX_READABLE);
    return 0;
}

static int resize(struct linux_thread *thread, struct linux_terminal *terminal)
{
    uint16_t window[4];
    int error = linux_copy_in(thread, thread->arg[2].u64, window, sizeof window);
    if (error == 0 && memcmp(window, terminal->window, sizeof window) != 0) {
        memcpy(terminal->window, window, sizeof window);
        signal_processes(terminal, 0, terminal->foreground, SIGWINCH);
    }
    return error;
}

static int set_foreground(struct linux_thread *thread, struct linux_terminal *terminal)
{
    int group = 0;
    if (linux_copy_in(thread, thread->arg[2].u64, &group, sizeof group) < 0) {
        return -EFAULT;
    }
    for (const struct linux_process *other = thread->kernel->processes; other; other = other->next) {
        if (other->group == group && other->session == terminal->session) {
            terminal->foreground = group;
            return 0;
        }
    }
    return -EPERM;
}

static int return_number(struct linux_thread *thread, int number)
{
    return linux_copy_out(thread, thread->arg[2].u64, &number, sizeof number);
}

static int64_t control_master(struct linux_thread *thread, struct linux_terminal *terminal, uint32_t request)
{
    int is_locked = 0;
    if (request == TIOCGPTN) {
        return return_number(thread, (int)terminal->number);
    }
    if (request == TIOCGPTPEER) {
        return open_slave(thread->process, terminal, thread->arg[2].i32);
    }
    if (linux_copy_in(thread, thread->arg[2].u64, &is_locked, sizeof is_locked) < 0) {
        return -EFAULT;
    }
    terminal->is_locked = is_locked != 0;
    return 0;
}

int64_t linux_terminal_control(struct linux_thread *thread)
{
    const struct end *end = end_of(thread->file);
    struct linux_terminal *terminal = end->terminal;
    uint32_t request = thread->arg[1].u32;
    bool is_own = terminal->session == thread->process->session;
    if (!terminal->has_master) {
        return -EIO;
    }

    switch (request) {
    case TIOCGPTN:
    case TIOCGPTPEER:
    case TIOCSPTLCK:
        return end->is_master ? control_master(thread, terminal, request) : -ENOTTY;
    case TCGETS:
        return linux_copy_out(thread, thread->arg[2].u64, &terminal->settings, sizeof(struct termios));
    case TCGETS2:
        return linux_copy_out(thread, thread->arg[2].u64, &terminal->settings, sizeof(struct termios2));
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
        return change_settings(thread, terminal, sizeof(struct termios), request == TCSETSF);
    case TCSETS2:
    case TCSETSW2:
    case TCSETSF2:
        return change_settings(thread, terminal, sizeof(struct termios2), request == TCSETSF2);
    case TIOCGWINSZ:
        return linux_copy_out(thread, thread->arg[2].u64, terminal->window, sizeof terminal->window);
    case TIOCSWINSZ:
        return resize(thread, terminal);
    case TIOCSCTTY:
        return maybe_acquire(terminal, thread->process) ? 0 : -EPERM;
    case TIOCGPGRP:
        return is_own || end->is_master ? return_number(thread, terminal->foreground) : -ENOTTY;
    case TIOCSPGRP:
        return is_own ? set_foreground(thread, terminal) : -ENOTTY;
    case TIOCGSID:
        return is_own || (end->is_master && terminal->session != 0) ? return_number(thread, terminal->session)
                                                                    : -ENOTTY;
    case TCSBRK: /* tcdrain: nothing is ever on its way. */
        return 0;
    case TCFLSH:
        if (thread->arg[2].i32 != TCOFLUSH && end->is_master) {
            linux_queue_release(&terminal->output);
        } else if (thread->arg[2].i32 != TCOFLUSH) {
            discard_input(terminal);
        }
        notify(terminal, !end->is_master, LINUX_WRITABLE);
        return 0;
    default:
        return linux_unsupported(thread->kernel, ENOTTY, "ioctl %#x on a terminal", request);
    }
}
