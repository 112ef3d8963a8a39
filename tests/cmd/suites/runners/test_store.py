# SPDX-License-Identifier: Apache-2.0
"""A suite for runner_table.sh, which describes MODE. Both pytest and unittest run it."""
import os
import unittest

MODE = os.environ["MODE"]


@unittest.skipIf(MODE == "skipped", "needs a store")
class Store(unittest.TestCase):
    def test_issue101(self):
        self.assertIn(MODE, ("sound", "quit", "end"), "an accepted bug")

    def test_issue202(self):
        if MODE == "new":
            print("waiting...", end="")
            raise KeyError("a new bug")
        if MODE == "crash":
            os.abort()
        if MODE == "exit":
            os._exit(1)
        if MODE == "quit":
            os._exit(0)
        if MODE in ("end", "known-end"):
            import pytest
            pytest.exit("no store" * int(os.environ.get("LENGTH", 1)), returncode=int(MODE != "end"))
        self.assertFalse(MODE == "flaky" and os.cpu_count() == 4)
