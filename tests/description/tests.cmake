# SPDX-License-Identifier: Apache-2.0
faultline_test_script(description_core "campaign" description/core.sh $<TARGET_FILE:faultline>)
faultline_test_script(description_files "script" description/files.sh $<TARGET_FILE:faultline>)
faultline_test_script(description_stalls "script" description/stalls.sh $<TARGET_FILE:faultline>)
faultline_test_script(description_timeouts "server;unsanitized" description/timeouts.sh $<TARGET_FILE:faultline>)
