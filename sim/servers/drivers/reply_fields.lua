-- SPDX-License-Identifier: Apache-2.0
-- Reduces a reply in JSON to the fields that a form has, so that the two can then be compared as texts.
--
-- A form has slots where a reply has keys, values and numbers, so it is not valid JSON. Both are therefore only split
-- at their punctuation, and no scalar is decoded. Words may precede and follow the JSON, as in `OK {"n":1}`.
local fields = {}

local DEPTH_MAX = 16
local CLOSING = { ["{"] = "}", ["["] = "]" }

---@class reply_fields.node
---@field text string as it was written
---@field opening? string nil for a scalar
---@field name? string in its object, with the quotes
---@field [integer] reply_fields.node

---@class reply_fields.document
---@field before string
---@field root reply_fields.node
---@field after string

---@type fun(text: string, at: integer): integer?
local function end_of_string(text, at)
  local stop = text:find('["\\]', at + 1)
  while stop and text:sub(stop, stop) == "\\" do stop = text:find('["\\]', stop + 2) end
  return stop and stop + 1
end

---Returns the value that follows `at`, and the position after it.
---@type fun(text: string, at: integer, depth: integer): reply_fields.node?, integer?
local function read_node(text, at, depth)
  at = text:match("^%s*()", at)
  local first = text:sub(at, at)
  if not CLOSING[first] then
    local after = first == '"' and end_of_string(text, at) or text:match('^[^%s",:%]}]+()', at)
    return after and { text = text:sub(at, after - 1) }, after
  end
  if depth == DEPTH_MAX then return nil end

  local node, mark, after = { opening = first }, text:match("^%s*(.?)()", at + 1)
  if mark ~= CLOSING[first] then mark, after = ",", at + 1 end
  while mark == "," do
    local name, child
    if first == "{" then
      name, after = read_node(text, after, DEPTH_MAX)
      after = name and text:match("^%s*:()", after)
    end
    if after then child, after = read_node(text, after, depth + 1) end
    if not child then return nil end

    node[#node + 1], child.name = child, name and name.text
    mark, after = text:match("^%s*(.?)()", after)
  end
  if mark ~= CLOSING[first] then return nil end

  node.text = text:sub(at, after - 1)
  return node, after
end

---Returns nil unless the text has an object or a list.
---@type fun(text: string): reply_fields.document?
function fields.parse(text)
  local at = text:find("[{[]")
  if not at then return nil end
  local root, after = read_node(text, at, 0)
  return root and { before = text:sub(1, at - 1), root = root, after = text:sub(after) }
end

---@alias reply_fields.namer fun(form: string, name: string): boolean whether a form's name stands for a reply's

---@type fun(node: reply_fields.node, name: string, is_taken: table, fits: reply_fields.namer): reply_fields.node?
local function find_field(node, name, is_taken, fits)
  for _, child in ipairs(node) do
    if not is_taken[child] and fits(name, child.name) then return child end
  end
end

---@type fun(node: reply_fields.node, form: reply_fields.node, fits: reply_fields.namer): string?
local function reduce(node, form, fits)
  if not form.opening then return node.text end
  if node.opening ~= form.opening or form.opening == "[" and #node ~= #form then return nil end

  local items, is_taken = {}, {}
  for slot, wanted in ipairs(form) do
    local child = node[slot]
    if wanted.name then child = find_field(node, wanted.name, is_taken, fits) end
    local text = child and reduce(child, wanted, fits)
    if not text then return nil end
    items[slot], is_taken[child] = child.name and child.name .. ":" .. text or text, true
  end
  return form.opening .. table.concat(items, ",") .. CLOSING[form.opening]
end

---Returns the reply with only the form's fields, in the form's order and without white space; or nil if it lacks one.
---@type fun(reply: reply_fields.document, form: reply_fields.document, fits: reply_fields.namer): string?
function fields.reduce(reply, form, fits)
  local text = reduce(reply.root, form.root, fits)
  return text and reply.before .. text .. reply.after
end

return fields
