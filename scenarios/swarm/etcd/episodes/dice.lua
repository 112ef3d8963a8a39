-- Random streams that a script can split (SplitMix64). Each episode and each operation draws from its own, so leaving
-- one out, or a change of timing, does not alter what the others do. `shrink` and `explain` depend on that.

---@class episodes.dice
---@field state integer
local Dice = {}
Dice.__index = Dice

-- Takes its seed from the script's stream.
---@return episodes.dice
function Dice.new() return setmetatable({ state = random(1 << 40) }, Dice) end

---@return integer # of 63 bits
function Dice:next()
  self.state = self.state + 0x9e3779b97f4a7c15
  local bits = self.state
  bits = (bits ~ (bits >> 30)) * 0xbf58476d1ce4e5b9
  bits = (bits ~ (bits >> 27)) * 0x94d049bb133111eb
  return (bits ~ (bits >> 31)) >> 1
end

---@return episodes.dice
function Dice:split() return setmetatable({ state = self:next() }, Dice) end

---@return episodes.dice # which repeats the draws of this one
function Dice:copy() return setmetatable({ state = self.state }, Dice) end

---@param count integer
---@return integer # from 1 to `count`
function Dice:roll(count) return self:next() % count + 1 end

---@param count integer
---@return boolean
function Dice:one_in(count) return self:roll(count) == 1 end

---@param low number
---@param high number
---@return number
function Dice:between(low, high) return low + (high - low) * (self:next() >> 31) / (1 << 32) end

---@generic T
---@param list T[]
---@return T
function Dice:choose(list) return list[self:roll(#list)] end

---@generic T
---@param list T[]
---@return T[] # a new list
function Dice:shuffle(list)
  local shuffled = {}
  for i, item in ipairs(list) do table.insert(shuffled, self:roll(i), item) end
  return shuffled
end

return Dice
