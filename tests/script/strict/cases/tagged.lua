scenario "fails" { tags = { "a" }, run = function(c) expect(not c:await_leader()) end }
scenario "holds" { tags = { "b" }, run = function(c) c:await_leader() end }
scenario "untagged" { run = function(c) c:await_leader() end }
