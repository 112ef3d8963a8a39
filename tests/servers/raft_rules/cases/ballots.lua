-- SPDX-License-Identifier: Apache-2.0
-- For `kv.py lines ballots`, in which m1 leads first, and m3 campaigns only after 12 s.
scenario "third leader" { seeds = 1, run = function(c)
  sleep(2*s)
  c:isolate(c[1])
  sleep(1.5*s)
  c:heal()
  sleep(1*s)
  c:isolate(c[2])
  sleep(13*s)
  expect(c:client { endpoints = c[3], timeout = 1*s }:put("key", unique_value()))
end }
