-- The driver of this folder, with its transactions performed by psycopg2 (Debian's python3-psycopg2).
local driver = require "driver"

table.insert(driver.programs, "/usr/bin/python3")
driver.mounts = { ["/app"] = "./clients" }
driver.client = { "python3", "/app/client.py", operations = { "transact" } }

return driver
