-- SPDX-License-Identifier: Apache-2.0
scenario "a client has written the data" { data = 256*KiB, run = function(c)
  local client, size = c:client(), 0
  for i = 0, 300 do size = size + #(client:get(("faultline-data-%08d"):format(i)) or "") end
  expect(size >= 256*KiB and size < 512*KiB)
end }
