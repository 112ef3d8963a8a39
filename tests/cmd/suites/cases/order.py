# SPDX-License-Identifier: Apache-2.0
"""Two clients write 10 ms apart. The server should see them in that order."""
import select, socket, time

listener = socket.create_server(("127.0.0.1", 0))
for turn in range(10):
    clients = [socket.create_connection(listener.getsockname()) for _ in range(2)]
    served = [listener.accept()[0] for _ in clients]
    poller = select.epoll()
    for connection in served:
        poller.register(connection, select.EPOLLIN)
    for client in clients:
        client.send(b"x")
        time.sleep(0.01)
    assert [fd for fd, _ in poller.poll()] == [each.fileno() for each in served], turn
