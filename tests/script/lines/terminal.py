# SPDX-License-Identifier: Apache-2.0
"""terminal.py PROGRAM: drives the prompt on a pseudo-terminal, with completion, history, Ctrl-C and Ctrl-D."""
import os
import pty
import re
import select
import sys
import termios
import time

UP, TAB, CTRL_C, CTRL_D = "\x1b[A", "\t", "\x03", "\x04"
PATIENCE_S = 120

pid, terminal = pty.fork()
if pid == 0:
    os.execve(sys.argv[1], [sys.argv[1], "replay", "-i"], {**os.environ, "TERM": "xterm", "LC_ALL": "C.UTF-8"})

unread = b""


def expect(pattern):
    """Consumes the output up to the match."""
    global unread
    deadline = time.monotonic() + PATIENCE_S
    while not (match := re.search(pattern.encode(), unread)):
        assert select.select([terminal], [], [], max(deadline - time.monotonic(), 0))[0], f"no {pattern!r} in {unread!r}"
        unread += os.read(terminal, 4096)
    unread = unread[match.end():]


def await_mode(is_editing):
    """libedit turns the terminal's own editing off while it reads a line."""
    deadline = time.monotonic() + PATIENCE_S
    while bool(termios.tcgetattr(terminal)[3] & termios.ICANON) == is_editing:
        assert time.monotonic() < deadline, f"the terminal's mode has not changed: {unread!r}"
        time.sleep(0.005)


def status():
    """Returns the state of the process, and its CPU time in ticks."""
    with open(f"/proc/{pid}/stat") as file:
        fields = file.read().rpartition(")")[2].split()
    return fields[0], int(fields[11]) + int(fields[12])


def interrupt_when(is_ready):
    """Ctrl-C does nothing between a read and a statement, which a person cannot hit but a test can."""
    deadline = time.monotonic() + PATIENCE_S
    while not is_ready(*status()):
        assert time.monotonic() < deadline, f"the process is not ready: {unread!r}"
        time.sleep(0.005)
    os.write(terminal, CTRL_C.encode())


def enter(keys, pattern):
    expect(r"\d+\.\d{3}s> ")
    await_mode(is_editing=True)
    os.write(terminal, keys.encode())
    expect(pattern)


enter(f"local old = c:await_l{TAB}()\r", r"eader\(\)")
enter(f"old:power{TAB}()\r", "m2 power off")
enter(f"old.al{TAB}\r", r"false\r\n")
enter("undo\r", r"taken back: old:power_off\(\)")
enter(f"{UP}{UP}\r", r"true\r\n")
enter(f"c:await_{TAB}", "await_applied  await_converged  await_healthy  await_leader")
expect("s> c:await_")
interrupt_when(lambda state, _: state == "S")
enter(f"c:client {{ timeout = 1*s, endp{TAB} = c[1] }}:get('k', {{ seriali{TAB} = true }})\r", 'get "k".* ← ok')
enter(f"for i = 1, 2 do\r{TAB}print('round', i){TAB}-- pasted\rend\r", r"(?s)\A(?:(?!await_leader).)*?round\s+2")
enter(f"{UP}\r", r"round\s+2")
enter('c:client():put("größe", 1)\r', 'put "größe" = "1" ← ok')

enter("old:crash() while true do sleep(1*ms) c:client():get('k') for _ = 1, 1e6 do end end\r", r"end end\r\n")
ticks_before = status()[1]
interrupt_when(lambda _, ticks: ticks > ticks_before + 10)
expect("error: interrupted")
enter("old.alive\r", r"true\r\n")

enter(CTRL_D, "held: ")
assert os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]) == 0
print("the terminal works")
