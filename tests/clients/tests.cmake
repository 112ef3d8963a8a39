# SPDX-License-Identifier: Apache-2.0
faultline_test(clients . SOURCES test_leases.c test_rewrites.c test_stalls.c ../check/client_rig.c
    NEEDS faultline_server)
foreach(name blind_spots others)
    faultline_test_script(clients_${name} "server;unsanitized" clients/${name}.sh $<TARGET_FILE:faultline>)
endforeach()
