-- An idle machine with Python and the test suite, which ../cpython.sh unpacks into ./root.
return {
  name = "cpython", programs = { "sleep", "/usr/bin/python3" }, guarantees = {}, cluster = { members = 1 },
  mounts = { ["/"] = "./root", ["/run_module.py"] = "./run_module.py", "/usr/bin", "/bin" },
  start = function() return { "sleep", "infinity" } end,
  ready = function() return true end,
  get = function() return nil end,
  put = function() return true end,
}
