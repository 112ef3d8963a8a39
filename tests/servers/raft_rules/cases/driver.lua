-- SPDX-License-Identifier: Apache-2.0
return {
  start = "./kv.py {id} {count}",
  put = ":7000 PUT {key} {value}",
  get = ":7000 GET {key}",
}
