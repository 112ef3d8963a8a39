-- Tests the functions that drivers call. The key of a get names the test.
local driver = require "memory_driver"
driver.programs = { "./echo", "sh", "cat" }
driver.guarantees = {}
local tests = {}

local function answer(response) return http("POST", "http://m1/", { body = response }) end

local CHUNKED = "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
  .. "2;x=y\r\nab\r\nA\r\n0123456789\r\n0\r\n\r\n"

function tests.http()
  assert(answer(CHUNKED).body == "ab0123456789")
  assert(answer("HTTP/1.0 200 OK\n\nto the end").body == "to the end")
  local moved = answer("HTTP/1.1 307 \r\nLOCATION:  http://m2/ \r\nContent-Length: 1\r\n\r\nxy")
  assert(moved.status == 307 and moved.headers.location == "http://m2/" and moved.body == "x")
  local lax = answer("HTTP/1.1 200\r\nA: 1\r\nA: 2\r\nContent-Length: ?\r\nno colon\r\nrest")
  assert(lax.headers.a == "2" and lax.body == "rest")
  local _, why = pcall(answer, "-ERR unknown\r\n")
  assert(why:find('http: found "-ERR unknown", expected an HTTP/1 status line', 1, true), why)
  for size = 0, #CHUNKED - 3 do assert(not try(answer, CHUNKED:sub(1, size)), "a cut response is a failure") end
  assert(select(2, try(tcp, 1, 81)):find("refused"))
  local silent = tcp("10.0.0.1:5", 80, { timeout = 10*ms })
  assert(select(2, try(silent.read_line, silent)):find("timed out"))
end

function tests.encodings()
  assert(base64.encode("foob") == "Zm9vYg==" and base64.decode("Zm9vYmE=") == "fooba") -- RFC 4648
  assert(url_encode("a/b c") == "a%2Fb%20c")
  assert(json.encode { b = { 1, true }, a = "\n" } == '{"a":"\\n","b":[1,true]}')
  assert(json.decode('{"id":18446744073709551615,"s":"\\u00e9"}').s == "é")
  assert(hex(sha256("abc")):find("^ba7816bf8f01cfea")) -- FIPS 180-2
  assert(hex(hmac_sha256("Jefe", "what do ya want for nothing?")):find("^5bdcc146bf60754e")) -- RFC 4231
  local long = "Test Using Larger Than Block-Size Key - Hash Key First"
  assert(hex(hmac_sha256(("\xaa"):rep(131), long)):find("^60e431591ee0b67f"))
  local cycle = {}
  cycle[1] = cycle
  for _, bad in ipairs { cycle, { 1, a = 2 }, "\255", print } do assert(not pcall(json.encode, bad)) end
end

function tests.fuzz()
  for _ = 1, 200 do
    local bytes = ("x"):rep(random(0, 9)):gsub(".", function() return string.char(random(0, 255)) end)
    assert(base64.decode(base64.encode(bytes)) == bytes)
    local at = random(#CHUNKED)
    local ok, err = pcall(try, answer, CHUNKED:sub(1, at) .. bytes .. CHUNKED:sub(at + random(3)))
    assert(ok or err:find("expected"), err)
  end
end

function tests.exec()
  write_file("/tmp/a/b", "file\n")
  local command = { "sh", "-c", "cat b -; echo $X >&2; exit 3", env = { X = 2*s }, cwd = "/tmp/a" }
  local result = exec(command, { input = "in" })
  assert(result.status == 3 and result.stdout == "file\nin\n" and result.stderr == "2\n")
  assert(exec { "sh", "-c", "/bin/ls" }.status == 126, "an unlisted program does not run")
  assert(not try(exec, { "echo" }, { timeout = 10*ms }) and read_file("/none") == nil)
end

function driver.get(_, key)
  tests[key]()
  return "passed"
end

return driver
