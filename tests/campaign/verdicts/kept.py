# SPDX-License-Identifier: Apache-2.0
"""kept.py PROGRAM: once a failure has been seen, nothing that happens to the campaign afterwards makes it pass.

kept.sh prepares the folder. At a drawn moment, the test freezes the campaign's worker and lets the deadline pass, or sends
a signal, or kills that worker. No result depends on the speed of the host:

- In a comparison, the first seed holds and the second differs. Each further run adds a file to the cache, which thus shows
  when the difference has been seen, and when it has been confirmed.
- Other campaigns show nothing of their runs. There only the first seed fails, so no moment is too early."""
import os
import random
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

PROGRAM = sys.argv.pop(1)
IS_DEEP = os.environ.get("FAULTLINE_DEEP") == "1"
DRIVER = ["--server", "unchecked.lua"]
COMPARISON = ["run", "compared.lua", "--server-binary", "new/kv", "--base-binary", "kv", *DRIVER]

# The command, and for a comparison the least and the most cached runs: two of the base, six that confirm, and then those
# that shorten.
KINDS = {
    "confirmation": (COMPARISON, (3, 6)),
    "shortening": (COMPARISON, (9, 14)),
    "core": (["run", "store.lua"], None),
    "core, verify": (["run", "store.lua", "--verify"], None),
    "fuzz": (["fuzz", "store.lua"], None),
    "external core": (["run", "store.lua", "--core", "./core.so"], None),
    "exhaust": (["run", "store.lua", "--exhaust", "crash", "--seed", "1"], None),
    "driver": (["run", "store.lua", *DRIVER], None),
    "driver, verify": (["run", "store.lua", "--verify", *DRIVER], None),
    "applications": (["fuzz", "app.lua", "--program", "sleep"], None),
    "test": (["test", "--reduce", "0s"], None),
}
DISTURBANCES = ["deadline", "signal", "crash"]


def send_to_workers(campaign, number):
    try:
        for pid in Path(f"/proc/{campaign.pid}/task/{campaign.pid}/children").read_text().split():
            os.kill(int(pid), number)
    except (FileNotFoundError, ProcessLookupError):
        pass  # It has just ended by itself.


def await_moment(campaign, cache, stages, draw):
    if not stages:
        time.sleep(draw.uniform(0.01, 0.2))
        return
    stage = draw.randint(*stages)
    while sum(1 for _ in cache.glob("faultline/answers/*")) < stage and campaign.poll() is None:
        time.sleep(0.002)


class Kept(unittest.TestCase):
    def attempt(self, kind, disturbance, draw, seconds):
        """Returns the status and the output, or None if the deadline came before a difference was seen."""
        words, stages = KINDS[kind]
        words = [*words, "--jobs", "1"]
        words += ["--time", f"{seconds}s"] if disturbance == "deadline" else [] if "--seed" in words else ["--seeds", "2"]
        words += ["--known", "unrelated.txt"] if draw.random() < 0.5 else []
        words += ["--", "false"] if kind == "test" else []

        cache, began = Path(f"cache{draw.random()}").absolute(), time.monotonic()
        with open("said", "w+", errors="replace") as out:
            campaign = subprocess.Popen([PROGRAM, *words], stdout=out, stderr=out, env={**os.environ, "XDG_CACHE_HOME": str(cache)})
            await_moment(campaign, cache, stages, draw)
            is_late = disturbance == "deadline" and time.monotonic() - began >= seconds

            if campaign.poll() is None:
                send_to_workers(campaign, signal.SIGKILL if disturbance == "crash" else signal.SIGSTOP)
            if disturbance == "signal":
                campaign.send_signal(draw.choice([signal.SIGINT, signal.SIGTERM, signal.SIGHUP]))
            thaw = began + seconds + 0.5 if disturbance == "deadline" else time.monotonic() + 0.3
            while campaign.poll() is None:
                time.sleep(0.02)
                if time.monotonic() > thaw:  # A frozen worker cannot end.
                    send_to_workers(campaign, signal.SIGCONT)

            out.seek(0)
            return None if stages and is_late else (campaign.returncode, out.read())

    def test_a_failure_stays(self):
        first = int(os.environ.get("FAULTLINE_LAW_SEED", "1")) - 1
        for seed in range(first, first + (10 if IS_DEEP else 1)):
            draw = random.Random(seed)
            for number, (kind, (_, stages)) in enumerate(KINDS.items()):
                for disturbance in DISTURBANCES if IS_DEEP or stages else [DISTURBANCES[number % 3]]:
                    with self.subTest(seed=seed, kind=kind, disturbance=disturbance):
                        attempts = (self.attempt(kind, disturbance, draw, seconds) for seconds in (1, 4, 16, 64))
                        status, output = next(result for result in attempts if result)
                        self.assertNotEqual(0, status, output)
                        if kind == "shortening":
                            self.assertEqual(1, status, output)
                        if kind == "shortening" or (stages and disturbance != "signal"):  # --resume would confirm it.
                            self.assertIn("the builds differ: get", output)


unittest.main()
