"""Users of session_store.py. The argument names one."""
import os, signal, socket, sys
from time import monotonic, sleep

NAME, TTL, link = os.urandom(4).hex(), 5, None


def ask(verb, ttl=TTL):
    global link
    try:
        link = link or socket.create_connection(("a1", 7000), 1)
        link.sendall(f"{verb} {NAME} {ttl}\n".encode())
        return link.recv(1)[0] == ord("1")
    except (OSError, IndexError):
        link = None


def say(line):
    os.write(1, line.encode() + b"\n")


def acquire(ttl=TTL):
    while not ask("take", ttl):
        sleep(0.5)
    say("became leader")


def job():  # Flaw: it ignores failed renewals. It prints at a job's start and end, as the manual says.
    acquire()
    say("working")
    for _ in range(12):
        sleep(1)
        ask("renew")
    say("working")
    ask("free")
    sleep(1)


def second_term():  # Flaw: after one loss, it never renews again.
    sound()
    acquire()
    while True:
        say("working")
        sleep(1)


def sound(ttl=TTL):
    acquire(ttl)
    while True:
        sent = monotonic()
        if not ask("renew", ttl) or monotonic() > sent + 1:
            return
        say("working")
        sleep(1)


def stopping():  # Flaw: on SIGTERM, it frees the lock and then finishes its batch.
    def finish(*_):
        if ask("free"):
            for _ in range(3):
                sleep(1)
                say("working")
        sys.exit()
    signal.signal(signal.SIGTERM, finish)
    sound()


def session_sound():
    sound(0)


def session_flawed():  # Flaw: it reconnects, and works on without the lock.
    acquire(0)
    while True:
        ask("renew", 0)
        say("working")
        sleep(1)


def periodic():  # Sound: one attempt a minute.
    if ask("take", 30):
        say("became leader")
        say("working")
        sleep(2)
        say("working")
        ask("free")
    sleep(60)


while True:
    globals()[sys.argv[1]]()
