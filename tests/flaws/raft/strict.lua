-- SPDX-License-Identifier: Apache-2.0
-- A broken rule of Raft is a finding.
local driver = require "driver"
driver.protocol = "raft"
return driver
