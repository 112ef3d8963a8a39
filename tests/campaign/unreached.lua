scenario "short" { run = function() end }
scenario "long" { limit = 1e6, run = function(c) c:load { rate = 100 }; sleep(9e5) end }
