# SPDX-License-Identifier: Apache-2.0
faultline_test(etcd . SOURCES test_etcd.c NEEDS faultline_server PkgConfig::FAULTLINE_GRPC)
faultline_test_script(etcd_scenarios "server" etcd/scenarios.sh $<TARGET_FILE:faultline>)
faultline_test_script(etcd_calibration "server;unsanitized" etcd/calibration.sh $<TARGET_FILE:calibrate>)
faultline_test_script(etcd_rules "server;unsanitized" etcd/rules/etcd.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(etcd_promises "server;unsanitized" etcd/promises/etcd.sh $<TARGET_FILE:faultline>)
foreach(name bootstrap bugs claims config config_native differential distributions downgrade get operations versions)
    faultline_test_script(etcd_${name} "server;unsanitized" etcd/${name}.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
endforeach()

add_executable(etcd_config_fuzz etcd/config/fuzz.c)
target_link_libraries(etcd_config_fuzz PRIVATE faultline_flags faultline_server)
add_test(NAME etcd_config_fuzz COMMAND ${limited} 3600 $<TARGET_FILE:etcd_config_fuzz> etcd.conf.yml etcd.env etcd.service pod.yaml
    k3s.yaml kubeadm-v1beta3.yaml kubeadm-v1beta4.yaml talos.yaml kubespray.yml
    WORKING_DIRECTORY ${CMAKE_CURRENT_LIST_DIR}/config)
set_tests_properties(etcd_config_fuzz PROPERTIES LABELS server TIMEOUT ${hang_timeout})
