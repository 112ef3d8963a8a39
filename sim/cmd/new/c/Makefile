# Link libraries statically (.a), so that each member gets its own copy of their static variables.
CFLAGS ?= -O2 -g -Wall -Wextra
CPPFLAGS ?= -Iinclude
FAULTLINE ?= '@PROGRAM@'

core.so: core.c
	$(CC) -std=c23 $(CPPFLAGS) $(CFLAGS) -fPIC -shared -o $@ $^ $(LDLIBS)

run: core.so
	$(FAULTLINE) run first.lua --core ./core.so

.PHONY: run
