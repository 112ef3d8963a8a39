-- Declares the laws of one file, and the scenario that checks them. README.md has an example.
local law = { BOTH = { false, true } }
local laws, inputs, chunks = {}, {}, {}

local function show(value)
  if type(value) == "function" then return "a function" end
  if type(value) ~= "table" then return tostring(value) end

  local parts = {}
  for key, item in pairs(value) do
    table.insert(parts, (type(key) == "string" and key .. "=" or "") .. show(item))
  end
  return "{" .. table.concat(parts, ", ") .. "}"
end

-- A failure prints the inputs that have passed through here.
function law.given(input)
  table.insert(inputs, input)
  return input
end

function law.that(holds, what)
  if not holds then error(what, 2) end
end

-- Tables are compared by their contents.
function law.is(expected, found)
  if show(expected) ~= show(found) then error(("found %s, expected %s"):format(show(found), show(expected)), 2) end
end

function law.has(part, text)
  if not show(text):find(part, 1, true) then error(("found %s, expected it with %s"):format(show(text), part), 2) end
end

function law.set(words)
  local set = {}
  for word in words:gmatch "%S+" do set[word] = true end
  return set
end

-- Returns the `require` that sim/script/modules.c would give the product's modules. `globals` take the place of the
-- scenario's own, and `models` that of the modules with their names.
function law.modules(native, globals, models)
  local results, environment = models or {}, setmetatable(globals or {}, { __index = _ENV }) -- luacheck: globals _ENV
  results.native = native

  local function import(name)
    if results[name] then return results[name] end

    if not chunks[name] then
      local text = require("product." .. name:match "[^.]*$")
      chunks[name] = assert(load("return function(_ENV, ...) " .. text .. " end", "=" .. name))()
    end
    results[name] = chunks[name](environment, import)
    return results[name]
  end
  return import
end

-- `check` gets the items of each row.
function law.rows(name, rows, check)
  assert(#rows > 0, "a law has a case")
  table.insert(laws, { name = name, rows = rows, check = check })
end

-- `check` gets each combination of one item from each list.
function law.each(name, lists, check)
  local rows = { {} }
  for place, list in ipairs(lists) do
    local longer = {}
    for _, row in ipairs(rows) do
      for _, item in ipairs(list) do table.insert(longer, table.move(row, 1, place - 1, 1, { [place] = item })) end
    end
    rows = longer
  end
  law.rows(name, rows, check)
end

-- `check` draws its own inputs.
function law.times(name, count, check)
  local rows = {}
  for i = 1, count do rows[i] = {} end
  law.rows(name, rows, check)
end

-- Each scenario would load all modules again, so one has all laws.
scenario "laws" { run = function()
  expect(#laws > 0, "the file has laws")
  for _, declared in ipairs(laws) do
    for _, row in ipairs(declared.rows) do
      inputs = { row }
      local holds, problem = pcall(declared.check, table.unpack(row))
      if not holds then print(("BROKEN: %s; given %s"):format(show(problem), show(inputs))) end
      expect(holds, declared.name)
    end
    sleep(1*us) -- A scenario has a limit on its instructions between two waits.
  end
end }

return law
