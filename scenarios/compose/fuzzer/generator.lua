-- SPDX-License-Identifier: Apache-2.0
-- A random generator for each task keeps its choices the same when `explain` skips what another task does.

---@return fun(n?: integer): number draw A fraction, or an integer from 1 to `n`.
return function()
  local state = random(0, 1 << 40)
  return function(n)
    state = state * 6364136223846793005 + 1442695040888963407
    local fraction = (state >> 11) / (1 << 53)
    return n and math.floor(fraction * n) + 1 or fraction
  end
end
