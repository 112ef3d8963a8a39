# SPDX-License-Identifier: Apache-2.0
# make -C scenarios/cores/libraft: libraft.so, Debian's libraft as a core for `faultline run --core`.
# Needs libraft-dev. The library is linked statically, so that each member has its own static data.
root := ../../..
header := $(root)/sim/world/guest/core.h
archive := $(shell gcc -print-file-name=libraft.a)
CFLAGS := -std=gnu23 -O2 -g -Wall -Wextra -Wno-missing-field-initializers -fPIC -fvisibility=hidden

sources := adapter.c io.c node.c requests.c wire.c stderr.c

libraft.so: $(sources) io.h node.h release.h requests.h wire.h include/faultline/core.h Makefile
	$(CC) $(CFLAGS) -Iinclude -shared -o $@ $(sources) -Wl,--exclude-libs,ALL $(archive)

# The same include path as in an installation.
include/faultline/core.h: $(header)
	mkdir -p $(@D)
	cp $< $@

clean:
	rm -rf libraft.so include

.PHONY: clean
