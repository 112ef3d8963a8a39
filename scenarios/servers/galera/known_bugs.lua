-- The findings of Galera whose causes ../mariadb/README.md explains.

---@param run table
---@param pattern string
---@return table? line that the finding's member logged just before it ended
local function last_words(run, pattern)
  local line = table.remove(run:select("log", pattern, run.finding.member))
  return line and run.time - line.time < 10 and line or nil
end

---The member rejects its tc.log, and was killed while it started or stopped, after it had last served.
---@param run table
---@return boolean
local function is_header_missing(run)
  local is_serving, is_interrupted = false, false
  for _, event in ipairs(run.events) do
    if event.machine == run.finding.member then
      if event.kind == "crash" or event.kind == "power off" then
        is_serving, is_interrupted = false, is_interrupted or not is_serving
      elseif event.kind == "log" and event.text:find "mariadbd: ready for connections" then
        is_serving, is_interrupted = true, false
      elseif event.kind == "log" and event.text:find "Normal shutdown" then
        is_serving = false
      end
    end
  end
  return is_interrupted and last_words(run, "Bad magic header in tc log") ~= nil
end

return {
  {
    id = "tc-log-header", title = "A member cannot start after it died while it created or removed tc.log",
    reproductions = { "tc-log-header.lua" },
    symptoms = { "assertion: *[ERROR] Aborting" },
    consequences = { "assertion: *signal 6 [at libgalera_smm.so*" },
    cause = is_header_missing,
  },
}
