-- One goroutine of an idle etcd waits in a compaction. Compare the CPU time of `faultline run` with --param by=nothing,
-- function and site. A second length separates the cost of waiting from that of reading the symbols.
local by, length = param("by", "site"), param("length", 10*s)

scenario "a long hold" {
  seeds = 2, cluster = { members = 1 }, needs = { "processes" },
  run = function(c)
    local cli = c:client()
    local revision = assert(cli:put("k", "v"))
    c[1]:lock_sites()
    cli:compact(revision)
    local sites = c[1]:lock_sites()
    revision = assert(cli:put("other", "v"))

    if by == "function" then at("before:func mvcc.(*treeIndex).Compact", { nth = 1, hold = length }, function() end) end
    for _, site in ipairs(sites) do
      if by == "site" and site.name:find "^mvcc/index%.go" then
        at("before:site " .. site.name, { nth = 1, hold = length }, function() end)
        break
      end
    end
    cli:async("compact", revision)
    sleep(length + 1*s)
  end,
}
