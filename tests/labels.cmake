# SPDX-License-Identifier: Apache-2.0
# Labels that go by a test's name. Each pattern is a regular expression for a whole name.

# faultline_label(label PATTERN…)
function(faultline_label label)
    get_directory_property(tests TESTS)
    list(JOIN ARGN "|" names)
    list(FILTER tests INCLUDE REGEX "^(${names})$")
    if(tests)
        set_property(TEST ${tests} APPEND PROPERTY LABELS ${label})
        set_property(DIRECTORY APPEND PROPERTY FAULTLINE_LABELS ${label})
    endif()
endfunction()

# The tests to run after a change in a source folder. edit.sh runs as many as its budget allows.
faultline_label(core/base "base_.*" purity)
faultline_label(core/client "client_(call|connection|keeper|lock|random|watcher)" script_golden)
faultline_label(core/kv "kv_.*")
faultline_label(core/lease "lease_.*")
faultline_label(core/member "member_.*" script_golden claims)
faultline_label(core/raft "raft_.*" flight)
faultline_label(core/wal wal "wal_.*" sim_disk_wal)
faultline_label(core/wire "wire_.*")
faultline_label(sim/base "sim_(affinity|dist|heap|pcg|pool|random|spelling)" csv_fuzz input_curves campaign_cpu_count linux_marks)
faultline_label(sim/cmd/bench cli)
faultline_label(sim/campaign "ending_(conclusion|expect|inputs)" exhaust_parsers reports_console campaign "campaign_.*" asked findings results resume shards sure sweep verdicts_known)
faultline_label(sim/check "check_.*" "quorums_.*" "clients_(inheritance|leases|others_checks|retention|rewrites|services|stalls)" "models_(cli|stores)" "txn_.*"
    history_fuzz input_fields input_histories published verdicts_allowances workloads_guarded)
faultline_label(sim/servers/cluster "cluster_(bootstrap|broken|damage|evidence|logs|remedies)")
faultline_label(sim/cmd cli help "commands_help_.*" "input_.*" bundle campaign_defaults commands_options commands_parser campaign_guesses results results_last suites_command results_outputs sweep trace server_commands)
faultline_label(sim/servers/deployment "compose_(containers|differential|environment|files|forms|fuzz|public|specification)"
    "kubernetes_reader.*")
faultline_label(sim/servers/debug debug_moment debug_stack_list gdb_protocol debugger_gdb debugger_walks_subject)
faultline_label(sim/world/disk "sim_disk.*" linux_journal linux_storage linux_strict exhaust_strict)
faultline_label(sim/explain explain server_functions)
faultline_label(sim/world/guest "cores_(basics|bugs|checked|legal_raft|runtime|rust|tools|wrong)")
faultline_label(sim/servers/image "server_(containers|image_archives|images)")
faultline_label(sim/servers/linux "linux_(call_table|calls|fast_path|go_monitor|host|journal|machine|marks|memory|storage|supervisor|tcp)"
    "server_(checkpoints|determinism|digests|hosts)" debugger_walks_subject)
faultline_label(sim/servers/linux/native "native_(host|refusals|replay|runs)")
faultline_label(sim/script faults_calls "script_.*" catalogue_drivers catalogue_note editor input_warnings workloads_guarded)
faultline_label(sim/servers/server "etcd_(claims|driver|scenarios)" "server_(digests|errors|http|processes|replay|tls)" "drivers_(contract|hooks)"
    "verdicts_(crash|exit_table|members|restore)" clients_decoders etcd_wal_file)
faultline_label(sim/explain/shrink faults_calls shrink "shrink_.*" campaign_reduce server_shared_boots)
faultline_label(sim/servers/symbols server_functions server_lock_sites debugger_gdb)
faultline_label(sim/world/target script_golden cores_legal_raft etcd_scenarios workloads_guarded)
faultline_label(sim/world/trace "sim_(event_text|record|trace)" trace)
faultline_label(sim/world "sim_(clock|fault_spans|queue|world)" "faults_.*" script_golden exhaust_cores)
faultline_label(sim/servers/yaml "compose_(files|forms|fuzz)" "kubernetes_reader.*" etcd_config_fuzz)
faultline_label(reports/activity activity "reports_(activity_ranges|event_exports)" activity_servers failure_modes rendering)
faultline_label(reports/ci reports "reports_(campaign_formats|job_summary)" consumers ci)
faultline_label(reports/db reports_db reports_stored_results results campaign_storage shards trend)
faultline_label(reports/export exports "reports_(event_exports|raft_trace)" perfetto tla)
faultline_label(reports/html reports "reports_(campaign_formats|writers)" page view browser)
faultline_label(reports/page page view browser)
faultline_label(reports/plot campaign_series "reports_(figure_data|writers)" figures rendering sweep)
faultline_label(reports/systems systems reports_stored_results experiments_comparison)

# The tests of narrower subjects. A change there moves them to the front of CI's sample.
faultline_label(sim/check/clocks.c check_clocks "clocks_.*")
faultline_label(sim/servers/server/trail "trail_.*")
faultline_label(sim/servers/server/peers "raft_rules_.*")
faultline_label(sim/servers/drivers/raft "raft_rules_.*")
faultline_label(sim/check/raft/observed/shown check_pairs "raft_rules_.*")
faultline_label(sim/servers without_servers)
faultline_label(scenarios/ci ci "ci_.*")
faultline_label(sim/campaign/night "ci_.*" stored)
faultline_label(scenarios/compose "compose_(campaigns|orders|rules)")
faultline_label(scenarios/cores "cores_(adapters|etcd|libraft)")
faultline_label(scenarios/examples campaign_guesses exports teaching)
faultline_label(scenarios/failures claims claim_mutants)
faultline_label(scenarios/servers drivers_shipped etcd_get "(clients|verdicts|workloads)_drivers" verdicts_strict_shipped)
faultline_label(scenarios/servers/claims "cluster_.*" etcd_claims verdicts_brief)
faultline_label(scenarios/servers/claims/stalls.lua cluster_stalls)
faultline_label(scenarios/servers/etcd etcd_bugs "catalogue_(excuses|fuzzer|unrelated)")
faultline_label(scenarios/manual/site site)
faultline_label(scenarios/suites "suites_.*")
faultline_label(scenarios/swarm faults_fuzzers "search_.*" "turns_.*")
faultline_label(sim/script/audit "audit_.*" search_audit gates_audits turns_calls)
faultline_label(sim/script/lock_check "lock_check_.*")
faultline_label(sim/campaign/exhaust "exhaust_.*")
faultline_label(sim/campaign/modes "cluster_.*" verdicts_brief)
faultline_label(sim/campaign/next_steps.c commands_suggestions)
faultline_label(sim/campaign/timeline "findings_(causes|five_failures|moved_lines|observed|programs|signatures|timelines)" results_etcd results_kept)
faultline_label(sim/check/client "check_(client.*|pairs|permission|keys_only)" "clients_(drivers|final_reads|others|proxy)" client_mutants verdicts_etcd)
faultline_label(sim/check/finding "findings_(kinds|runs_.*|signatures)")
faultline_label(sim/check/liveness verdicts_progress)
faultline_label(sim/check/models "models_.*")
faultline_label(sim/check/raft/observed drivers_raft_defects findings_observed)
faultline_label(sim/cmd/unity.cmake unity)
faultline_label(sim/cmd/init server_init four_jobs turns_example)
faultline_label(sim/cmd/suites "suites_.*")
faultline_label(sim/servers/linux/inspect "debugger_(bytes|walks_.*)")
faultline_label(sim/servers/linux/stub linux_fast_path "speed_.*")
faultline_label(sim/servers/linux/process "linux_(endless|mistakes|polling|preemption)")
faultline_label(sim/script/catalogue "catalogue_.*")
faultline_label(sim/script/comparison "comparison_.*")
faultline_label(sim/script/cluster "cluster_.*")
faultline_label(sim/script/experiment "experiments_.*" sweep)
faultline_label(sim/script/regression "shrink_(assertions|renamed|steps)")
faultline_label(sim/script/run "verdicts_(endings|faults|inputs|limits)" program_fuzz)
faultline_label(sim/script/strict "verdicts_strict.*")
faultline_label(sim/script/syntax script_syntax_fuzz)
faultline_label(sim/servers/server/containers "compose_(campaigns|environment|members_redis|orders|rules)")
faultline_label(sim/servers/etcd "etcd_(calibration|config_fuzz|downgrade|driver|rules|scenarios|wal_file)" server_load verdicts_etcd)
faultline_label(sim/servers/server/exits "verdicts_(exit_matrix|exit_messages|removal)")
faultline_label(sim/servers/server/kubernetes "kubernetes_(access|cases|pods|starts)")
faultline_label(sim/servers/drivers "drivers_(contract|hooks|laws_.*|templates_(forms|grpc|parser|replies|starts))" "(clients|verdicts|workloads)_drivers")
faultline_label(sim/servers/server/machine server_accounting etcd_differential)
faultline_label(sim/servers/server/syncs server_syncs)
faultline_label(sim/world/diagnosis "diagnosis_.*" lines_waiting)
faultline_label(sim/world/ending "ending_.*" "verdicts_(endings|progress|recovery|removal)")
faultline_label(sim/world/network "faults_tcp.*" calibrate)
faultline_label(sim/world/plant verdicts_plants)
faultline_label(sim/world/steps "exhaust_.*")

# selection/choose.py places the tests by the conditions and lines that they reach. These check something else, so they keep a place.
# In the README's command: real etcd, the digests of the emulation, and the budget itself.
faultline_label(always etcd_scenarios server_digests selection)
# Also the models of the decisions, and the pairs of cases for each kind of finding.
faultline_label(always "audit_.*" "ending_.*" "(drivers|lock_check)_laws_.*" "check_(client|finding|linear|pairs)" findings_kinds findings_runs_cores
    "reports_.*" faults_effects)
# In CI: the README, the released interfaces, the structure of the tree, and the records of digests and outputs.
faultline_label(always_in_ci readme links code_map stored dead_functions without_servers installed outside layering purity labels
    mutant_catalogue mutant_switches faults_digests script_golden cli search_lists)
# In CI too: what --cluster tells an operator about her data, and the laws of packagings, trails and known findings.
faultline_label(always_in_ci cluster_damage cluster_evidence cluster_remedies server_raft_law trail_law gates_accepted
    ci_cases ci_nights)

# Under the sanitizers: each parser of outside input, and then a run of each kind of target.
faultline_label(always_sanitized "(check|compose|csv|etcd_config|history|kubernetes_reader|script|script_syntax|txn)_fuzz"
    bundle check_import check_unpack clients_decoders cluster_logs cluster_broken commands_parser "drivers_templates_(grpc|parser)"
    etcd_wal_file exhaust_parsers gdb_protocol lenient_json reports_db "server_(functions|http|image_archives|tls)" sim_snapshot_file
    raft_rules_decoders raft_rules_delays sim_trace verdicts_known wal_damage wire_decode)
faultline_label(always_sanitized check_pairs sim_world cores_tools etcd_driver audit_bindings server_application_points compose_environment
    kubernetes_services suites_ctest)

# These are about figures, documents or other people's code, and the sanitizers would only slow them.
faultline_label(unsanitized calibrate claims readme links browser teaching "cores_(adapters|etcd|installed|libraft)")
faultline_label(unsanitized server_init)
# `origin` needs objcopy to keep the symbol table, which it does not for clang.
faultline_label(sanitized_by_gcc origin)

get_directory_property(labels FAULTLINE_LABELS)
list(JOIN labels "\n" labels)
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/labels.txt "${labels}\n")
