# SPDX-License-Identifier: Apache-2.0
faultline_test_script(verdicts_strict_scenarios "campaign" script/strict/scenarios.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_strict_commands "campaign;unsanitized" script/strict/commands.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_strict_shipped "scenarios;unsanitized" script/strict/shipped.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_strict_servers "server;unsanitized" script/strict/servers.sh $<TARGET_FILE:faultline>)
