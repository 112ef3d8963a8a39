scenario "a harmless drift outlasts the measurement" { run = function(c)
  c:await_leader():clock { drift = 50*ppm }
  c:measure_failure(function()
    local follower = c:followers()[1]
    follower:crash()
    follower:restart { max_request = param("max_request", 1000) }
  end)
end }
