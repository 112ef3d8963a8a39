# SPDX-License-Identifier: Apache-2.0
"""damage.py SEED: copies a program from standard input, with random bytes changed outside its ELF headers."""
import random
import sys

generator = random.Random(int(sys.argv[1]))
content = bytearray(sys.stdin.buffer.read())
for place in generator.sample(range(4096, len(content) - 3000), len(content) // 300):
    content[place] = generator.choice([0, 255, generator.randrange(256)])
sys.stdout.buffer.write(content)
