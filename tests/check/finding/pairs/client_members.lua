-- SPDX-License-Identifier: Apache-2.0
-- Member lists and permissions, as clients see them.
local api, box = require "requests", require "box"
local member, get, put = api.member, api.get, api.put

local LEARNER = member(3, { is_learner = true })
local FIRST = { member(1), member(2), LEARNER }
local function list(members, m) box.send({ kind = "member_list" }, m) { members = members } end

local function listed(options)
  box.filled(options)
  list(FIRST)
end

-- The final lists stay the same for longer than a change can be in flight.
local function list_finally(first, second)
  box.final_round()
  for _ = 1, 2 do
    list(first)
    list(second or first, 2)
    wait(unless("a change may still be in flight", 11, 9))
  end
end

local MOVED = member(2, { peer_url = "new" })
for _, row in ipairs {
  { "addition", "add", member(4), { member(1), member(2), LEARNER, member(4) }, undo = "remove" },
  { "removal", "remove", member(2), { member(1), LEARNER } },
  { "promotion", "promote", member(3), { member(1), member(2), member(3) }, undo = "demote" },
  { "demotion", "demote", member(2), { member(1), member(2, { is_learner = true }), LEARNER }, undo = "promote" },
  { "URL update", "update", MOVED, { member(1), MOVED, LEARNER }, undo = "update" },
} do
  local function change(kind, subject)
    return box.send { kind = "member_change", changes = { { kind = kind or row[2], member = subject or row[3] } } }
  end

  local function may_be_undone()
    if unless "an unobserved client changes members" then check.unobserved_membership() end
    if row.undo and unless "another change may have undone it" then
      local reply = change(row.undo, member(row[3].id))
      if even_if "that one is rejected" then reply { status = "unhealthy" } end
    end
  end

  trips(("unrequested %s took effect"):format(row[1]), function()
    box.filled { is_lossy = true }
    if unless "a client has asked for it" then change(nil, even_if "that was for another member" and member(9)) end
    list(FIRST)
    box.restart(2)
    if unless "a disk was wiped" then check.wipe(3) end
    if unless "a disk was damaged" then check.damaged "a bit was flipped" end
    check.member_list(2, { cluster_id = unless("it is another cluster", 7, 8), members = row[4] })
  end)

  trips(("rejected %s took effect"):format(row[1]), function()
    listed()
    local reply = change()
    if even_if "the list precedes the rejection" then list(row[4]) end
    reply { status = unless("its outcome is unknown", "unhealthy", "timeout") }
    list(row[4])
  end)

  trips("acknowledged change lost", function()
    listed()
    change() { members = row[4] }
    may_be_undone()
    list_finally(FIRST)
  end)

  trips("listed change lost", function()
    listed()
    change()
    if not unless "no list has shown it" then list(row[4]) end
    may_be_undone()
    list_finally(FIRST)
  end)

  trips("member lists differ", function()
    listed()
    check.unobserved_membership()
    list_finally(FIRST, row[4])
  end)
end

trips("member survived a forced restart", function()
  listed()
  local addition = { kind = "member_add", member = member(4) }
  local members = { member(1), member(4) }
  if even_if "the old cluster had added it" then box.send(addition) { members = with(FIRST, { [4] = member(4) }) } end
  box.replace(unless "the cluster was restored" and {})
  if unless "a client adds it" then
    local reply = box.send(addition)
    if unless "that is acknowledged" then reply { members = members } end
  end
  list(members)
end)

local USER = box.CLIENT + 1

local function authorize(action, more)
  local name, arguments = check.encode_auth(with({ action = action, user = "ann", role = "staff" }, more))
  return box.send { kind = "operation", op = { key = more and more.key },
    operation = { ["function"] = name, arguments = arguments } }
end

-- Ann may read the keys from b to m.
local function permitted(options)
  box.begin(options)
  check.client_user(USER, unless("the client is root", unless("the client has no user", "ann", ""), "root"))
  authorize("grant_permission", { key = "b", range_end = "m", access = "read" }) {}
  authorize "grant_role" {}
end

trips("granted access denied", function()
  permitted { off = unless "the checker is disabled" and "permission", is_lossy = true }
  if unless "the user is removed" then authorize("remove_user", even_if "that is another user" and { user = "bob" }) end
  if unless "the role is revoked" then authorize("revoke_role", even_if "that is another role" and { role = "x" }) end
  if unless "the permission is revoked" then
    authorize("revoke_permission", { key = even_if("that has another key", "b", "c"),
      range_end = even_if("that has another end", "m", "n"), role = even_if("that is of another role", "staff", "x") })
  end
  if unless "the cluster is restored" then box.restore() end
  if unless "a member restarts where loss is permitted" then box.restart(2) end
  local range_end = unless("the range is empty", unless("the range is open", unless("it goes on", "m", "n"), "\0"), "b")
  box.send(get("c", { range_end = range_end }), 1, USER) {
    status = unless("the error is another", "permission_denied", "corrupt") }
end)

trips("access without permission", function()
  permitted()
  if unless "the user has the role root" then authorize("grant_role", { role = "root" }) end
  if unless "another permission has the rest" then
    authorize("grant_permission", { key = "m", range_end = even_if("that is a single key", "\0", ""),
      access = even_if("that is for writing", "read", "write") })
  end
  local range_end = unless("the range is empty", "nn", "b")
  if unless "a single key completes the range" then
    authorize("grant_permission", { key = "m", access = "read" })
    range_end = "m\0"
  end
  box.send(get("c", { range_end = range_end }), 1, USER) {}
end)

trips("access without permission…may not read", function()
  permitted()
  authorize("grant_permission", { key = "z", access = "write" }) {}
  box.send(put("z", "x", { flags = not unless "the put returns no value" and "prev_kv" }), 1, USER) { revision = 2 }
end)

trips("access without permission", function()
  permitted()
  box.send(get "c", 1, USER) {} -- This shows that m1 has applied the grants.
  authorize "revoke_role" {}
  if not unless "the member may not have applied the revocation" then box.read "z" end
  box.send({ kind = "watch_create", op = get "c" }, 1, USER) { status = unless "it is denied" and "permission_denied" }
end)

trips("rejected addition took effect", function()
  listed { is_lossy = unless "the scenario permits loss" }
  local members = with(FIRST, { [4] = member(4) })
  local reply = box.send { kind = "member_add", member = member(4) }
  list(members)
  box.restart(2)
  reply(unless "the scenario permits loss" and unless "it succeeds" and { members = members } or {
    status = "unhealthy" })
end)
