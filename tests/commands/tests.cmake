# SPDX-License-Identifier: Apache-2.0
faultline_test_script(commands_suggestions "server;unsanitized" commands/suggestions.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
faultline_test_script(commands_options "campaign" commands/options.sh $<TARGET_FILE:faultline>)
faultline_test_script(commands_progress "campaign;unsanitized" commands/progress.sh $<TARGET_FILE:faultline>)
faultline_test_program(commands_parser campaign SOURCES commands/parser.c ${PROJECT_SOURCE_DIR}/sim/cmd/line.c)
faultline_test_script(commands_help_names "campaign" commands/help_names.sh $<TARGET_FILE:faultline>)
faultline_test_script(commands_help_topics "campaign" commands/help_topics.sh $<TARGET_FILE:faultline>)
