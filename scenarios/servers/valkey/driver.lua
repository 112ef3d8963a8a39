-- Valkey with Sentinel: the Redis driver, with Valkey's programs.
local driver = require "redis_driver"

driver.name = "valkey"
driver.install = "faultline server --get valkey"
driver.programs = { "valkey-server", "valkey-cli" }
driver.version = { "valkey-server", "--version" }

return driver
