-- Follows the files to which a server's ordinary writes add, and tells whether they have lost entries. Only that shows
-- a compaction on a disk. Any other file may be a counter, an index or a backup.

local FILES_MAX = 16 -- A compaction removes a member's oldest files first.
local SHRUNK_SHARE, SHRUNK_BYTES_MIN = 3 / 4, 32 -- An election cuts off less, and so does a shorter number.

---@alias swarm.file_stat { size: integer, inode: integer }

---@class swarm.log_files
---@field files table<faultline.member, table<string, swarm.file_stat|false>> by path, each at its largest
---@field counts table<faultline.member, integer>
---@field is_often_replaced? boolean ordinary writes rename a file, so only a smaller size counts
local log_files = {}
log_files.__index = log_files

---@type fun(path: string): string
function log_files.folder_of(path) return path:match "^(/.*)/" or "/" end

---@type fun(m: faultline.member, folder: string): table<string, swarm.file_stat>
function log_files.list(m, folder)
  local stats = {}
  for _, name in ipairs(m:list_files(folder) or {}) do
    local path = folder:gsub("/$", "") .. "/" .. name
    stats[path] = m:stat_file(path)
  end
  return stats
end

---@return swarm.log_files
function log_files.new() return setmetatable({ files = {}, counts = {} }, log_files) end

---@type fun(self: swarm.log_files, m: faultline.member, path: string)
function log_files:add(m, path)
  self.files[m], self.counts[m] = self.files[m] or {}, self.counts[m] or 0
  if self.files[m][path] ~= nil or self.counts[m] == FILES_MAX then return end
  self.files[m][path], self.counts[m] = false, self.counts[m] + 1
end

-- Takes the files as they are now. A start may have rewritten them.
function log_files:reset()
  for m, files in pairs(self.files) do
    for path in pairs(files) do
      files[path] = m:stat_file(path)
      if not files[path] then self.counts[m] = self.counts[m] - 1 end
    end
  end
end

---@type fun(m: faultline.member, path: string, known: swarm.file_stat): string?, swarm.file_stat?
local function find_renamed(m, path, known)
  for other, stat in pairs(log_files.list(m, log_files.folder_of(path))) do
    if other ~= path and stat.inode == known.inode and stat.size >= known.size then return other, stat end
  end
end

-- A closed segment that only gets another name keeps its entries.
---@type fun(self: swarm.log_files, m: faultline.member, path: string): boolean
function log_files:has_lost(m, path)
  local files, stat = self.files[m], m:stat_file(path)
  local known = files[path]
  local is_same_file = stat and (not known or stat.inode == known.inode or self.is_often_replaced)
  if not known or is_same_file and stat.size >= known.size then
    files[path] = stat or false
    return false
  end

  local new_path, renamed = nil, nil
  if not stat or stat.inode ~= known.inode then new_path, renamed = find_renamed(m, path, known) end
  if new_path then
    self:add(m, new_path)
    files[path] = stat or false
    if files[new_path] ~= nil then files[new_path] = renamed end
    return false
  end
  return not is_same_file or stat.size <= SHRUNK_SHARE * known.size and stat.size + SHRUNK_BYTES_MIN <= known.size
end

-- Whether a log of these members has been removed, replaced or truncated since `reset`. A file that the server is just
-- writing again looks so only for a moment.
---@param members faultline.member[]
---@return boolean
function log_files:have_lost_entries(members)
  local has_lost = false
  for _, m in ipairs(members) do
    local paths = {}
    for path in pairs(m.alive and self.files[m] or {}) do table.insert(paths, path) end
    for _, path in ipairs(paths) do has_lost = self:has_lost(m, path) or has_lost end
  end
  return has_lost
end

---@param m faultline.member
---@return integer bytes
function log_files:size(m)
  local total = 0
  for _, stat in pairs(self.files[m] or {}) do
    if stat then total = total + stat.size end
  end
  return total
end

return log_files
