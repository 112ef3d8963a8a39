# SPDX-License-Identifier: Apache-2.0
"""release_site.py FOLDER: serves the folder on loopback, and prints its port.

If FOLDER/next_status exists, the next request gets the status in it, or no answer for "hold".
"""
import http.server
import os
import pathlib
import sys


class Handler(http.server.SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        order = pathlib.Path("next_status")
        if not order.exists():
            super().do_GET()
            return
        status = order.read_text().strip()
        order.unlink()
        if status == "hold":
            self.rfile.read(1)
        else:
            self.send_error(int(status))


os.chdir(sys.argv[1])
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
print("listening on port", server.server_address[1])
server.serve_forever()
