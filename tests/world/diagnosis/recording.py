# SPDX-License-Identifier: Apache-2.0
"""What `replay -v` has printed about a run, as a model that shares no code with sim/world/diagnosis.

Times are seconds. A diagnosis cuts them to milliseconds, so a printed time stands for the millisecond that it begins.
"""
import re
from collections import namedtuple

Event = namedtuple("Event", "time machine kind text")
Call = namedtuple("Call", "client text sent returned reply")
TICK = 0.001
NEVER = float("inf")
EVENT = re.compile(r" *(\d+\.\d{9})s  (\S+) +(.{14}\S*) +(.*)")


class Recording:
    def __init__(self, output, script):
        self.script = [""] + script.splitlines()
        self.events = [Event(float(found[1]), found[2], found[3].strip(), found[4])
                       for found in map(EVENT.fullmatch, output.splitlines()) if found]
        self.end = float(re.search(r"^at (\d+\.\d+)s of simulated time", output, re.M)[1])
        self.events = [event for event in self.events if event.time <= self.end]
        self.members = sorted({event.machine for event in self.events if event.kind == "start"})

    def find(self, machine, kinds, pattern=""):
        return [event for event in self.events
                if machine in (None, event.machine) and event.kind in kinds and re.search(pattern, event.text)]

    def happens(self, machine, kinds, pattern, time):
        return any(time <= event.time + 1e-9 < time + TICK for event in self.find(machine, kinds, pattern))

    def last(self, machine, kinds, time, pattern=""):
        earlier = [event for event in self.find(machine, kinds, pattern) if event.time <= time]
        return earlier[-1] if earlier else None

    def line_time(self, line):
        """Each generated line begins with a note of its number."""
        return self.find(None, ("note",), f"^note: line {line}$")[0].time

    def is_up(self, member, time):
        last = self.last(member, ("start", "restart", "crash", "power off", "stopped", "exit"), time)
        return last is not None and last.kind in ("start", "restart")

    def is_paused(self, machine, time):
        last = self.last(machine, ("pause", "resume", "restart"), time)
        return last is not None and last.kind == "pause"

    def is_cut(self, a, b, time):
        states = [self.last("world", ("cut", "heal"), time, f" {one} to {other}$") for one, other in ((a, b), (b, a))]
        return any(state and state.kind == "cut" for state in states)

    def role(self, member, time):
        """The text of the member's last role, or "" if it has shown none since it started."""
        last = self.last(member, ("role", "start", "restart"), time)
        return last.text if last and last.kind == "role" and self.is_up(member, time) else ""

    def available(self, member, time):
        """An upper bound: a member that waits for its disk is not available either."""
        return sum(self.is_up(peer, time) and not self.is_paused(peer, time) and not self.is_cut(member, peer, time)
                   for peer in self.members)

    def calls(self, text):
        """The clients of the generated scripts have one request open at a time."""
        for request in self.find(None, ("invoke",)):
            if request.text == text:
                later = self.events[self.events.index(request):]
                reply = next((event for event in later if event.kind == "return" and event.machine == request.machine), None)
                yield Call(request.machine, text, request.time, reply.time if reply else NEVER, reply.text if reply else "")
