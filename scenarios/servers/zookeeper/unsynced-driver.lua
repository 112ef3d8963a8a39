-- The driver without its sync after a member's first start.
local driver = require "driver"
driver.ready = 2181
return driver
