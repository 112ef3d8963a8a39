# SPDX-License-Identifier: Apache-2.0
set(modules ${CMAKE_CURRENT_BINARY_DIR}/driver_modules.c)
set(rows "")
foreach(name check declaration globals grpc leader_evidence maelstrom network operations program protobuf replies
        reply_meaning runtime shapes short_form tasks template template_client template_start template_transport
        trial trial_report trial_requests)
    faultline_c_bytes(bytes ${name}.lua)
    string(APPEND rows "    {\"${name}\", (const unsigned char[])${bytes}},\n")
endforeach()
file(CONFIGURE OUTPUT ${modules} @ONLY CONTENT [=[
#include "sim/drivers/lua_driver.h"
const struct driver_module driver_modules[] = {
@rows@};
]=])

target_sources(faultline_server PRIVATE
    ${modules}
    advice.c
    attach.c
    clusters.c
    events.c
    hooks.c
    host_files.c
    http.c
    leader_search.c
    messages.c
    natives.c
    open.c
    products.c
    requests.c
    sandbox.c
    secrets.c
    terms.c
    trial.c
)
