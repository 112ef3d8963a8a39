// A core that only uses the C++ runtime. SPDX-License-Identifier: Apache-2.0
#include <cassert>
#include <cstdio>
#include <faultline/core.h>

struct Owner {
    int *count = new int(0);
    ~Owner()
    {
        delete count;
    }
};

static void *start(const fl_host *host, const fl_start *)
{
    static Owner global;
    thread_local Owner local;
    ++*global.count;
    ++*local.count;
    assert(*global.count == 1 && *local.count == 1);
    try {
        throw new Owner[2];
    } catch (Owner *leaked) { // --verify detects a leak by the changing address.
        char text[32];
        snprintf(text, sizeof text, "%p", static_cast<void *>(leaked));
        host->log(host->context, text);
    }
    return &global;
}

static void ignore(void *, uint64_t, fl_bytes)
{
}

extern "C" const fl_core faultline_core = {FL_CORE_VERSION, "runtime", start, ignore, ignore};
