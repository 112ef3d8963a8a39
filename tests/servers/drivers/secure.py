#!/usr/bin/python3 -IS
"""A key-value store over HTTPS. Its argument says whether it demands a client's certificate, or refuses ours."""
import http.server
import ssl
import sys

store = {}


class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self, status, body=b""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_PUT(self):
        store[self.path] = self.rfile.read(int(self.headers["Content-Length"]))
        self.reply(200)

    def do_GET(self):
        self.reply(200 if self.path in store else 404, store.get(self.path, b""))


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain("/etc/tls/cert.pem", "/etc/tls/key.pem")
context.verify_mode = ssl.CERT_OPTIONAL
if sys.argv[1] == "demands":
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations("/etc/tls/ca.pem")
server = http.server.HTTPServer(("", 8443), Handler)
server.socket = context.wrap_socket(server.socket, server_side=True)
server.serve_forever()
