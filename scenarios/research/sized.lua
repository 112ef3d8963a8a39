-- Adapts an experiment to a real server, whose runs cost about a thousand times as much as the model's.

local TOLERANCE = 0.1 -- A server gets few seeds, and needs time for its work even where the model needs none.

---@param grid table<string, any[]>
---@param where table<string, any>?
---@return boolean
local function is_in(grid, where)
  for axis, wanted in pairs(where or {}) do
    local is_found = false
    for _, value in ipairs(grid[axis]) do is_found = is_found or value == wanted end
    if not is_found then return false end
  end
  return true
end

---@param grid table<string, any[]>
---@param rows table[]? expectations, figures or curves
---@return table[] rows those that are about points of this grid
local function keep_in(grid, rows)
  local kept = {}
  for _, row in ipairs(rows or {}) do
    if is_in(grid, row.where) and is_in(grid, row.over) then kept[#kept + 1] = row end
  end
  return kept
end

---One run of the first point is enough to say which option the server lacks.
---@param options table
---@return table options
local function first_point_of(options)
  local grid = {}
  for axis, values in pairs(options.grid) do grid[axis] = { values[1] } end
  options.grid, options.seeds, options.expect, options.figure = grid, 1, nil, nil
  return options
end

---On a server, the fields of `on_server` replace the experiment's own; `--param grid=full` keeps the grid. Its function
---`differs` returns the known reason why etcd misses an expectation, or nil. An experiment without `on_server` does
---not apply to etcd.
---@param options table those of `experiment`, and `on_server`
---@return table options
return function(options)
  local changes = options.on_server
  options.on_server = nil
  if not offers("processes") then return options end
  if not changes then return first_point_of(options) end

  local differs = changes.differs or function() return nil end
  changes.differs = nil
  if param("grid", "small") == "full" then changes.grid = nil end
  for key, value in pairs(changes) do options[key] = value end

  options.expect = keep_in(options.grid, options.expect)
  for _, row in ipairs(options.expect) do
    if (row.within or 0) > 0 and not row.parts then row.within = math.max(row.within, TOLERANCE) end
    row.parts = row.parts or differs(row)
  end

  options.figure = keep_in(options.grid, options.figure[1] and options.figure or { options.figure })
  for _, figure in ipairs(options.figure) do figure.curves = keep_in(options.grid, figure.curves) end
  return options
end
