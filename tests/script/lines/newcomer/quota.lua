-- SPDX-License-Identifier: Apache-2.0
scenario "one member over its quota leaves the others writable" {
  cluster = { member = { [3] = { quota = 256*KiB } } },
  run = function(c)
    c:await_healthy()
    local all = c:client()
    for i = 1, 40 do all:put("big", string.rep("x", 16*KiB)) sleep(50*ms) end
    c[3]:crash()
    c:await_leader { other_than = c[3] }
    local cli = c:client { endpoints = { c[1], c[2] } }
    expect(cli:put("k", "v"), "the two members with room accept a write")
  end }
