-- Conditions for bugs in membership, and for panics.
local evidence = require "causes.evidence"

local last, started, logged = evidence.last, evidence.started, evidence.logged
local is_in_stack, subject = evidence.is_in_stack, evidence.subject

local causes = {}

function causes.updated_learner(run)
  local id = run.sentence:match "lists voter (%x+)"
  return id and run:select("log", "updated member.*" .. id, subject(run))[1]
end

function causes.promotion_without_token(run)
  local refusal = last(run:select("log", "promot.*auth: user name is empty"))
  return refusal and run.time - refusal.time < 10
end

-- The leader gave up waiting for an earlier attempt, which it had already proposed.
function causes.retried_promotion(run)
  local id = run.sentence:match "lists voter (%x+)"
  local attempt = id and last(run:select("log", "failed to promote a member.*" .. id .. ".*request cancelled"))
  return attempt and run.time - attempt.time < 10
end

function causes.rejected_update_replayed(run)
  local member, id = run.sentence:match "(m%d+) lists %a+ (%x+)"
  local rejection = member and run:select("log", "Validation on configuration change failed", member)[1]
  return rejection and rejection.time < started(run, member) and logged(run, member, "updated member.*" .. id)
end

function causes.status_of_removed_member(run) return is_in_stack(run, "maintenanceServer%)%.Status") end

function causes.failed_defragmentation(run)
  return logged(run, run.machine, "failed to defragment") and is_in_stack(run, "backend%.")
end

function causes.permission_check_during_snapshot(run)
  local closing = logged(run, run.machine, "closing old backend")
  return closing and run.time - closing.time < 1 and is_in_stack(run, "authStore%)")
end

function causes.compaction_before_start(run)
  return is_in_stack(run, "v3compactor") and not logged(run, run.machine, "published.* to cluster")
end

return causes
