# SPDX-License-Identifier: Apache-2.0
# make -C scenarios/cores: the cores as shared objects. Only `libraft` needs a package: libraft-dev.
CFLAGS := -std=c23 -O2 -g -Wall -Wextra -fPIC
stages := $(patsubst %,tutorial/%.so,election replication persistence snapshots)

all: tutorial paxos libraft

tutorial: $(stages)

paxos: paxos/paxos.so

libraft:
	$(MAKE) -C libraft

%.so: %.c include/faultline/core.h
	$(CC) $(CFLAGS) -Iinclude -shared -o $@ $<

# The same include path as in an installation.
include/faultline/core.h: ../../sim/world/guest/core.h
	mkdir -p $(@D)
	cp $< $@

clean:
	rm -rf include $(stages) paxos/paxos.so
	$(MAKE) -C libraft clean

.PHONY: all tutorial paxos libraft clean
