# SPDX-License-Identifier: Apache-2.0
faultline_test_script(catalogue_drivers "server" catalogue/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(catalogue_etcd "server;unsanitized" catalogue/etcd.sh $<TARGET_FILE:faultline>)
faultline_test_script(catalogue_excuses "server;unsanitized" catalogue/excuses.sh $<TARGET_FILE:faultline>)
faultline_test_script(catalogue_unrelated "server;unsanitized" catalogue/unrelated.sh $<TARGET_FILE:faultline>)
faultline_test_script(catalogue_track "server;unsanitized" catalogue/track.sh $<TARGET_FILE:faultline>)
faultline_test_script(catalogue_table "server;unsanitized" catalogue/table.sh $<TARGET_FILE:faultline>)
faultline_test_script(catalogue_fuzzer "server;unsanitized" catalogue/fuzzer.sh $<TARGET_FILE:faultline>)
