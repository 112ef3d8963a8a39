# SPDX-License-Identifier: Apache-2.0
"""Each check passes on Linux. Name one as the argument."""
import mmap, os, resource, signal, sys, time

def timeout():
    signal.signal(signal.SIGALRM, lambda *_: sys.exit(0))
    signal.setitimer(signal.ITIMER_REAL, 0.005)
    for _ in range(10_000_000):
        pass

def cpu():
    before = time.process_time()
    sum(range(5_000_000))
    return time.process_time() - before > 0.001

def resident():
    pages = lambda: int(open("/proc/self/statm").read().split()[1])
    before = pages()
    cache = b"x" * (32 << 20)
    return pages() > before

def affinity():
    one = {min(os.sched_getaffinity(0))}
    os.sched_setaffinity(0, one)
    return os.sched_getaffinity(0) == one

def limit():
    resource.setrlimit(resource.RLIMIT_AS, (1 << 30, 1 << 30))
    try:
        mmap.mmap(-1, 2 << 30)
    except OSError:
        return True

sys.exit(not globals()[sys.argv[1]]())
