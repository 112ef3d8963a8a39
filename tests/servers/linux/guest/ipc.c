/* System V objects, named pipes, and what processes learn of each other's end. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/sem.h>
#include <sys/shm.h>

static long attachments(int id)
{
    struct shmid_ds status;
    return shmctl(id, IPC_STAT, &status) < 0 ? -1 : (long)status.shm_nattch;
}

CASE(segments)
{
    close(creat("key", 0600));
    key_t key = ftok("key", 'f');
    SHOW(shmget(key, 100, 0));
    SHOW(shmget(key, 0, IPC_CREAT | 0600));
    int id = shmget(key, 5000, IPC_CREAT | IPC_EXCL | 0600);
    SHOW(shmget(key, 5000, IPC_CREAT | IPC_EXCL | 0600));
    SHOW(shmget(key, 5001, 0));
    SHOW(shmget(key, 0, 0) == id);
    char *memory = shmat(id, NULL, 0);
    SHOW(shmat(id, memory, 0));
    SHOW(shmat(id, memory + 1, 0));
    SHOW(attachments(id));
    pid_t pid = fork();
    if (pid == 0) {
        memory[4999] = 7;
        _exit((int)attachments(id));
    }
    SHOW(guest_status(pid));
    SHOW(attachments(id));
    SHOW(shmdt(memory + 4096));
    SHOW(shmdt(memory));
    memory = shmat(id, NULL, SHM_RDONLY);
    SHOW(memory[4999]);
    struct shmid_ds status;
    SHOW(shmctl(id, IPC_STAT, &status));
    SHOW(status.shm_segsz + (status.shm_cpid == getpid()) + (status.shm_perm.uid == getuid()));
    status.shm_perm.mode = 0640;
    SHOW(shmctl(id, IPC_SET, &status) + shmctl(id, IPC_RMID, NULL) + shmctl(id, IPC_STAT, &status));
    SHOW(status.shm_perm.mode);
    SHOW(shmget(key, 0, 0));
    SHOW(munmap(memory, 5000));
    SHOW(attachments(id));
}

static int change(int id, int slot, int amount, int flags)
{
    return syscall(SYS_semop, id, &(struct sembuf){slot, amount, flags}, 1);
}

static void await_waiter(int id, int slot, int command)
{
    while (semctl(id, slot, command) == 0) {
        usleep(1000);
    }
}

CASE(semaphores)
{
    unsigned short values[2] = {1, 0};
    struct semid_ds status;
    SHOW(semget(IPC_PRIVATE, 0, 0600));
    int id = semget(IPC_PRIVATE, 2, 0600);
    SHOW(semctl(id, 0, SETALL, values));
    SHOW(semop(id, (struct sembuf[]){{0, -1, 0}, {1, -1, IPC_NOWAIT}}, 2));
    SHOW(semctl(id, 0, GETVAL));
    SHOW(semtimedop(id, &(struct sembuf){0, 0, 0}, 1, MILLISECONDS(2)));
    SHOW(change(id, 2, 1, 0));
    SHOW(change(id, 0, 32767, 0));
    SHOW(semctl(id, 0, SETVAL, 40000));
    SHOW(semctl(id, 2, GETVAL));
    pid_t pid = fork();
    if (pid == 0) {
        _exit(change(id, 0, -1, SEM_UNDO) || change(id, 1, -2, 0));
    }
    await_waiter(id, 1, GETNCNT);
    SHOW(semctl(id, 0, GETVAL) + 10 * semctl(id, 1, GETZCNT));
    SHOW(change(id, 1, 3, 0));
    SHOW(guest_status(pid));
    SHOW(semctl(id, 0, GETALL, values) + values[0] + 10 * values[1]);
    SHOW(semctl(id, 1, GETPID) == pid);
    SHOW(semctl(id, 0, IPC_STAT, &status) + status.sem_nsems);
    if ((pid = fork()) == 0) {
        _exit(change(id, 0, 0, 0) < 0 ? errno : 0);
    }
    await_waiter(id, 0, GETZCNT);
    SHOW(semctl(id, 0, IPC_RMID));
    SHOW(guest_status(pid));
    SHOW(change(id, 0, 1, 0));
}

CASE(named_pipes)
{
    CALL(mknod, "fifo", S_IFIFO | 0600, 0);
    SHOW(mkfifo("fifo", 0600));
    SHOW(open("fifo", O_WRONLY | O_NONBLOCK));
    int reader = open("fifo", O_RDONLY | O_NONBLOCK);
    SHOW(guest_events(reader, 0));
    SHOW(read(reader, guest_text, 9));
    int writer = open("fifo", O_WRONLY);
    SHOW(read(reader, guest_text, 9));
    SHOW(write(writer, "abc", 3) + close(writer));
    SHOW(guest_events(reader, 0));
    SHOW(close(reader));
    pid_t pid = fork();
    if (pid == 0) {
        _exit(write(open("fifo", O_WRONLY), "de", 2));
    }
    SHOW(read(reader = open("fifo", O_RDONLY), guest_text, 9));
    SHOW(guest_status(pid));
    SHOW(read(reader, guest_text, 9));
    SHOW(guest_events(open("fifo", O_RDWR), 0));

    int ends[2];
    SHOW(pipe2(ends, O_DIRECT | O_NONBLOCK));
    SHOW(write(ends[1], "abc", 3) + write(ends[1], "de", 2) + write(ends[1], "f", 1));
    SHOW(read(ends[0], guest_text, 9));
    SHOW(read(ends[0], guest_text, 1));
    SHOW(read(ends[0], guest_text, 9) + guest_text[0]);
    SHOW(pipe2(ends, O_NONBLOCK));
    SHOW(fcntl(ends[0], F_SETPIPE_SZ, 5000));
    SHOW(write(ends[1], guest_text, 20000));
    SHOW(fcntl(ends[1], F_SETPIPE_SZ, 1));
    SHOW(fcntl(ends[1], F_GETPIPE_SZ));
}

static int ready[2];

static void *fork_mortal(void *pid)
{
    if ((*(pid_t *)pid = fork()) == 0) {
        prctl(PR_SET_PDEATHSIG, SIGUSR1);
        _exit(write(ready[1], "x", 1) + pause());
    }
    return (void *)read(ready[0], guest_text, 1);
}

CASE(orphans)
{
    pthread_t thread;
    pid_t pid;
    int value;
    SHOW(prctl(PR_SET_PDEATHSIG, 99));
    SHOW(prctl(PR_GET_PDEATHSIG, &value) + value + pipe(ready));
    pthread_create(&thread, NULL, fork_mortal, &pid);
    pthread_join(thread, NULL);
    SHOW(guest_status(pid));
    SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1));
    if ((pid = fork()) == 0) {
        _exit(!fork_mortal(&pid));
    }
    SHOW(guest_status(pid));
    SHOW(wait(&value) > 0 ? value : -1);
}
