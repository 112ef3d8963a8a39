-- One PostgreSQL 12.3 server from conda-forge: the version in which Jepsen found G2-item at SERIALIZABLE.
local driver = require "postgres_driver"

driver.name = "postgres12"
driver.install = "faultline server --get postgres12"
driver.cluster.members = 1

return driver
