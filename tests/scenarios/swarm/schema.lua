-- Compares the fuzzer's schema, and the requests that it draws, with the output of schema.py.
local actual = require "descriptors"
local schema = require "etcd.requests.schema"
local values = require "etcd.requests.values"

-- Adds "MESSAGE.FIELD" for each field of a request.
local function collect(request, message, drawn)
  for field, value in pairs(request) do
    drawn[message .. "." .. field] = true
    local inner = actual.messages[message][field]
    if actual.messages[inner] then
      for _, item in ipairs(value[1] and value or { value }) do collect(item, inner, drawn) end
    end
  end
end

local function expect_drawn(message, drawn, visited)
  if visited[message] or not actual.messages[message] then return end
  visited[message] = true
  for field, inner in pairs(actual.messages[message]) do
    expect(drawn[message .. "." .. field], ("%s.%s is generated"):format(message, field))
    expect_drawn(inner, drawn, visited)
  end
end

scenario "every call and field is generated, or omitted for a reason" { seeds = 1, run = function()
  local focus = { revision = 5, leases = { 7, 8 }, member = "9" }
  expect(actual.calls.Txn and actual.calls.Campaign)
  for name, message in pairs(actual.calls) do
    expect(schema.calls[name] or schema.omitted[name], name .. " is generated")
    if schema.calls[name] then
      local drawn = {}
      for _ = 1, 100 do
        for line in values.draw(schema.calls[name], focus):gmatch "[^\n]+" do
          collect(json.decode(line), message, drawn)
        end
      end
      expect_drawn(message, drawn, {})
      sleep(1*ms)
    end
  end
end }
