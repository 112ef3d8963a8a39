scenario "two reads" { run = function(c)
  c:await_healthy()
  local client = c:client()
  client:put("k", "v")
  for step, key in ipairs { "other", "k" } do
    if begin_step(step) then observe("get", key, (client:get(key))) end
  end
end }
