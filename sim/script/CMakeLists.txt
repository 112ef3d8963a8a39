# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        api.c
        arguments.c
        assertions.c
        audit/audit.c
        audit/excuse.c
        audit/turn.c
        bindings/application.c
        bindings/application_options.c
        bindings/application_output.c
        bindings/auth.c
        bindings/await.c
        bindings/boot.c
        bindings/client.c
        bindings/cluster.c
        bindings/deployment.c
        bindings/disaster.c
        bindings/discovery.c
        bindings/exec.c
        bindings/expect.c
        bindings/fault.c
        bindings/files.c
        bindings/globals.c
        bindings/http.c
        bindings/leader_search.c
        bindings/unique_value.c
        bindings/lease.c
        bindings/load.c
    bindings/metric_options.c
        bindings/lock.c
        bindings/member.c
        bindings/network.c
        bindings/operation.c
        bindings/point.c
        bindings/prelude.c
        bindings/processes.c
        bindings/random.c
        bindings/reconfigure.c
        bindings/record.c
        bindings/server_boot.c
        bindings/srv.c
        bindings/stopping.c
        bindings/watch.c
        bounds.c
        catalogue/slicing/activations.c
        catalogue/slicing/dependencies.c
        catalogue/slicing/execution.c
        catalogue/slicing/failure.c
        catalogue/slicing/periods.c
        catalogue/slicing/slice.c
        claim_evidence.c
        claims.c
        cluster/description.c
        cluster/files.c
        cluster/objectives.c
        cluster/sites.c
        cluster/timeouts.c
        comparison/answers.c
        comparison/comparison.c
        comparison/difference.c
        comparison/recording.c
        comparison/shorten.c
        data.c
        define.c
        diagnostics/anchor.c
        diagnostics/assignment.c
        diagnostics/expect_values.c
        diagnostics/hint.c
        diagnostics/instrument.c
        diagnostics/operand.c
        diagnostics/run_warnings.c
        diagnostics/source.c
        diagnostics/warnings.c
        dist.c
        experiment/csv.c
        experiment/curve.c
        experiment/figure.c
        experiment/grid.c
        faults/fuzz.c
        faults/injector.c
        faults/intercept.c
        faults/kinds.c
        faults/messages.c
        file.c
        handle.c
        internal_error.c
        json.c
        log_tail.c
        measure/measure.c
        needs.c
        object.c
        options.c
        params.c
        percentiles.c
        reference.c
        run/fuzzer_tag.c
        run/account.c
        run/inputs.c
        run/interim.c
        run/life.c
        run/outcome.c
        run/patterns.c
        run/planted_run.c
        run/progress.c
        run/relay.c
        run/run.c
        run/shared_boot.c
        run/tasks.c
        run/trial_run.c
        run/trial_wipe.c
        run/triggers.c
        sandbox/coroutine.c
        sandbox/pairs.c
        sandbox/require.c
        sandbox/sandbox.c
        sandbox/sort.c
        sandbox/string.c
        scenario.c
        search.c
        state.c
        strict/axes.c
        strict/calls.c
        strict/conditions.c
        strict/discarded.c
        strict/evaluated.c
        strict/handlers.c
        strict/ignored_options.c
        strict/lint.c
        strict/methods.c
        strict/mistakes.c
        strict/replies.c
        strict/results.c
        strict/settings.c
        strict/spies.c
        strict/spy_places.c
        strict/units.c
        syntax/operands.c
        syntax/parser.c
        syntax/tree.c
        tape/events.c
        tape/marks.c
        tape/tape.c
        tape/tape_function.c
        text.c
        unconfirmed.c
        value.c
    HEADERS
        api.h
        bindings/client.h
        bindings/cluster.h
        bindings/lock.h
        bindings/member.h
        bindings/prelude.h
        diagnostics/expect_values.h
        diagnostics/hint.h
        diagnostics/operand.h
        diagnostics/source.h
        diagnostics/warnings.h
        dist.h
        experiment/csv.h
        experiment/figure.h
        file.h
        needs.h
        object.h
        run/run.h
        sandbox/sandbox.h
        scenario.h
        script.h
        state.h
        tape/tape.h
        tape/taping.h
        text.h
        value.h
)

faultline_embed(faultline_sim script_bootstrap_text bootstrap.lua)
faultline_embed(faultline_sim script_data_text data.lua)
faultline_embed(faultline_sim script_fuzz_text faults/fuzz.lua)
faultline_embed(faultline_sim script_injector_text faults/injector.lua)
faultline_embed(faultline_sim script_combine_text cluster/combine.lua)
faultline_embed(faultline_sim script_diagnosis_text cluster/diagnosis.lua)
faultline_embed(faultline_sim script_metrics_text cluster/metrics.lua)
faultline_embed(faultline_sim script_pages_text cluster/pages.lua)
faultline_embed(faultline_sim script_summary_text cluster/summary.lua)
faultline_embed(faultline_sim script_prelude bindings/prelude.lua)
faultline_embed(faultline_sim script_tape_text tape/tape.lua)
faultline_embed(faultline_sim script_tape_lua_text tape/lua_text.lua)
faultline_embed(faultline_sim script_tape_origins_text tape/origins.lua)
faultline_embed(faultline_sim script_workloads_text workloads.lua)
faultline_embed(faultline_sim script_measure_text measure/measure.lua)
foreach(name audit copies differences operations steps turn)
    faultline_embed(faultline_sim script_audit_${name}_text audit/${name}.lua)
endforeach()
foreach(name applications figures leases probes)
    faultline_embed(faultline_sim script_measure_${name}_text measure/${name}.lua)
endforeach()
