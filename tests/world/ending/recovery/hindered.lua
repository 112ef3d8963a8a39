local hindrance = param("hindrance", "loss")

scenario "a follower restarts on an imperfect network" {
  network = { loss = hindrance == "loss" and 0.0001 or 0 },
  run = function(c)
    c:await_healthy()
    c:measure_failure(function()
      if hindrance == "latency" then c:link(c[1], c[2], { latency = 2*ms }) end
      c[3]:crash()
      sleep(1*s)
      c[3]:restart()
    end)
  end,
}
