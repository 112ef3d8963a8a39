-- SPDX-License-Identifier: Apache-2.0
-- Each scenario fails at one place, with the message that the parameter gives.

scenario "expect" { seeds = 1, run = function() expect(false, param("message", "")) end }

scenario "assertion" {
  seeds = 1,
  run = function(c)
    local record = '{"antithesis_assert":{"assert_type":"always","hit":true,"condition":false,"message":"%s",'
      .. '"location":{"file":"sdk.sh","begin_line":1}}}'
    c:app { "sh", "-c", 'echo "$0" >"$ANTITHESIS_SDK_LOCAL_OUTPUT"', record:format(param("message", "")) }
    sleep(1*s)
  end,
}

scenario "exit" {
  seeds = 1,
  run = function(c)
    c:app { "sh", "-c", 'echo "$0" >&2; exit 1', ('{"level":"fatal","msg":"%s"}'):format(param("message", "")) }
    sleep(1*s)
  end,
}
