-- SPDX-License-Identifier: Apache-2.0
-- For starts.sh. etcd installs its signal handlers only when it has found a quorum.
scenario "early stop" { cluster = { start = "none" }, run = function(c)
  c:start(c[1])
  sleep(2*s)
  c[1]:delete()
  eventually(function() return not c[1].alive end, { within = 1*s, every = 50*ms })
  c:start(c[2])
  c:start(c[3])
end }
