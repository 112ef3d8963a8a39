# SPDX-License-Identifier: Apache-2.0
# make -C scenarios/cores: the cores as shared objects. `tutorial` needs nothing, `libraft` needs
# libraft-dev.
CFLAGS := -std=c17 -O2 -g -Wall -Wextra -fPIC
stages := $(patsubst %,tutorial/%.so,election replication persistence snapshots)

all: tutorial libraft

tutorial: $(stages)

libraft:
	$(MAKE) -C libraft

tutorial/%.so: tutorial/%.c include/faultline/core.h
	$(CC) $(CFLAGS) -Iinclude -shared -o $@ $<

# The same include path as in an installation.
include/faultline/core.h: ../../sim/guest/core.h
	mkdir -p $(@D)
	cp $< $@

clean:
	rm -rf include $(stages)
	$(MAKE) -C libraft clean

.PHONY: all tutorial libraft clean
