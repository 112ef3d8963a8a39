-- Draws which unsynced names a power loss can undo in one boot of a driver's server.
--
-- With `linux_names`, a run loses only what ext4, XFS or btrfs could lose, so that each finding is a violation. If
-- POSIX would have allowed more, Faultline repeats the seed with `strict_names`, and only warns of what that finds.

local disk_names = {}

---@param is_drawn boolean
---@return boolean
function disk_names.is_linux(is_drawn)
  local has_own_choice = declare_param("strict_names", {}) == "false" or declare_param("ordered_names", {}) == "true"
  return param("linux_names", is_drawn and not (has_own_choice or offers("native")))
end

-- The order of the list gives the first two boots of a campaign the two models that are not the default.
---@return { is_linux: boolean, is_ordered: boolean }
function disk_names.draw()
  local model = choose_evenly("names", { "linux", "usual", "ordered", "linux" })
  return { is_linux = disk_names.is_linux(model == "linux"), is_ordered = param("ordered_names", model == "ordered") }
end

return disk_names
