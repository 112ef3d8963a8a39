-- A benchmark: compare its CPU time with that for --param count=0.
scenario "a shell starts programs" {
  seeds = 1,
  run = function(c)
    local loop = ("i=0; while [ $i -lt %d ]; do /bin/true || exit; i=$((i + 1)); done"):format(param("count", 1000))
    expect(c:exec({ "sh", "-c", loop }, { on = c[1], within = 1*hour }).status == 0)
  end,
}
