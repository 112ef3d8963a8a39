-- Members of etcd as plain applications, which a test configures, stops and repairs as an operator would.
local operated = {}
operated.__index = operated

local function url(number, port) return ("http://a%d:%d"):format(number, port) end

function operated.new(c, size)
  return setmetatable({ c = c, size = size, apps = {}, written = {} }, operated)
end

---Starts or restarts a member. Further flags replace those of the working configuration.
function operated:start(number, ...)
  local list = {}
  for peer = 1, self.size do list[peer] = ("n%d=%s"):format(peer, url(peer, 2380)) end
  local command = {
    "etcd", "--name=n" .. number, "--data-dir=/data/etcd", "--initial-cluster=" .. table.concat(list, ","),
    "--listen-peer-urls=http://0.0.0.0:2380", "--initial-advertise-peer-urls=" .. url(number, 2380),
    "--listen-client-urls=http://0.0.0.0:2379", "--advertise-client-urls=" .. url(number, 2379),
    param("logger", "--log-level=info"), may_exit = true, ...
  }
  if self.apps[number] then
    self:stop(number)
    self.apps[number]:restart(command)
  else
    self.apps[number] = self.c:app(command)
  end
end

function operated:start_all(...)
  for number = 1, self.size do self:start(number, ...) end
end

function operated:stop(number)
  local app, deadline = self.apps[number], now() + 10*s
  if app.alive then app:stop() end
  while app.alive and now() < deadline do sleep(100*ms) end
  if app.alive then app:crash() end
end

---Returns the output, or nil and the error.
function operated:etcdctl(number, ...)
  local result = self.c:exec { "etcdctl", "--endpoints=" .. url(number, 2379), "--command-timeout=2s", ... }
  if result.status ~= 0 then return nil, result.stderr end
  return result.stdout
end

---Returns whether the member has acknowledged a write of a new key.
function operated:write(number, value)
  local key = ("key-%d-at-%.3f"):format(number, now())
  if not self.apps[number].alive or not self:etcdctl(number, "put", key, value or "v") then return false end
  table.insert(self.written, key)
  return true
end

function operated:await_writes()
  for number = 1, self.size do
    eventually(function() return self:write(number) end, { within = 30*s, every = 1*s })
  end
end

---Each member takes writes, and has all that were acknowledged.
function operated:expect_whole()
  self:await_writes()
  for number = 1, self.size do
    local keys = assert(self:etcdctl(number, "get", "key-", "--prefix", "--keys-only"))
    for _, key in ipairs(self.written) do expect(keys:find(key, 1, true), ("n%d has %s"):format(number, key)) end
  end
end

return operated
