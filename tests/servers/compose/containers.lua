-- SPDX-License-Identifier: Apache-2.0
-- What programs can rely on in a container. Each command would succeed under Docker.
local function sh(c, app, command, status)
  local result = c:exec({ "sh", "-ec", command }, { on = app })
  expect(result.status == (status or 0), command .. ": " .. result.stdout .. result.stderr)
  return result.stdout
end

local function case(name, seeds, run)
  scenario(name) { seeds = seeds, run = function(c)
    local services = c:compose "containers.yaml"
    run(c, services.one, services.two, services.three)
  end }
end

local function commands(name, list)
  case(name, 1, function(c, one) for _, command in ipairs(list) do sh(c, one, command) end end)
end

commands("users", {
  "test $(id -u) = 0", "test $(gosu app id -u) = 999; gosu app id -G | grep 50",
  "test $(setpriv --reuid=app --regid=app --clear-groups id -u) = 999",
  "test $(chroot --userspec=999:999 / id -g) = 999",
  "if gosu app gosu root true; then exit 1; fi", "if gosu app chown app /etc/passwd; then exit 1; fi",
  "if gosu app chmod 777 /etc; then exit 1; fi", "gosu app chmod 600 /etc/app/key",
  "test $(stat -c %u:%a /etc/app/key) = 999:600", "chown app /tmp; test $(stat -c %u:%a /tmp) = 999:1777",
  "chmod 750 /var/lib/app; test $(stat -c %u:%a /var/lib/app) = 999:750",
  "gosu app touch /tmp/own; test $(stat -c %u:%g /tmp/own) = 999:999",
  "chown -R app /usr/sbin; gosu app true",
})

commands("permissions are those of the host's kernel", {
  "cd /tmp; if test -e /permissions.all; then permissions all; else gosu app permissions own; fi >found",
  "diff /tmp/found /permissions.*",
})

case("permissions between users", 1, function(c, one)
  sh(c, one, "cd /tmp; touch root; install -m 640 -g extra root group; install -m 744 /bin/true run; mkdir -m 700 shut")
  sh(c, one, "cd /tmp; touch shut/file; gosu app cat group; chmod 0 root; cat root")
  for _, denied in ipairs { "app:app cat group", "app rm -f root", "app cat shut/file", "app ./run", "app touch group",
    "app rm -f /etc/passwd", "7 cat /etc/app/key" } do
    sh(c, one, "cd /tmp; gosu " .. denied .. " 2>&1 | grep -i 'permission denied\\|not permitted'")
  end
end)

case("the owners of new volumes and binds", 1, function(c, one)
  sh(c, one, "gosu app touch /var/lib/app/file /bound/own /bound/file /scratch/file /data/inner/folder/file")
  sh(c, one, "gosu 7 touch /bound/other; gosu 7 cat /etc/note; chown app /bound")
  for _, folder in ipairs { "/var/lib/app", "/srv/own", "/data", "/absent", "/bound" } do
    sh(c, one, "gosu 7 touch " .. folder .. "/new 2>&1 | grep 'Permission denied'")
  end
end)

commands("the embedded name server and the mount table", {
  "nslookup -type=a two 127.0.0.11; grep 127.0.0.11 /etc/resolv.conf",
  "df /srv/own | grep /srv/own; busybox df /shared | grep /shared; mountpoint /data",
  "grep '^tmpfs /scratch tmpfs rw' /proc/mounts; grep ' /etc/note ro ' /proc/self/mountinfo",
})

case("a command writes to the log of process 1", 1, function(c, one)
  spawn(sh, c, one, "sleep 1; echo fine >/proc/1/fd/1")
  one:await("^fine$", { within = 5 })
end)

case("ping reaches a container that is up and connected", 1, function(c, one, two)
  local function ping(status)
    for _, program in ipairs { "busybox ping", "gosu app ping" } do sh(c, one, program .. " -c1 -W1 two", status) end
  end
  ping(0)
  sh(c, one, "busybox ping -c1 127.0.0.1")
  c:cut(two, one)
  ping(1)
  c:heal()
  two:crash()
  sh(c, one, "! busybox ping -c1 -W1 two")
end)

commands("the image's files", {
  "echo more >>/etc/app/app.conf; test $(wc -l </etc/app/app.conf) = 2",
  "sed -i s/app/APP/ /etc/group; grep APP /etc/group",
  "mv /etc/app/key /etc/key; test ! -e /etc/app/key; test $(stat -c %u:%a /etc/key) = 999:600",
  "if rmdir /etc/app; then exit 1; fi", "rm -r /etc/app; mkdir /etc/app; test -z \"$(ls /etc/app)\"",
  "mv /usr/share /usr/moved; test ! -e /usr/share", "cp /bin/true /tmp/true; /tmp/true",
  "grep seed /data/seed", "grep hello /etc/note", "if echo >/etc/note; then exit 1; fi",
  "grep host /bound/file; echo changed >/bound/file; grep changed /bound/file",
})

commands("names and processes", {
  "test $(hostname) = host-one; grep host-one /etc/hostname; test $(hostname -i) = 172.20.0.5", "test $MODE = x",
  "for name in one first uno two; do nslookup -type=a $name; done", "test $(cat /proc/1/comm) = sleep",
  "echo 10.9.9.9 db >>/etc/hosts", "grep db /etc/hosts",
})

-- The steps of the entry scripts of the official PostgreSQL, Valkey, RabbitMQ and Consul images, in our own words.
commands("what entry scripts do", {
  "d=/var/run/db; mkdir -p $d; chown -R app $d; chmod 3775 $d; test $(stat -c %U:%a $d) = app:3775",
  "cd /data; find . ! -user app -exec chown app {} +; test -z \"$(find . ! -user app)\"",
  "cd /data; setpriv --reuid=app --regid=app --clear-groups -- sh -ec 'test -w .; umask 077; : >f'",
  "test $(stat -c %U:%a /data/f) = app:600",
  "setpriv --reuid=app --regid=app --init-groups --nnp --inh-caps=-all --bounding-set=-all id -G | grep 50",
  "gosu app bash -ec 'cat <(echo secret) | grep secret; cat <<<text; test $(hostname) = $(hostname -s)'",
  "install -d -o app -g app -m 1777 /srv/own/db; test $(stat -c %U:%a /srv/own/db) = app:1777",
  "printf '#!/usr/bin/dumb-init /bin/sh\\nexit 7\\n' >/tmp/entry; chmod +x /tmp/entry; /tmp/entry || test $? = 7",
  "ip -o -4 addr list eth0 | grep ' 172.20.0.5/'",
  "gosu app sh -c 'setsid sleep 60 >/dev/null 2>&1 & echo $! >/tmp/pid'; sleep 1; gosu app kill $(cat /tmp/pid)",
  "f=$(mktemp); echo made-up:x:4321:4321::/:/bin/sh >$f; chmod 644 $f; gosu 4321 env NSS_WRAPPER_PASSWD=$f " ..
    "NSS_WRAPPER_GROUP=/etc/group LD_PRELOAD=libnss_wrapper.so id -un | grep made-up",
})

case("a user, a folder and read-only mounts", 1, function(c, one, two)
  sh(c, two, "test $(id -u):$HOME:$PWD = 999:/var/lib/app:/www; touch /www/file; test -e /view/file")
  sh(c, two, "touch /view/other", 1)
  sh(c, two, "rm /view/file", 1)
  sh(c, two, "touch /etc/file", 1)
  sh(c, one, "httpd -p 80 -h /data >/dev/null 2>&1")
  sh(c, two, "wget -q -O - http://172.20.0.5/seed | grep seed")
end)

case("a restart keeps all but tmpfs", 1, function(c, one)
  sh(c, one, "touch /scratch/file /etc/file /srv/own/file")
  one:crash()
  one:restart()
  sh(c, one, "test ! -e /scratch/file; test -e /etc/file; test -e /srv/own/file; test $(cat /proc/1/comm) = sleep")
  one:crash()
  one:wipe()
  one:restart()
  sh(c, one, "test ! -e /srv/own/file; grep seed /data/seed")
end)

case("a new container keeps only named volumes and binds", 1, function(c, one)
  sh(c, one, "touch /etc/file /tmp/file /data/file /srv/own/file /shared/file; echo new | tee /bound/file /etc/state")
  sh(c, one, "rm /data/seed /etc/app/key /etc/resolv.conf; echo more >>/etc/app/app.conf; chmod 700 /etc /srv; sync")
  one:recreate()
  expect(not one.alive)
  one:restart()
  sh(c, one, "test ! -e /etc/file; test ! -e /tmp/file; test ! -e /data/file; grep seed /data/seed")
  sh(c, one, "test -e /etc/app/key; test $(wc -l </etc/app/app.conf) = 1; test $(stat -c %a /etc /srv | uniq) = 755")
  sh(c, one, "test -e /srv/own/file; test -e /shared/file; grep new /bound/file; grep new /etc/state")
  sh(c, one, "nslookup -type=a two; test -e /usr/lib/libvoidstar.so; ls / | grep proc; ls /srv | grep own")
end)

case("locks, sockets, mappings and events cross containers", 1, function(c, one, two)
  spawn(sh, c, one, "flock /shared/lock sleep 3")
  sleep(1)
  local began = now()
  sh(c, two, "flock -n /www/lock true", 1)
  sh(c, two, "flock /www/lock true")
  expect(now() - began > 1.5 and now() - began < 2.5)
  for _, kind in ipairs { "socket", "mapping", "event" } do
    local is_done = false
    spawn(function() is_done = sh(c, one, "umask 0; peer " .. kind .. " /shared first") end)
    sleep(1)
    sh(c, two, "peer " .. kind .. " /www second")
    eventually(function() return is_done end, { within = 2 })
  end
end)

case("a power loss tears the own files and every kind of volume, but spares what is synced", 6, function(c, one)
  local folders = { "/srv/own", "/data", "/bound", "/shared", "/etc/app" }
  sh(c, one, "for f in " .. table.concat(folders, " ") .. "; do echo text >$f/synced; sync $f/synced $f; done")
  sh(c, one, "for f in " .. table.concat(folders, " ") .. "; do echo text >$f/a; echo text >$f/b; done")
  one:power_off()
  one:restart()
  for _, folder in ipairs(folders) do
    local intact = sh(c, one, "cd " .. folder .. "; grep -q text synced; cat a b || true")
    sometimes("lost in " .. folder, intact ~= "text\ntext\n")
  end
end)

case("a power loss spares what another container wrote", 4, function(c, one, two)
  sh(c, two, "echo text >/www/theirs")
  sh(c, one, "echo text >/shared/own")
  one:power_off()
  sh(c, two, "grep text /www/theirs")
end)

case("disk faults reach every kind of volume", 1, function(c, one, two)
  for _, folder in ipairs { "/srv/own", "/data", "/bound", "/shared" } do
    sh(c, one, "cd " .. folder .. "; echo text >old; sync old .")
    one:disk { error = { read = 1 } }
    sh(c, one, "cat " .. folder .. "/old 2>&1 | grep 'Input/output error'")
    one:disk { error = { read = 0, write = 1 } }
    sh(c, one, "dd if=/dev/zero of=" .. folder .. "/new bs=4k count=4 2>&1 | grep 'Input/output error'")
    sh(c, two, "echo text >/www/theirs; grep text /www/theirs")
    one:disk { error = { write = 0 }, full = 1*MiB }
    sh(c, one, "cd " .. folder .. "; dd if=/dev/zero of=big bs=1M count=2 2>&1 | grep 'No space'; rm big")
    one:disk { full = 1024*MiB }
  end
end)

case("a disk lies about a shared volume", 4, function(c, one)
  one:disk { lie = true }
  sh(c, one, "cd /shared; echo text >a; echo text >b; sync a b .")
  one:power_off()
  one:restart()
  sometimes("a synced file is lost", sh(c, one, "cat /shared/a /shared/b || true") ~= "text\ntext\n")
end)

case("faults that spare a shared volume are reported", 1, function(c, one, two)
  spawn(function() c:exec({ "flock", "/www/lock", "sleep", "3" }, { on = two }) end)
  sleep(1)
  sh(c, one, "echo text >/shared/own")
  one:power_off()
  one:disk { rot = 1 }
  sh(c, two, "grep text /www/own")
end)

case("an entry script under dumb-init gets the stop signal", 1, function(c, _, two, three)
  sh(c, two, "test $(cat /www/entered) = 999")
  three:stop()
  eventually(function() return not three.alive end, { within = 2 })
  sh(c, two, "test -e /www/stopped")
end)
