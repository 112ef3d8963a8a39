# SPDX-License-Identifier: Apache-2.0
# Writes the linked stub, INPUT, as a C array into OUTPUT.
file(READ ${INPUT} hex HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
file(WRITE ${OUTPUT} "#include <stddef.h>
const unsigned char linux_stub[] = {${bytes}};
const size_t linux_stub_size = sizeof linux_stub;
")
