"""move_trees.py FROM TO WORD: copies a Go program, and moves the address of its inlining trees within moduledata,
as Go 1.27 did. WORD 0 erases it, which stands for a layout that Faultline does not know."""
import re
import struct
import subprocess
import sys

source, target, word = sys.argv[1], sys.argv[2], int(sys.argv[3])
data = bytearray(open(source, "rb").read())
sections = subprocess.run(["readelf", "-SW", source], capture_output=True, text=True, check=True).stdout
address, offset = (int(text, 16) for text in re.search(r"\.gopclntab\s+\S+\s+(\S+)\s+(\S+)", sections).groups())
names = struct.unpack_from("<Q", data, offset + 32)[0]
module = data.index(struct.pack("<QQ", address, address + names))
symbols = subprocess.run(["nm", source], capture_output=True, text=True, check=True).stdout
trees = struct.pack("<Q", int(re.search(r"(\S+) . go[.:]func\.\*", symbols).group(1), 16))
old = data.rindex(trees, module + 38 * 8, module + 44 * 8)
data[old:old + 8] = bytes(8)
if word:
    data[module + 8 * word:module + 8 * word + 8] = trees
open(target, "wb").write(data)
