# Link libraries statically (.a), so that each member gets its own copy of their static variables.
CXXFLAGS ?= -O2 -g -Wall -Wextra
CPPFLAGS ?= -Iinclude
FAULTLINE ?= '@PROGRAM@'

core.so: core.cpp
	$(CXX) -std=c++23 $(CPPFLAGS) $(CXXFLAGS) -fPIC -shared -o $@ $^ $(LDLIBS)

run: core.so
	$(FAULTLINE) run first.lua --core ./core.so

.PHONY: run
