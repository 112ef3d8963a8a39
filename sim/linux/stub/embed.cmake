# SPDX-License-Identifier: Apache-2.0
# Writes a linked object, INPUT, as the C array NAME into OUTPUT.
if(NOT NAME)
    set(NAME linux_stub)
endif()
file(READ ${INPUT} hex HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
file(WRITE ${OUTPUT} "#include <stddef.h>
const unsigned char ${NAME}[] = {${bytes}};
const size_t ${NAME}_size = sizeof ${NAME};
")
