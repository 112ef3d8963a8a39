# SPDX-License-Identifier: Apache-2.0
"""A random walk through a replay: walk.py PROGRAM SEED ACTIONS REPLAY-ARGUMENT...

It speaks gdb's protocol, sets breakpoints and watchpoints, steps and goes back. Going back must restore the
registers of an earlier stop, and the run must end with the report and the digest of a plain replay.
"""
import random
import re
import struct
import subprocess
import sys

RSP, RIP = 7, 16


class Walk:
    def __init__(self, command, seed):
        self.random = random.Random(seed)
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.console = ""
        self.pending = b""
        self.addresses = set()  # Of instructions.
        self.counts = dict.fromkeys(("steps", "hits", "writes", "reversals", "moves", "copies"), 0)
        self.thread = None
        self.is_at_end = False
        self.ask("QStartNoAckMode")
        self.ask("QPassSignals:4;8;a;b")  # The JVM faults on purpose.
        self.take(self.ask("?").replace("T05", "T00"))

    def ask(self, text):
        self.process.stdin.write(f"${text}#{sum(text.encode()) % 256:02x}".encode())
        self.process.stdin.flush()
        while True:
            while not (found := re.search(rb"\$([^#]*)#..", self.pending, re.S)):
                more = self.process.stdout.read1(65536)
                assert more, f"no reply to {text}: {self.console}{self.process.stderr.read().decode()}"
                self.pending += more
            self.pending, reply = self.pending[found.end():], found[1].decode("latin-1")
            if reply == "OK" or not reply.startswith("O"):
                assert "diverged" not in self.console, self.console
                return reply
            self.console += bytes.fromhex(reply[1:]).decode(errors="replace")

    def monitor(self, command):
        self.console = ""
        assert self.ask("qRcmd," + command.encode().hex()) == "OK"
        return self.console

    def take(self, reply):
        """Notes a stop, and returns its thread, time and general registers."""
        assert reply.startswith("T"), reply
        self.reply = reply
        self.thread = re.search(r"thread:(\w+)", reply)[1]
        self.is_at_end = "replaylog:end" in reply
        self.registers = struct.unpack_from("<17Q", bytes.fromhex(self.ask("g")))
        if self.thread != "1":
            self.addresses.add(self.registers[RIP])
        return self.thread, self.monitor("when"), self.registers

    def step(self):
        self.counts["steps"] += 1
        return self.take(self.ask(f"vCont;s:{self.thread};c"))

    def step_back(self):
        self.counts["reversals"] += 1
        self.ask(f"Hc{self.thread}")
        return self.take(self.ask("bs"))

    def go_to(self, moment):
        self.counts["moves"] += 1
        self.monitor(f"at {moment}")
        while "exec:" in (reply := self.ask("vCont;c")):
            pass
        self.take(reply)

    def wake(self):
        """Runs until any thread returns from its system call."""
        points = set()
        for thread in re.findall(r'id="(\w+)"', self.ask("qXfer:threads:read::0,ffff")):
            self.ask(f"Hg{thread}")
            address = struct.unpack_from("<17Q", bytes.fromhex(self.ask("g")))[RIP]
            points |= {f"0,{address:x},1"}
        for point in points:
            self.ask("Z" + point)
        for _ in range(self.random.randrange(1, 20)):
            if not self.is_at_end:
                self.take(self.ask("vCont;c"))
        for point in points:
            self.ask("z" + point)

    def is_stepping(self):
        return self.reply.startswith("T05") and not self.is_at_end

    def step_and_return(self):
        stops = [self.take(self.reply)]
        for _ in range(self.random.randrange(1, 150)):
            if self.is_stepping():
                stops.append(self.step())
        if not self.is_stepping():
            return
        # After a system call, the way back leads to the call's instruction, which is the stop before.
        for expected in stops[-2::-1][:self.random.randrange(1, 4)]:
            assert self.step_back() == expected, "a step back differs"

    def hit_and_return(self, points, kind):
        for point in points:
            assert self.ask("Z" + point) == "OK"
        stops = []
        for _ in range(self.random.randrange(2, 6)):
            if not self.is_at_end:
                stop = self.take(self.ask("vCont;c"))
                stops += [stop] if kind in self.reply else []
        self.counts["hits" if kind == "swbreak" else "writes"] += len(stops)
        if kind == "swbreak":
            for expected in (stops if self.is_at_end else stops[:-1])[::-1][:2]:
                self.counts["reversals"] += 1
                assert self.take(self.ask("bc")) == expected, "an earlier hit differs"
        elif stops and not self.is_at_end:
            self.counts["reversals"] += 1
            self.take(self.ask("bc"))
            assert kind in self.reply, self.reply
            assert self.take(self.ask("vCont;c")) == stops[-1], "the write differs when it is repeated"
        for point in points:
            assert self.ask("z" + point) == "OK"
        if stops and kind == "swbreak" and self.random.random() < 0.5:
            here = self.take(self.reply)
            self.step_back()
            if "replaylog" not in self.reply:
                assert self.step() == here, "a step back and forth differs"

    def act(self, choice, machines, start, end):
        if not self.is_at_end and not self.is_stepping():
            self.wake()
        if self.is_at_end or self.thread == "1" or choice < 0.15:
            self.go_to(f"{self.random.choice(machines)}@{self.random.uniform(start, end):.6f}s")
        elif choice < 0.2:
            self.go_to(self.random.choice(self.monitor("processes").splitlines()).split()[0])
        elif choice < 0.45:
            self.step_and_return()
        elif choice < 0.75:
            known = sorted(address for address in self.addresses if self.is_breakable(address))
            chosen = self.random.sample(known, min(len(known), self.random.randrange(1, 4)))
            self.hit_and_return([f"0,{address:x},1" for address in chosen], "swbreak")
        elif choice < 0.93:
            address = (self.registers[RSP] & ~7) - 8 * self.random.randrange(0, 8)
            self.hit_and_return([f"2,{address:x},8"], "watch")
        else:
            self.counts["copies"] += 1
            assert "cannot" not in self.monitor(self.random.choice(("stacks", "run rm -r /data/*"))), self.console

    def is_breakable(self, address):
        """Not in the vDSO, nor in the loader, where some breakpoints work only forwards."""
        return address >> 32 != 0x6000 and not 0 <= address - self.loader < 0x40000

    def learn_program(self):
        """Forgets the addresses of another program."""
        program = self.ask("qXfer:exec-file:read::0,fff")
        if program != getattr(self, "program", None):
            self.addresses = set()
        self.program = program
        vector = re.sub("}(.)", lambda pair: chr(ord(pair[1]) ^ 32), self.ask("qXfer:auxv:read::0,fff"), flags=re.S)
        words = dict(struct.iter_unpack("<QQ", vector[1:].encode("latin-1"))) if vector[0] == "l" else {}
        self.loader = words.get(7, 0)

    def finish(self):
        while not (reply := self.ask("vCont;c")).startswith("W"):
            assert "exec:" in reply or "replaylog:end" in reply or reply.startswith(("T00", "T06")), reply
        return self.process.wait(), self.process.stderr.read().decode()


def main():
    program, seed, action_count, *arguments = sys.argv[1:]
    command = [program, "replay", *arguments, "--seed", seed]
    plain = subprocess.run(command, capture_output=True, text=True, check=False)
    assert re.search(r"digest [0-9a-f]{32}", plain.stdout), plain.stdout + plain.stderr
    end = float(re.search(r"([0-9.]+)s of simulated time", plain.stdout)[1])
    start = max(0.0, end - 8)
    walk = Walk([*command, "--gdb", f"m1@{start:.6f}s"], seed)
    machines = sorted({line.split(":")[0] for line in walk.monitor("processes").splitlines() if line[0] == "m"})
    for number in range(int(action_count)):
        walk.learn_program()
        choice = (0.3, 0.6, 0.6)[number] if number < 3 else walk.random.random()  # Each walk steps and breaks.
        walk.act(choice, machines, start, end)
    status, report = walk.finish()
    assert status == plain.returncode and report.endswith(plain.stdout), f"expected\n{plain.stdout}found\n{report}"
    print(f"seed {seed}:", *(f"{count} {name}" for name, count in walk.counts.items()))


main()
