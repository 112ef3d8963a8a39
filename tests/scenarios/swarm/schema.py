#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""schema.py ETCD: prints the calls of the v3 API with the fields of their requests, as a Lua module.

They come from the protobuf descriptors that the binary embeds. Exits with 77 if those are not compressed with gzip.
"""
import re
import sys
import zlib
from collections import defaultdict
from pathlib import Path

PACKAGES = {b"etcdserverpb", b"authpb", b"v3lockpb", b"v3electionpb"}
# Field numbers of descriptor.proto.
NAME = 1
FILE_PACKAGE, FILE_MESSAGE, FILE_SERVICE = 2, 4, 6
MESSAGE_FIELD, FIELD_TYPE_NAME = 2, 6
SERVICE_METHOD, METHOD_INPUT = 2, 2


def varint(data, at):
    value = shift = 0
    while data[at] & 0x80:
        value |= (data[at] & 0x7F) << shift
        at, shift = at + 1, shift + 7
    return value | data[at] << shift, at + 1


def parse(data):
    """The length-delimited fields by number. Descriptors have only those and varints."""
    fields, at = defaultdict(list), 0
    while at < len(data):
        tag, at = varint(data, at)
        value, at = varint(data, at)
        if tag & 7 == 2:
            fields[tag >> 3].append(data[at:at + value])
            at += value
    return fields


def descriptors(binary):
    for start in re.finditer(b"\x1f\x8b\x08\x00", binary):
        try:
            file = parse(zlib.decompressobj(31).decompress(binary[start.start():start.start() + 65536]))
        except (zlib.error, IndexError):
            continue
        if PACKAGES.intersection(file[FILE_PACKAGE]):
            yield file


def main():
    calls, messages = {}, {}
    for file in descriptors(Path(sys.argv[1]).read_bytes()):
        for message in map(parse, file[FILE_MESSAGE]):
            name = b".%s.%s" % (file[FILE_PACKAGE][0], message[NAME][0])
            fields = map(parse, message[MESSAGE_FIELD])
            messages[name] = {field[NAME][0]: b"".join(field[FIELD_TYPE_NAME]) for field in fields}
        for service in map(parse, file[FILE_SERVICE]):
            for method in map(parse, service[SERVICE_METHOD]):
                calls[method[NAME][0]] = method[METHOD_INPUT][0]
    print("return", lua({b"calls": calls, b"messages": messages}))
    return 0 if calls else 77


def lua(value):
    if isinstance(value, bytes):
        return f'"{value.decode()}"'
    return "{" + ",\n".join(f"[{lua(key)}] = {lua(item)}" for key, item in value.items()) + "}"


if __name__ == "__main__":
    sys.exit(main())
