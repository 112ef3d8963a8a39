-- Prints what the files of --cluster amount to, for truth.py and fuzz_logs.py.
scenario "show" { run = function()
  local described = cluster_description()
  local observed, disk, rtt = described.observed, described.disk or {}, (described.network or {}).rtt
  for key, facts in pairs(observed.origins) do
    if facts[1] and facts[1].kind == "measured" and facts[1].value then print("measured", key, facts[1].value) end
  end
  local is_measured = #observed.origins.rtt > 0
  for _, fact in ipairs(observed.origins.rtt) do is_measured = is_measured and fact.kind == "measured" end
  if is_measured then print("measured", "rtt") end
  for number, sample in ipairs(observed.disks) do
    if not sample.log then print("sync", number, quantile(((disk.member or {})[number] or disk).sync, 0.5)) end
  end
  for link, round_trip in pairs(type(rtt) == "table" and rtt or { all = rtt }) do print("rtt", link, round_trip) end
  for _, incident in ipairs(observed.incidents) do print("incident", incident:sub(1, 200)) end
  for _, problem in ipairs(observed.problems) do print("problem", problem:sub(1, 200)) end
  for _, doubt in ipairs(observed.diagnosis.doubts) do print("problem", doubt:sub(1, 200)) end
end }
