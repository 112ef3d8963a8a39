-- SPDX-License-Identifier: Apache-2.0
scenario "a <b> in a name" {
  seeds = 1, cluster = { members = 1 },
  run = function() record("is_native", offers("native") and 1 or 0) end,
}
