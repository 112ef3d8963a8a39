-- Start commands, the files that they name, and the places of placeholders, by
-- scenarios/manual/reference/driver-strings.md.
-- test: sh ROOT/tests/harness/lua_laws/run.sh PROGRAM sim/servers/drivers FILE
local law, new_host = require "law", require "host"
local is, has, BOTH = law.is, law.has, law.BOTH

-- Every file exists, unless its name has "none".
local function install(driver)
  local host = new_host(driver)
  host.mounts, host.code = {}, {}
  function host.native.is_file(path) return not path:find "none" end
  function host.native.add_code(...) table.insert(host.code, table.concat({ ... }, " ")) end
  function host.native.membership() return nil, host.mode end
  function host.native.add_mount(inside, path)
    is(nil, host.mounts[inside])
    host.mounts[inside] = path
  end
  function host.start(id) return driver.start(host.template.sample_members(3)[id]) end

  host.name = host.template_start.install(driver)
  host.template_start.mount_files()
  return host
end

local INPUTS = law.set "./a.conf ./b/a.conf ../x/a.conf ../x/b.conf ../y/a.conf /opt/tool.py tool.rb"
local OTHERS = law.set "a.conf /etc/a.conf ./none.conf none.py ./made.conf ./own.conf 10.0.0.1 -v"

law.times("each word that names an input leads to that file, and the others stay", 60, function()
  local words, command, count = {}, "./server", 0
  for _, set in ipairs { INPUTS, OTHERS } do
    for path in pairs(set) do
      if choose(BOTH) then table.insert(words, { option = choose { "", "--file=" }, path = path }) end
    end
  end
  words = shuffle(words)
  for _, word in ipairs(words) do command = command .. " " .. word.option .. word.path end

  local host = install { start = law.given(command), files = { ["made.conf"] = "{id}", ["./own.conf"] = "" } }
  local started = host.start(2)
  for i, word in ipairs(words) do
    local option, path = started[i + 1]:sub(1, #word.option), started[i + 1]:sub(#word.option + 1)
    if INPUTS[word.path] then
      law.that(path:find "^/app%d*/%w" and not path:find "%.%.", "an input is under /app")
      path, count = host.mounts[path], count + 1
    end
    is(word, { option = option, path = path })
  end
  for _ in pairs(host.mounts) do count = count - 1 end
  is({ 0, "2" }, { count, host.written["/data/made.conf"] })
end)

law.times("files share /app until a name repeats, and those of one folder stay together", 1, function()
  local host = install { start = "s ./a ./b ../x/c ../y/a ../y/b" }
  is("s /app/a /app/b /app/c /app2/a /app2/b", table.concat(host.start(1), " "))
end)

law.rows("a script gets the code of its language, and names the server", {
  { "python3 -m package", "python3", { ". py /app" } }, { "python3.11", "python3.11", { ". py /app" } },
  { "python3 ../x/s.py", "../x/s.py", { "../x/ py /app" } }, { "node s.js", "s.js", { ". js /app" } },
  { "./s.sh", "./s.sh", { ". sh /app" } }, { "./server ./s.conf", "./server", {} },
}, function(command, name, code)
  local host = install { start = command }
  is({ name, code }, { host.name, host.code })
end)

law.each("only the first start of a later member joins", { BOTH, { 1, 2 }, { "bootstrap", "restart" } },
  function(has_join, id, mode)
    local host = install { start = has_join and "s {join}" or "s", join = has_join and "--join" or nil }
    host.mode = mode
    is(has_join and id == 2 and mode == "bootstrap", host.start(id)[2] == "--join")
  end)

law.times("assignments before the program are its environment", 1, function()
  local words = install { start = "A={index} B=./b s C={count}", env = { D = "{name}" } }.start(2)
  is({ "s C=3", "1", "/app/b", "m2" }, { table.concat(words, " "), words.env.A, words.env.B, words.env.D })
  has("expected a command such as", { pcall(install, { start = "A=1" }) })
end)

law.rows("the started program is listed first, and once", {
  { "./s", { "./t", "./s" }, { "./s", "./t" } }, { "s", { "./t", "bin/s" }, { "bin/s", "./t" } },
  { "s", { "./t" }, { "s", "./t" } },
}, function(command, programs, wanted) is(wanted, install { start = command, programs = programs }.driver.programs) end)

law.each("lists and counts follow a member's peers", { BOTH }, function(has_peers)
  local template = new_host({}).template
  local members = template.sample_members(3)
  members[2].peers = has_peers and { members[2], members[3] } or nil
  local text = template.fill(template.parse("t", "{count} <all,{id}> <others;{name}>"), members[2])
  is(has_peers and "2 2,3 m3" or "3 1,2,3 m1;m3", text)
end)

law.rows("other brackets and secrets are literal", {
  { "<b>{id}</b>", "<b>1</b>" }, { '<node id="{id}">', '<node id="1">' }, { "{id}x{y}<all{id}", "1x{y}<all1" },
  { "<other,{id}>" },
}, function(text, wanted)
  local host = new_host {}
  host.secrets = { "x{y}<all" }
  local template = host.template
  local is_valid, parts = pcall(template.parse, "t", text)
  is(wanted or false, is_valid and template.fill(parts, { id = 1 }))
end)

law.times("quoting a word and splitting it are inverse", 50, function()
  local words, quoted = {}, {}
  for i = 1, random(4) do
    words[i] = "w"
    for _ = 1, random(4) do words[i] = words[i] .. choose { "a", " ", '"', "'", "\\", "$" } end
    quoted[i] = choose { '"' .. words[i]:gsub('["\\$]', "\\%0") .. '"', "'" .. words[i]:gsub("'", [['\'']]) .. "'",
      (words[i]:gsub("%W", "\\%0")) }
  end
  is(words, new_host({}).template.split("t", law.given(table.concat(quoted, " "))))
end)

law.rows("a value is escaped for its place", {
  { "PUT :1/{key} {value}", 'a/ "' }, { "PUT :1/{key} v={value}", "v=a%2F%20%22" },
  { "PUT :1/{key} set {value}", "set a/%20%22" }, { ":1 {key}={value}", "k=a/%20%22" },
  { ':1 ["{key}",{value}]', '["k","a/ \\""]' }, { ":1 {key}", "a%20b", "a b" },
}, function(text, wanted, key)
  local template = new_host({}).template
  local body = template.parse_request("t", text, key and "get" or "put").body
  is(wanted, template.fill(body, {}, { key = key or "k", value = 'a/ "' }))
end)
