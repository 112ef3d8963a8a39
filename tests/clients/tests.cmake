# SPDX-License-Identifier: Apache-2.0
faultline_test(clients . SOURCES test_decoders.c test_leases.c test_ledger.c test_others.c test_rewrites.c test_stalls.c ../check/client_rig.c
    test_final_reads.c
    test_refusals.c
    test_retention.c
    test_services.c
    test_inheritance.c
    NEEDS faultline_server PkgConfig::FAULTLINE_GRPC)
foreach(name blind_spots others)
    faultline_test_script(clients_${name} "server;unsanitized" clients/${name}.sh $<TARGET_FILE:faultline>)
endforeach()
faultline_test_script(clients_drivers "server" clients/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
add_executable(damage_fields clients/fields/damage.c clients/fields/main.c)
target_link_libraries(damage_fields PRIVATE faultline_flags faultline::reports faultline_server)
target_include_directories(damage_fields PRIVATE ${PROJECT_SOURCE_DIR})
faultline_test_script(clients_fields "server;unsanitized" clients/fields/fields.sh $<TARGET_FILE:faultline> $<TARGET_FILE:damage_fields>)
