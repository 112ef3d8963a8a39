-- Invalid requests, which must be rejected without side effects.

local invalid = {}

---@param count integer
---@return any[][]
local function puts(count)
  local list = {}
  for i = 1, count do list[i] = { "put", "mistake/" .. i, "x" } end
  return list
end

-- Each function takes a client and a revoked lease.
local all = {
  function(cli) local _ = cli:watch("mistake/b", { ["end"] = "mistake/a" }):next { within = 200*ms } end,
  function(cli) cli:grant(10000000000) end,
  function(cli) cli:put("", "x") end,
  function(cli) cli:put("mistake/none", nil, { ignore_value = true }) end,
  function(cli) cli:put("mistake/none", "x", { ignore_lease = true }) end,
  function(cli) cli:put("mistake/1", "x", { ignore_value = true }) end,
  function(cli) cli:txn { success = puts(129) } end,
  function(cli) cli:txn { success = { { "put", "mistake/1", "x" }, { "delete", "mistake/", "mistake0" } } } end,
  function(cli) cli:compact(1000000000) end,
  function(cli) cli:get("mistake/1", { rev = 1000000000 }) end,
  function(cli, gone) cli:put("mistake/1", "x", { lease = gone }) end,
  function(_, gone) gone:revoke() end,
  function(_, gone) gone:keepalive() end,
  function(_, gone) gone:ttl { keys = true } end,
}

-- Issue up to `count` different invalid requests in random order.
---@param cli faultline.client
---@param count integer
function invalid.make(cli, count)
  local gone = cli:grant(5)
  if not gone or not gone:revoke() then return end
  for i, mistake in ipairs(shuffle { table.unpack(all) }) do
    if i > count then return end
    mistake(cli, gone)
  end
end

return invalid
