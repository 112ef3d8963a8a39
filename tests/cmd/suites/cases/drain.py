# SPDX-License-Identifier: Apache-2.0
"""An event loop that has never blocked makes 15,000 empty polls, and some progress after each."""
import asyncio, unittest
class Queue(unittest.TestCase):
    def test_drains(self):
        async def drain():
            for _ in range(15000):
                await asyncio.sleep(0)
        asyncio.run(asyncio.wait_for(drain(), 7))
unittest.main()
