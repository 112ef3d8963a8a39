-- The driver of this folder, with its registers and transactions performed by Go's database/sql and lib/pq.
local driver = require "driver"

table.insert(driver.programs, "pgclient") -- Build clients/client.go, and pass --server-binary pgclient=PATH.
driver.client = { "pgclient", operations = { "get", "put", "transact" } }

return driver
