# SPDX-License-Identifier: Apache-2.0
# Embeds files in the program as byte arrays. Sets `embedded` to the generated source file.
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/embedded.c)
set(embedded_files
    scenarios/ci/github.yml
    scenarios/ci/gitlab.yml
    scenarios/ci/pull-request.sh
    scenarios/cores/tutorial/snapshots.py
    scenarios/examples/01-first.lua
    scenarios/servers/download.sh
    scenarios/servers/hashicorp/main.go
    scenarios/swarm/basics.lua
    sim/cmd/bench/growth.lua
    sim/cmd/checks.lua
    sim/cmd/init/app.lua
    sim/cmd/init/github-job.yml
    sim/cmd/init/gitlab-job.yml
    sim/cmd/init/lead.sh
    sim/cmd/init/github-pull-request.yml
    sim/cmd/init/gitlab-pull-request.yml
    sim/cmd/init/luarc.json
    sim/cmd/init/cluster.lua
    sim/cmd/init/replicated/driver.lua
    sim/cmd/init/replicated/raft-server.py
    sim/cmd/init/server.lua
    sim/cmd/new/README
    sim/cmd/new/first.lua
    sim/cmd/new/c/Makefile
    sim/cmd/new/c/core.c
    sim/cmd/new/cpp/Makefile
    sim/cmd/new/cpp/core.cpp
    sim/cmd/new/python/Makefile
    sim/cmd/new/python/core.py
    sim/cmd/new/rust/Cargo.toml
    sim/cmd/new/rust/Makefile
    sim/cmd/new/rust/contract.rs
    sim/cmd/new/rust/lib.rs
    sim/cmd/new/server/driver.lua
    sim/cmd/new/server/example-server.py
    sim/world/guest/core.h)
set(embedded_rows "")
foreach(path ${embedded_files})
    faultline_c_bytes(bytes ${path})
    string(REGEX REPLACE "^sim/(cmd/)?" "" name ${path})
    string(APPEND embedded_rows "    {\"${name}\", ${bytes_size}, (const unsigned char[])${bytes}},\n")
endforeach()
file(CONFIGURE OUTPUT ${embedded} @ONLY CONTENT [=[
#include "sim/cmd/embedded.h"

#include <assert.h>
#include <string.h>

static const struct {
    const char *name;
    size_t size;
    const unsigned char *bytes;
} files[] = {
@embedded_rows@};

struct base_bytes cmd_embedded(const char *path)
{
    size_t i = 0;
    while (i < sizeof files / sizeof files[0] && strcmp(files[i].name, path) != 0) {
        i++;
    }
    assert(i < sizeof files / sizeof files[0]);
    return (struct base_bytes){.data = files[i].bytes, .size = files[i].size};
}
]=])
