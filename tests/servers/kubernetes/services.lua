-- SPDX-License-Identifier: Apache-2.0
-- Services, NetworkPolicies and the kubelet's files, as the pods of services.yaml see them.
local DOMAIN = ".default.svc.cluster.local"

---@param name string
---@param run fun(sh: fun(pod: string, script: string): string, replace: fun(pod: string), pods: table)
local function case(name, run)
  scenario(name) { seeds = 1, limit = 1*hour, run = function(c)
    local pods, project = c:compose()
    local function replace(pod)
      pods[pod]:delete()
      project.await_recovery(now())
    end
    run(function(pod, script)
      return (c:exec({ "sh", "-c", "exec 2>&1; " .. script }, { on = pods[pod] }).stdout:gsub("\n$", ""))
    end, replace, pods)
  end }
end

---Commands that print the names of the pods that answer.
local function ask(host) return ("timeout 2 wget -qO- http://%s/name"):format(host) end
local function ask_often(host) return ("echo $(for i in $(seq 12); do %s; done | sort -u)"):format(ask(host)) end

case("a Service maps its port to a ready pod, and refuses without one", function(sh)
  expect(sh("user-0", ask_often "front-end") == "web-0 web-1")
  expect(sh("web-0", ask_often "10.96.7.7") == "web-0 web-1", "a pod may reach itself")
  expect(sh("user-0", ask_often "sticky:8080"):match "^web%-%d$")
  expect(not sh("user-0", ask "front-end:8080"):find "web")
  sh("web-0", "rm /tmp/ready")
  sleep(3*s)
  expect(sh("user-0", ask_often "front-end") == "web-1")
  sh("web-1", "rm /tmp/ready")
  sleep(3*s)
  expect(sh("user-0", ask "front-end"):find "refused")
  sh("web-0", "touch /tmp/ready")
  sh("web-1", "touch /tmp/ready")
end)

case("a terminating pod takes connections while it serves, and no other is ready", function(sh, _, pods)
  pods["web-0"]:delete()
  sleep(2*s)
  expect(sh("user-0", ask_often "front-end") == "web-1")
  sh("web-1", "rm /tmp/ready")
  sleep(3*s)
  expect(sh("user-0", ask_often "front-end") == "web-0")
  sh("web-0", "rm /tmp/ready")
  sleep(3*s)
  expect(sh("user-0", ask "front-end"):find "refused")
  sh("web-1", "touch /tmp/ready")
end)

case("the name server answers as CoreDNS does", function(sh)
  expect(sh("user-0", ask "alias"):match "^web", "an ExternalName resolves")
  expect(sh("user-0", "nslookup -type=srv _http._tcp.front-end" .. DOMAIN):find(" 80 front-end" .. DOMAIN, 1, true))
  local all = sh("user-0", "nslookup -type=srv pods" .. DOMAIN)
  expect(all:find "8080 web%-0" and all:find "9090 web%-1")
  local names = sh("user-0", "nslookup " .. sh("web-0", "hostname -i"))
  expect(names:find "web%-0%.pods" and names:find "%.front%-end%.")
end)

case("a container has the variables of Services", function(sh)
  expect(sh("user-0", "echo $FRONT_END_PORT $FRONT_END_SERVICE_PORT_ADMIN $PODS_PORT") == "tcp://10.96.7.7:80 90")
  expect(sh("web-0", "echo $FRONT_END_PORT $KUBERNETES_SERVICE_PORT") == "443", "enableServiceLinks")
end)

case("policies filter by peer and port, also behind a Service", function(sh)
  expect(sh("web-0", ask "web-1.pods:9090") == "web-1")
  expect(not sh("user-0", ask "web-1.pods:9090"):match "^web")
  expect(not sh("user-0", ask "front-end:90"):match "^web")
  expect(sh("user-1", ask(sh("web-0", "hostname -i") .. ":8080")) == "web-0")
  expect(not sh("user-1", ask(sh("web-1", "hostname -i") .. ":8080")):match "^web", "egress")
  expect(not sh("user-1", ask "web-0.pods:8080"):match "^web", "egress to the name server")
end)

case("any user can use the kubelet's files", function(sh)
  expect(sh("user-0", "cd /var/run/secrets/kubernetes.io/serviceaccount; echo * $(cat namespace)") ==
    "ca.crt namespace token default")
  expect(sh("user-0", "echo bye >/dev/termination-log") == "")
end)

case("a second mount is read-only", function(sh)
  expect(sh("user-0", "echo text >/data/file; cat /view/file") == "text")
  expect(sh("user-0", "touch /view/new"):find "Read%-only" and sh("user-0", "rm -f /view/file"):find "Read%-only")
end)

case("fsGroup applies again to a new pod", function(sh, replace)
  sh("user-0", "mkdir -m 700 /data/own; chgrp 1000 /data/own")
  replace "user-0"
  expect(sh("user-0", "stat -c %a:%g /data/own") == "2770:2000")
end)
