# SPDX-License-Identifier: Apache-2.0
faultline_test(check client SOURCES test_decoders.c test_leases.c test_ledger.c test_others.c test_rewrites.c test_stalls.c ../client_rig.c
    test_final_reads.c
    test_refusals.c
    test_retention.c
    test_services.c
    test_inheritance.c
    NEEDS faultline_server PkgConfig::FAULTLINE_GRPC)
foreach(name blind_spots others proxy)
    faultline_test_script(clients_${name} "server;unsanitized" check/client/${name}.sh $<TARGET_FILE:faultline>)
endforeach()
faultline_test_script(clients_drivers "server" check/client/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
add_executable(damage_fields check/client/fields/damage.c check/client/fields/main.c)
target_link_libraries(damage_fields PRIVATE faultline_flags faultline::reports faultline_server)
target_include_directories(damage_fields PRIVATE ${PROJECT_SOURCE_DIR})
faultline_test_script(clients_fields "server;unsanitized" check/client/fields/fields.sh $<TARGET_FILE:faultline> $<TARGET_FILE:damage_fields>)
