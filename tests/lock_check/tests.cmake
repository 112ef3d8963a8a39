# SPDX-License-Identifier: Apache-2.0
foreach(name clients durations etcd fuzzer jobs kinds lasting reports signs step_faults)
    faultline_test_script(lock_check_${name} "server;unsanitized" lock_check/${name}.sh $<TARGET_FILE:faultline>
        ${CMAKE_C_COMPILER})
endforeach()

foreach(name bounds clients histories locks safety shares stores step_faults verdicts)
    faultline_test_script(lock_check_laws_${name} "script" lua_laws/run.sh $<TARGET_FILE:faultline> sim/script/lock_check
        lock_check/laws/${name}.lua)
endforeach()
