scenario "a module of CPython's tests" {
  run = function(c)
    local _ = c:exec({ "python3", "/run_module.py", param("module", "test_os") }, { on = c[1], within = 60*min })
    expect(false, "a failure makes Faultline list the unsupported requests")
  end,
}
