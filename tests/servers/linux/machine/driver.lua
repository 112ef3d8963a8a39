-- Members that only wait, so that scenarios can run the host's tools on their machines.
return {
  name = "idle", programs = { "sleep", "/usr/bin/python3", "sh", "/bin/true", "ss", "ip", "getent" }, guarantees = {},
  mounts = { ["/probe.py"] = "probe.py" }, cluster = { members = 3 },
  start = function() return { "sleep", "100000" } end,
  ready = function() return true end,
  get = function() reject("no store") end,
  put = function() reject("no store") end,
}
