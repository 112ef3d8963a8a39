# SPDX-License-Identifier: Apache-2.0
faultline_test_script(authors_calls "server;unsanitized" script/bindings/calls.sh $<TARGET_FILE:faultline>)
faultline_test_script(authors_console "campaign" script/bindings/console.sh $<TARGET_FILE:faultline>)
faultline_test_script(authors_editor "script;unsanitized" script/bindings/editor.sh $<TARGET_FILE:faultline>)
faultline_test_script(authors_examples "server;unsanitized" script/bindings/examples.sh $<TARGET_FILE:faultline>)
faultline_test_script(authors_messages "script;unsanitized" script/bindings/messages.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
