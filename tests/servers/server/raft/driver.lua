-- The Raft server in its default packaging. --server-args flaw=NAME chooses a flaw.
return require "packaging" {}
