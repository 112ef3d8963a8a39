-- Each seed cuts a write short after a different number of bytes.
scenario "a member restarts after a partial write" { seeds = 40, cluster = { members = 1 }, run = function(c)
  local cli = c:client { timeout = 5*s }
  expect(cli:put("k", "v"))
  c[1]:disk { full = c[1].disk_used + random(40) }
  cli:put("other", "v")
  c[1]:disk { full = 1024*MiB }
  c[1]:restart()
  eventually(function() return cli:get("k") == "v" end)
end }
