-- Arms a point at every system call. It never fires, but the stub then predicts nothing.
return function(machines) at("before:syscall", { member = machines, nth = 1 << 30 }, function() end) end
