-- Adds an unrelated failure to a reproduction: every member restarts from a stale disk, which lacks an acknowledged
-- write. With `--param plant_at=T` that interrupts the reproduction at time T. Otherwise it follows its end.
local planted = {}

local PLANT_AT = param("plant_at", 0.0)
local is_interrupted, cluster = false, nil

---@param c faultline.cluster
---@return table<integer, any> images by member
local function images_of(c)
  local images = {}
  for _, m in ipairs(c:members { removed = true }) do images[m.id] = m:image() end
  return images
end

---@param c faultline.cluster
---@param images table<integer, any>
local function roll_back(c, images)
  for _, m in ipairs(c:members { removed = true }) do
    if m.alive then m:power_off() end
  end
  c:heal()
  for id, image in pairs(images) do c[id]:restart { image = image } end
end

---@param c faultline.cluster
local function lose_a_write(c)
  c:heal()
  local images, client = images_of(c), c:client()
  eventually(function()
    local is_written, err = client:put("unrelated", "v")
    if not is_written and err.code == "no space" then client:disarm() end
    return is_written
  end)
  roll_back(c, images)
  eventually(function() return client:get("unrelated") ~= false end)
  expect(client:get("unrelated"), "the unrelated write survives") -- No checker objects with tolerance = "lossy".
end

---@param step function
---@return function step that does not return once the reproduction has been interrupted
function planted.interruptible(step)
  return function(...)
    if is_interrupted then sleep(2*min) end
    local results = table.pack(step(...))
    if is_interrupted then sleep(2*min) end
    return table.unpack(results, 1, results.n)
  end
end

---A known bug may also make an expectation of its reproduction fail, which would end the script before the loss.
function planted.expect(is_true, ...)
  if not is_true and PLANT_AT == 0 then lose_a_write(cluster) end
  return expect(is_true, ...)
end

---@param name string
---@return fun(definition: table)
function planted.scenario(name)
  return function(definition)
    local reproduce = definition.run
    function definition.run(c)
      cluster = c
      if PLANT_AT == 0 then
        reproduce(c)
        return lose_a_write(c)
      end
      spawn(function()
        -- These disks precede the bug's cause, so the bug itself cannot explain what follows.
        c:await_leader()
        local images = images_of(c)
        sleep(math.max(0, PLANT_AT - now()))
        is_interrupted = true
        roll_back(c, images)
        c:await_leader()
        lose_a_write(c)
      end)
      reproduce(c)
    end
    scenario(name)(definition)
  end
end

return planted
