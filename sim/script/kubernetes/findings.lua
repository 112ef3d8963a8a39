-- SPDX-License-Identifier: Apache-2.0
-- The three findings about a manifest, and the lines that explain them:
--
-- 1. A pod does not become ready, at the first start or after the last fault.
-- 2. A probe has killed a member that lacked only a quorum.
-- 3. A rollout or an eviction has taken the quorum from a cluster that had no other fault.
--
-- The last two are kept until recovery is checked, so that a scenario can measure their effect. A cause never decides a
-- verdict, and needs evidence from the run. sim/server/members/causes.c adds those that concern data and membership.
local native, controller = ...
local ipairs, now, format = ipairs, now, string.format

local findings = {
  FIELDS = { startup = "startupProbe", readiness = "readinessProbe", liveness = "livenessProbe",
             post_start = "postStart", pre_stop = "preStop" },
  file = "", ---@type string The first file's name.
}
local FIELDS = findings.FIELDS

local kills = {} ---@type {pod: faultline.pod, name: string, time: number}[]
local lost_quorum ---@type {pod: faultline.pod, kind: string, time: number, serving: integer, members: integer}?

---@param object table with a place
---@param field? string
---@param text string
---@return string
local function at_line(object, field, text, ...)
  local line = field and object.lines and object.lines[field] or object.line
  return format("%s:%d: " .. text, (object.file or findings.file):match "[^/]*$", line, ...)
end

---@param probe table
---@return string?
local function target_field(probe) return ({ http = "path", tcp = "port", exec = "command" })[probe.kind] end

---@type fun(pod: faultline.pod, action: table, name: string): string
function findings.missing_program(pod, action, name)
  return at_line(action, "command", "the program of %s is not in the container of %s", FIELDS[name],
    pod.set.settings.name)
end

-- --- pods that are not ready ---

---Each of these returns a cause, if the run has shown it.
---@type table<string, fun(pod: faultline.pod, since: number): string?>
local causes = {}

function causes.lost_volumes(pod)
  if not pod.has_lost_volumes then return nil end
  return at_line(pod.set.settings, "volumeClaimTemplates",
    "%s has lost its claims, and nothing adds it again; that needs an operator, or an entry script", pod.name)
end

function causes.init_container(pod)
  local slot = pod.exists and pod.started_at and native.view(pod.number).init_container or 0
  local container = pod.pod.init_containers[slot]
  if not container then return nil end
  return at_line(container, nil, "initContainers: %s of %s %s; correct its command, or what it waits for",
    container.container, pod.name, pod.app.alive and "does not end" or "keeps failing")
end

function causes.order(pod)
  local settings, successor = pod.set.settings, nil
  for _, other in ipairs(pod.set.ordinals) do
    if not other.exists and other.pod.ordinal > pod.pod.ordinal then successor = successor or other end
  end
  if not (successor and pod.exists) or (pod.is_member and native.view(pod.number).has_quorum) then return nil end
  if #pod.pod.init_containers > 0 and pod.is_pending and pod.probation then return nil end
  return at_line(settings, "podManagementPolicy",
    "podManagementPolicy is OrderedReady%s, so %s is not created until %s is ready, which it is not without its " ..
    "peers; set podManagementPolicy: Parallel", settings.lines.podManagementPolicy and "" or " by default",
    successor.name, pod.name)
end

function causes.unpublished(pod)
  local withheld = native.view(pod.number).withheld
  local has_leader = pod.is_member and pod.app.alive and offers("leader") and pod.app.leader
  if not pod.exists or has_leader then return nil end -- It has found its peers.
  for slot, service in ipairs(pod.pod.services) do
    if withheld >> slot - 1 & 1 == 1 and not service.publishes_unready then
      return at_line(service, "publishNotReadyAddresses",
        "the Service %s names only ready pods, so lookups of %s failed before it could become ready; set " ..
        "publishNotReadyAddresses: true", service.name, pod.name)
    end
  end
end

function causes.no_service(pod)
  for _, service in ipairs(pod.pod.services) do
    if service.is_governing then return nil end
  end
  if #pod.set.ordinals == 1 or not pod.is_member or native.life(pod.app).is_ready then return nil end
  return at_line(pod.set.settings, "serviceName", "serviceName names no Service that selects %s, so its peers " ..
    "cannot look it up; add a Service of that name with clusterIP: None, or correct its selector", pod.name)
end

function causes.post_start(pod)
  if not pod.hook_failures.post_start then return nil end
  return at_line(pod.hooks.post_start, nil, "postStart of %s ends with %s, which kills its container; let it succeed",
    pod.name, pod.hook_failures.post_start)
end

function causes.probe(pod, since)
  for _, name in ipairs { "startup", "liveness", "readiness" } do
    local probe, record = pod.probes[name], pod.records[name]
    local is_failing = record and record.outcome and (record.passed_at or -1) < since
    local is_alone = pod.is_member and not native.view(pod.number).has_quorum and pod.app.alive
    if is_failing and pod.is_member and (is_alone or record.lacked_quorum or causes.unpublished(pod)) then
      return nil -- It may be right to fail.
    elseif is_failing and (record.killed_at or -1) >= since and not pod.has_served then
      return at_line(probe, "failureThreshold", "%s kills %s before it serves, after %s; raise failureThreshold%s",
        FIELDS[name], pod.name, record.outcome, name == "liveness" and ", or add a startupProbe" or "")
    elseif is_failing and (pod.has_served or not pod.is_member) and not record.passed_at then
      return at_line(probe, target_field(probe), "%s of %s has never passed%s, and ends with %s; correct its %s%s",
        FIELDS[name], pod.name, pod.is_member and " although the server serves" or "", record.outcome,
        probe.kind == "http" and "path, port or scheme" or target_field(probe),
        probe.scheme == "HTTPS" and " (the kubelet has no client certificate)" or "")
    end
  end
end

function causes.pre_stop(pod)
  if not pod.hook_failures.pre_stop or pod.app.alive and not pod.probation then return nil end
  return at_line(pod.hooks.pre_stop, nil, "preStop of %s ended with %s, and its next container does not start; " ..
    "delete the hook, or let a start cope with one that was interrupted", pod.name, pod.hook_failures.pre_stop)
end

-- The first is the likely cause. A pod that is not ready for a reason of its own also holds up its successors.
local ORDER = {
  "lost_volumes", "post_start", "probe", "order", "unpublished", "init_container", "no_service", "pre_stop",
}

---@param late faultline.pod[] those that are not in their final state
---@param why string of the first
---@param since number
---@param is_bootstrap boolean
function findings.report_late(late, why, since, is_bootstrap)
  local texts, first = {}, late[1]
  for _, name in ipairs(ORDER) do
    local text
    for _, pod in ipairs(late) do text = text or causes[name](pod, since) end
    texts[#texts + 1] = text
  end
  local exit = first.last_exit
  native.report(first.number, is_bootstrap and "the bootstrap never ends" or "a pod does not recover",
    format("%s %s after %d s%s", first.name, why, (now() - since) // 1,
      exit and first.probation and format(" (%s)", exit) or ""), texts)
end

-- --- probes that kill ---

---@param pod faultline.pod
---@return boolean
function findings.lacks_only_quorum(pod)
  if not pod.is_member then return false end
  local view = native.view(pod.number)
  return not (view.has_quorum or view.is_impaired or view.is_leaving) and native.life(pod.app).has_server
end

---@param pod faultline.pod
---@param name string
function findings.see_kill(pod, name)
  if pod.records[name].lacked_quorum then kills[#kills + 1] = { pod = pod, name = name, time = now() } end
end

---A probe that no pod has ever passed fails for another reason.
---@param kill {pod: faultline.pod, name: string}
---@return boolean
local function can_pass(kill)
  for _, pod in ipairs(kill.pod.set.ordinals) do
    if pod.records[kill.name].passed_at then return true end
  end
  return false
end

---@param kill {pod: faultline.pod, name: string, time: number}
local function report_kill(kill)
  local probe = kill.pod.probes[kill.name]
  local cause = at_line(probe, target_field(probe), "%s fails without a quorum, which no restart brings back, and " ..
    "each kill adds back-off; probe only the member itself%s", FIELDS[kill.name],
    offers("revisions") and ", as /livez on the port of --listen-metrics-urls does" or ", as tcpSocket does")
  native.report(kill.pod.number, "a probe killed a member that lacked only a quorum",
    format("%s at %.1f s", kill.pod.name, kill.time), { cause }, kill.time)
end

-- --- planned operations ---

---@type fun(pod: faultline.pod, kind: string, serving: integer, members: integer)
function findings.see_lost_quorum(pod, kind, serving, members)
  lost_quorum = lost_quorum or { pod = pod, kind = kind, time = now(), serving = serving, members = members }
end

local function report_lost_quorum()
  local pod, members = lost_quorum.pod, lost_quorum.members
  local budget, probe, cause = pod.pod.budgets[1], pod.probes.readiness
  if lost_quorum.kind == "evict" and budget and budget.expected - budget.desired_healthy > (members - 1) // 2 then
    local field = budget.lines.minAvailable and "minAvailable" or "maxUnavailable"
    cause = at_line(budget, field, "%s lets %d of %d pods be evicted at once; set %s: %d", field,
      budget.expected - budget.desired_healthy, budget.expected, field,
      field == "minAvailable" and budget.expected - (members - 1) // 2 or (members - 1) // 2)
  elseif probe then
    cause = at_line(probe, target_field(probe), "readinessProbe passes before the member serves again, so the next " ..
      "pod is stopped too early; probe something that needs a quorum, or set minReadySeconds")
  else
    cause = at_line(pod, nil, "the container has no readinessProbe, so the next pod is stopped before the last one " ..
      "serves again; add one that needs a quorum")
  end
  native.report(pod.number, (lost_quorum.kind == "evict" and "an eviction" or "a rollout") .. " took the quorum",
    format("%d of %d members served at %.1f s, without any other fault", lost_quorum.serving, members,
      lost_quorum.time), { cause }, lost_quorum.time)
end

---Ends the run if it has shown one of the last two findings.
function findings.report_kept()
  for _, kill in ipairs(kills) do
    if can_pass(kill) then report_kill(kill) end
  end
  if lost_quorum then report_lost_quorum() end
end

---Returns why the pod is not in its final state, if it is not.
---@param pod faultline.pod
---@param since number Earlier probes do not count.
---@return string?
function findings.unrecovered(pod, since)
  local life, readiness, liveness = native.life(pod.app), pod.records.readiness, pod.records.liveness
  if life.expected == "any" or life.was_ended or pod.is_unscheduled then return nil end
  if not pod.exists then return "has not been created" end
  if pod.is_terminating then return "is still terminating" end
  if pod.probation and (not pod.app.alive or pod.is_stopping or life.uptime < pod.probation) then
    return "keeps restarting"
  end
  if not controller.is_healthy(pod) or not pod.app.alive or (readiness and (readiness.passed_at or -1) < since) then
    return "is not ready"
  end
  if pod.is_member and not life.is_ready then return "does not serve" end
  if liveness and liveness.outcome ~= "a missing program" and (liveness.failures > 0 or not liveness.passed_at) then
    return "does not pass its livenessProbe"
  end
end

return findings
