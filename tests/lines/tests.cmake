# SPDX-License-Identifier: Apache-2.0
faultline_test_script(lines_view "script" lines/view.sh $<TARGET_FILE:faultline>)
faultline_test_script(lines_laws "script" lines/laws.sh $<TARGET_FILE:faultline>)
faultline_test_script(lines_prompt "script" lines/prompt.sh $<TARGET_FILE:faultline>)
faultline_test_script(lines_terminal "script" lines/terminal.sh $<TARGET_FILE:faultline> ${FAULTLINE_LIBEDIT_FOUND})
faultline_test_script(lines_console "script;unsanitized" lines/console.sh $<TARGET_FILE:faultline>)
faultline_test_script(lines_page "script;unsanitized" lines/page.sh $<TARGET_FILE:faultline>)
faultline_test_script(lines_etcd "server;unsanitized" lines/etcd.sh $<TARGET_FILE:faultline>)
