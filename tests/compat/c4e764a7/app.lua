-- Is my lock safe? Copies of a program compete for a lock, while faults hit the holder, the waiters and the store.
-- The program prints "became leader" when it gets the lock, and "working" for each step, or "working 17" with a
-- fencing token. It finds the store's addresses in HOSTS. To test yours, name it here and with --program.
lock_check {
  "lead.sh",
  -- accept = "needs fencing", -- For a lock that only saves work.
}
