-- SPDX-License-Identifier: Apache-2.0
-- Drives member.c, which stores nothing.
return {
  name = "member", programs = { "./member" }, guarantees = {}, cluster = { members = 1 },
  start = function() return { "member" } end,
  ready = function() return true end,
  get = function() reject("no store") end,
  put = function(_, key) reject(key == "full" and "disk I/O error" or "database is locked") end,
}
