# SPDX-License-Identifier: Apache-2.0
faultline_test_script(diagnosis_cases "script" diagnosis/cases.sh $<TARGET_FILE:faultline>)
faultline_test_script(diagnosis_cases_etcd "server;unsanitized" diagnosis/cases.sh $<TARGET_FILE:faultline> etcd)
faultline_test_script(diagnosis_drivers "server;unsanitized" diagnosis/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(diagnosis_law "script" diagnosis/law.sh $<TARGET_FILE:faultline>)
faultline_test_script(diagnosis_law_etcd "server;unsanitized" diagnosis/law.sh $<TARGET_FILE:faultline> etcd)
faultline_test_script(diagnosis_reports "reports" diagnosis/reports.sh $<TARGET_FILE:faultline>)
faultline_test_script(diagnosis_page "server;unsanitized" diagnosis/page.sh $<TARGET_FILE:faultline>)
