-- What scenarios may use beside Lua itself; `faultline help api` says what it is.
std = {
  read_globals = {
    "assert", "error", "getmetatable", "setmetatable", "ipairs", "pairs", "next", "pcall", "xpcall", "print", "rawequal",
    "rawget", "rawlen", "rawset", "require", "select", "tonumber", "tostring", "type", "load", "math", "string", "table",
    "utf8", "coroutine",
    "scenario", "experiment", "E", "us", "ms", "s", "min", "hour", "KiB", "MiB", "GiB", "ppm", "now", "sleep", "spawn", "expect",
    "eventually", "always", "sometimes", "record", "note", "offers", "checker_runs", "json", "claim",
    "choose_in_turn", "largest_value", "not_applicable", "not_tested",
    "choose_evenly", "unique_value", "reached", "recovery_step", "fault_kinds", "param_used", "requested_faults",
    "cluster_description", "observe", "begin_step", "compared_systems", "default_members", "lock_check",
    "members_for_quorums", "has_known_bug",
    "client_check", "random_fault", "regression",
    "E", "random", "choose", "shuffle", "param", "declare_param", "system_name", "deployment", "at", "when", "uniform",
    "normal", "lognormal", "exponential", "pareto", "constant", "empirical", "quantile",
  },
}
max_line_length = 120
-- All but the first are wrong on purpose.
exclude_files = { "**/faultline.d.lua", "**/doubtful.lua", "tests/script/strict/cases/**",
  "tests/script/strict/defaults/**" }
unused_args = false
-- Drivers have their own globals: scenarios/manual/reference/driver-functions.md.
files["**/*driver.lua"] = {
  read_globals = {
    "tcp", "http", "exec", "unix", "base64", "url_encode", "grpc", "protobuf", "secret", "read_file", "write_file", "make_directory", "fail", "reject",
    "redirect", "try", "sha256", "hmac_sha256", "hex", "list_files",
  },
}
files["sim/explain/shrink"] = { std = "lua54" }
files["sim/servers/drivers"] = { std = "lua54", read_globals = { "base64", "exec", "fail", "http", "random", "write_file" } }
-- tests/check/finding/README.md explains these.
files["tests/check/finding/rig"] = { std = "lua54", read_globals = { "check", "trips", "unless", "even_if", "with", "wait", "SECOND" } }
files["tests/check/finding/pairs"] = files["tests/check/finding/rig"]
files["tests/servers/raft_rules/causes.lua"] = files["tests/check/finding/rig"]
files["tests/servers/raft_rules/delays.lua"] = files["tests/check/finding/rig"]
files["tests/servers/raft_rules/model.lua"] = files["tests/check/finding/rig"]
