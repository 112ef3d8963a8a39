# SPDX-License-Identifier: Apache-2.0
faultline_test_script(findings_signatures "server" findings/signatures.sh $<TARGET_FILE:faultline>)
faultline_test_script(findings_timelines "server" findings/timelines.sh $<TARGET_FILE:faultline>)
