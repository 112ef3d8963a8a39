"""probe.py CASE [ARGUMENT...]: one use of sockets, for the scenarios of this folder."""
import ctypes
import random
import socket
import struct
import subprocess
import sys
from socket import AF_INET, AF_INET6, SOCK_DGRAM, SOL_SOCKET


def family_of(address):
    return AF_INET6 if ":" in address else AF_INET


def with_sockets(*command):
    """Runs a command while sockets of every kind are open."""
    listener = socket.create_server(("", 4444))
    both = socket.create_server(("", 4445), family=AF_INET6, dualstack_ipv6=True)
    client = socket.create_connection(("127.0.0.1", 4444))
    udp = socket.socket(AF_INET, SOCK_DGRAM)
    udp.bind(("127.0.0.1", 4446))
    local = socket.socket(socket.AF_UNIX)
    local.bind("\0probe")
    local.listen()
    with listener, both, client:
        sys.exit(subprocess.call(command))


def serve():
    """Tells each client its address."""
    listener = socket.create_server(("", 9000), family=AF_INET6, dualstack_ipv6=True)
    while True:
        connection, peer = listener.accept()
        with connection:
            connection.sendall(peer[0].encode())


def ask(address):
    try:
        print(socket.create_connection((address, 9000), timeout=20).recv(100).decode())
    except OSError as error:
        print(error.strerror)


def listen(group, joins):
    """Prints the senders of the datagrams that arrive within 2 s."""
    udp = socket.socket(family_of(group), SOCK_DGRAM)
    udp.bind(("", 9000))
    if joins == "join" and ":" in group:
        udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, socket.inet_pton(AF_INET6, group) + bytes(4))
    elif joins == "join":
        udp.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(group) + bytes(4))
    udp.settimeout(2)
    try:
        while True:
            print(udp.recvfrom(100)[1][0])
    except socket.timeout:
        pass


def send(group, broadcasts):
    udp = socket.socket(family_of(group), SOCK_DGRAM)
    udp.setsockopt(SOL_SOCKET, socket.SO_BROADCAST, int(broadcasts))
    try:
        udp.sendto(b"x", (group, 9000))
    except OSError as error:
        print(error.strerror)


def start_like_servers():
    """What corosync, MariaDB, MongoDB, Node.js and iproute2 ask for."""
    udp = socket.socket(AF_INET, SOCK_DGRAM)
    udp.setsockopt(socket.IPPROTO_IP, 15, 1)  # IP_FREEBIND
    udp.setsockopt(SOL_SOCKET, 33, 8 << 20)  # SO_RCVBUFFORCE
    socket.socket().setsockopt(socket.IPPROTO_TCP, 30, 1)  # TCP_FASTOPEN_CONNECT
    socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 4)  # NETLINK_SOCK_DIAG
    socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, 0).setsockopt(270, 11, 1)  # NETLINK_EXT_ACK
    assert ctypes.CDLL(None).pkey_alloc(0, 0) == -1
    assert len(socket.if_nameindex()) == 2
    udp.sendto(b"x", ("127.0.0.1", 9000))
    udp.sendto(b"x", ("m2", 9000))
    print(udp.getsockname()[0])


def ask_too_much():
    """Exits at the first error, as a server does."""
    udp = socket.socket(AF_INET, SOCK_DGRAM)
    udp.setsockopt(SOL_SOCKET, 42, 0)  # SO_PEEK_OFF
    udp.setsockopt(socket.IPPROTO_UDP, 1, 1)  # UDP_CORK
    udp.sendmsg([b"x"], [(SOL_SOCKET, 61, struct.pack("Q", 0))], 0, ("127.0.0.1", 9000))  # SCM_TXTIME


def question(name, kind):
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack(">6H", 7, 0x100, 1, 0, 0, 0) + labels + struct.pack(">BHH", 0, int(kind), 1)


def name_server():
    udp = socket.socket(AF_INET, SOCK_DGRAM)
    with open("/etc/resolv.conf") as file:
        udp.connect((file.read().split()[1], 53))
    return udp


def query(name, kind):
    """Prints the response code and the answer."""
    udp = name_server()
    size = udp.send(question(name, kind))
    reply = udp.recv(512)
    data = reply[size + 12:]
    print(reply[3] & 15, *([] if reply[7] == 0 else [socket.inet_ntoa(data) if kind == "1" else data[1:-1].decode()]))


def garble(count):
    """Prints the response codes that damaged questions get."""
    udp = name_server()
    udp.settimeout(0.01)
    codes = set()
    for _ in range(int(count)):
        name = random.choice(["m1", "m2.ipv6", "1.0.0.10.in-addr.arpa", ".".join(["x" * 63] * random.randint(1, 9))])
        message = bytearray(question(name, random.choice([1, 12, 28, 255])))
        for _ in range(random.randrange(3)):
            message[random.randrange(len(message))] = random.randrange(256)
        message = message[:random.choice([len(message), random.randrange(len(message))])]
        udp.send(message)
        if len(message) >= 12 and message[2] < 0x80:
            reply = udp.recv(1000)
            assert reply[:2] == message[:2] and reply[2] >= 0x80 and len(reply) <= 512
            codes.add(reply[3] & 15)
    print(*sorted(codes))


globals()[sys.argv[1]](*sys.argv[2:])
