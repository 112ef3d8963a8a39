# SPDX-License-Identifier: Apache-2.0
"""One rule for each sentence of a diagnosis: what the recorded events must show if it is true."""
import re

from recording import NEVER, TICK

RULES = []
CLIENTS = {"client cli": "c2", "client other": "c3"}
FIELDS = {"M": r"(m\d|client \w+)", "T": r"(\d+\.\d{3})s", "N": r"(\d+)", "LEASE": r"([0-9a-f]{12,16})",
          "SPAN": r"([\d.]+ m?s)", "CALL": r'((?:put|get|delete|txn|grant|watch) .*?)', "KEY": r'("[^"]*")'}
DOWN = ("crash", "power off", "stopped", "exit")


def rule(sentence):
    pattern = re.compile(re.sub(r"<(\w+)>", lambda found: FIELDS[found[1]], sentence))
    return lambda check: RULES.append((pattern, check))


def read_field(text):
    if text is None:
        return None
    if re.fullmatch(r"\d+\.\d{3}", text):
        return float(text)
    if re.fullmatch(r"[\d.]+ m?s", text):
        return float(text.split()[0]) / (1000 if text.endswith("ms") else 1)
    return int(text) if re.fullmatch(r"\d{1,6}", text) else CLIENTS.get(text, text)


def refute(run, link):
    """Returns None if the events bear the link out."""
    sentence = re.sub(r"^(meanwhile,|before that,|although) ", "", link)
    for pattern, check in RULES:
        if found := pattern.fullmatch(sentence):
            try:
                return None if check(run, *map(read_field, found.groups())) else "false"
            except IndexError:
                return "no such line or event"
    return "no rule knows this sentence"


def within(time):
    """Moments that a printed time may stand for. Events of one instant may come before or after the observation."""
    return time - 1e-9, time + TICK / 2, time + TICK - 1e-9


def about(span, expected):
    return abs(span - expected) <= 0.06 * expected + TICK


def endpoint(run, client):
    name = next(name for name, number in CLIENTS.items() if number == client).split()[1]
    return "m" + re.search(rf"local {name} = .*?c\[(\d)\]", "\n".join(run.script))[1]


def has_written(run, text, line):
    return any(call.sent >= run.line_time(line) and call.reply.startswith("← ok") for call in run.calls(text)) and \
        re.search(r":(put|lock)\(", run.script[line])


# --- requests ---

@rule(r"(?:the )?<CALL>(?: of line <N>| at <T>)? got no (reply|event) from <M> in <SPAN>")
def _(run, text, line, time, what, member, span):
    if what == "event":
        return member == endpoint(run, "c2") and about(span, 2)
    return any("timeout" in call.reply and about(span, call.returned - call.sent) and endpoint(run, call.client) == member and
               (not line or call.sent >= run.line_time(line)) and (not time or abs(call.sent - time) < TICK)
               for call in run.calls(text))


@rule(r"(?:the )?<CALL>(?: of line <N>| at <T>)? (?:was never sent|has not been sent): <M> ha[ds] no connection to <M>")
def _(run, text, _line, _time, client, member):
    return endpoint(run, client) == member and \
        (text.startswith("watch") or any(call.client == client and not call.reply.startswith("← ok") for call in run.calls(text)))


@rule(r'(?:the )?<CALL>(?: of line <N>| at <T>)? failed(?: on <M>)? with "(.*)"')
def _(run, text, _line, _time, member, status):
    return any(status in call.reply and member in (None, endpoint(run, call.client)) for call in run.calls(text))


@rule(r"(?:the )?<CALL>(?: of line <N>| at <T>)? took <SPAN>")
def _(run, text, _line, _time, span):
    return any(about(span, call.returned - call.sent) for call in run.calls(text))


@rule(r"(?:the )?<CALL>(?: of line <N>| at <T>)? has had no reply from <M> since (?:<T>|then)")
def _(run, text, _line, _time, member, _since):
    return any(call.returned == NEVER and endpoint(run, call.client) == member for call in run.calls(text))


@rule(r"<CALL> succeeded through <M>")
def _(run, text, member):
    return any(call.returned == run.end and "← ok" in call.reply and endpoint(run, call.client) == member for call in run.calls(text))


@rule(r"<M> sent <CALL> at line <N>, with an unknown outcome")
def _(run, client, text, line):
    return any(call.client == client and call.sent >= run.line_time(line) and "← ok" not in call.reply for call in run.calls(text))


@rule(r"the reply came at <T>, but the timeout of <M> is <SPAN>")
def _(run, time, client, span):
    has_timed_out = any(event.time < time for event in run.find(client, ("return",), "timeout"))
    is_unseen = not run.find(None, ("receive stream",))  # On etcd, a reply's arrival is no event.
    return span == 2 and has_timed_out and (is_unseen or run.happens(client, ("receive stream",), "", time))


@rule(r"<M> was backing off: it had last tried to connect at <T>, to <M>")
def _(run, client, time, member):
    is_unreachable = not run.is_up(member, time + TICK) or run.is_cut(client, member, time + TICK)
    is_unseen = not run.find(None, ("send stream",), "Hello")  # On etcd, a connection is no event.
    return endpoint(run, client) == member and \
        (is_unreachable or is_unseen or run.happens(client, ("send stream",), f"Hello to {member}", time))


# --- faults ---

@rule(r"<M> (crashed|lost power|was stopped) at line <N>(?:, and restarted at <T>)?")
def _(run, member, verb, line, until):
    call = {"crashed": "crash", "lost power": "power_off", "was stopped": "stop"}[verb]
    restarts = [event.time for event in run.find(member, ("restart",)) if event.time >= run.line_time(line)]
    is_over = until is not None and abs(restarts[0] - until) < TICK
    return f"c[{member[1]}]:{call}()" in run.script[line] and (is_over or (until is None and not restarts))


@rule(r"<M> was paused at line <N>(?:, until <T>)?")
def _(run, member, line, until):
    is_right_end = run.happens(member, ("resume",), "", until) if until else run.is_paused(member, run.end)
    return f"c[{member[1]}]:pause()" in run.script[line] and is_right_end


def has_cut(run, a, peers, line, until):
    last = until - TICK if until else run.end
    return any(run.is_cut(a, peer, run.line_time(line)) and run.is_cut(a, peer, last) for peer in peers) and \
        (not until or run.happens("world", ("heal",), a, until))


@rule(r"<M> was cut off at line <N>(?:, until <T>)?")
def _(run, machine, line, until):
    name = "cli" if machine == "c2" else f"c[{machine[1]}]"
    return f"c:isolate({name})" in run.script[line] and has_cut(run, machine, run.members, line, until)


@rule(r"((?:m\d(?:, | and )?)+) (?:is|are) split from (.*?), since line <N>(?:, until <T>)?")
def _(run, one, other, line, until):
    sides = [re.findall(r"m\d", side) for side in (one, other)]
    return "c:partition" in run.script[line] and \
        all(run.is_cut(a, b, run.line_time(line)) for a in sides[0] for b in sides[1]) and \
        any(has_cut(run, a, sides[1], line, until) for a in sides[0])


@rule(r"<M> (?:is cut from|cannot reach) <M>, since line <N>(?:, until <T>)?")
def _(run, a, b, line, until):
    return all(f"c[{member[1]}]" in run.script[line] for member in (a, b)) and has_cut(run, a, [b], line, until)


@rule(r"the disk of <M> was stalled at line <N>(?:, until <T>)?")
def _(run, member, line, until):
    return f"c[{member[1]}]:disk" in run.script[line] and (until or run.end) <= run.line_time(line) + 6 + TICK


@rule(r"<M> (?:has been waiting for its disk since <T>|waited for its disk from <T> to <T>)")
def _(run, member, since, start, end):
    start, end = since or start, end or run.end
    stalls = [run.line_time(number) for number, line in enumerate(run.script) if f"c[{member[1]}]:disk" in line]
    is_silent = not any(start + (end - start) / 10 + TICK < event.time < end for event in run.find(member, ("send",)))
    return is_silent and any(stall - 0.1 <= start < stall + 6 for stall in stalls)


@rule(r"an operation on the disk of <M> (?:has been pending since <T>|took from <T> to <T>)")
def _(run, member, since, start, end):
    stalls = [run.line_time(number) for number, line in enumerate(run.script) if f"c[{member[1]}]:disk" in line]
    return any(stall - 0.1 <= (since or start) < stall + 6 for stall in stalls) and \
        (since or run.happens(member, ("disk done",), "", end))


@rule(r"<M> was started at line <N>")
def _(run, member, line):
    return f"c[{member[1]}]:restart" in run.script[line]


@rule(r"<M> was told to stop at line <N>, and (?:is still shutting down|was shutting down until <T>)")
def _(run, member, line, until):
    is_right_end = run.happens(member, DOWN, "", until) if until else run.is_up(member, run.end)
    return f"c[{member[1]}]:stop()" in run.script[line] and is_right_end


@rule(r"<M> accept(?:s|ed) no client: it ha[sd] not yet announced itself to the cluster since its start")
def _(run, member):
    """The generated scripts begin with a healthy cluster, so only a restart can leave a member unannounced."""
    def was_late(start):
        welcomes = [event.time for event in run.find(None, ("receive stream",), f"connected to {member}$") if event.time > start.time]
        return not welcomes or min(welcomes) > start.time + 0.1

    return any(map(was_late, run.find(member, ("restart",))))


# --- leaders and quorums ---

def knows_no_leader(run, member, time):
    return not re.search("^leads|led by", run.role(member, time))


@rule(r"<M> (?:knows no leader|knew no leader from <T> to <T>)")
def _(run, member, start, end):
    if start is None:
        return run.is_up(member, run.end) and knows_no_leader(run, member, run.end)
    moments = [start + TICK, *(event.time for event in run.find(member, ("role",)) if start + TICK < event.time < end)]
    return all(knows_no_leader(run, member, time) for time in moments if time < end) and \
        run.happens(member, ("role", "start", "restart"), "", start)


@rule(r"<M> (?:follows <M>|followed <M> until <T>)")
def _(run, member, leader, former, until):
    if leader:
        return f"led by {leader}" in run.role(member, run.end)
    return f"led by {former}" in run.role(member, until - 1e-9) and f"led by {former}" not in run.role(member, until + TICK)


@rule(r"<M> (has|had) led term <N> since <T>(?:, and <N> of <N> voters (?:is|are) available to it)?")
def _(run, member, tense, term, since, count, total):
    return run.happens(member, ("role",), f"^leads term {term}$", since) and \
        (tense == "had" or run.role(member, run.end) == f"leads term {term}") and \
        (count is None or is_count_right(run, member, count, total, run.end))


@rule(r"<M> still (?:acts|acted at <T>) as the leader of term <N>(?:, although <M> (?:leads|led) term <N>)?")
def _(run, member, time, term, other, other_term):
    return any(run.role(member, moment) == f"leads term {term}" and
               (other is None or run.role(other, moment) == f"leads term {other_term}")
               for moment in (within(time) if time else [run.end]))


@rule(r"<M> became the leader(?: of term <N>)? at <T>(?:, and a new leader restarts every TTL.*)?")
def _(run, member, term, time):
    return run.happens(member, ("role",), f"^leads term {term or ''}", time)


@rule(r"<M> had lost the leadership of term <N>")
def _(run, member, term):
    later = [event for event in run.find(None, ("role",), "^leads term") if int(event.text.split()[-1]) > term]
    return run.find(member, ("role",), f"^leads term {term}$") and later


@rule(r"<M> handed the leadership of term <N> to <M> at <T>")
def _(run, member, term, other, time):
    return run.happens(member, ("send",), f"MsgTimeoutNow to {other}, term {term}", time) and \
        any(event.time > time for event in run.find(other, ("role",), "^leads"))


@rule(r"<M> began an election for term <N> at <T>")
def _(run, member, term, time):
    return run.happens(member, ("role",), f"^candidate in term {term}$", time)


@rule(r"no member (has|had) won an election since <M> stopped leading at <T>, with an election timeout of 1 s")
def _(run, tense, member, time):
    is_unled = tense == "had" or not any(event.time > time for event in run.find(None, ("role",), "^leads"))
    return is_unled and run.role(member, time - 1e-9).startswith("leads") and not run.role(member, time + TICK).startswith("leads")


def is_count_right(run, member, count, total, time):
    stall_count = sum(":disk" in line for line in run.script)
    return total == len(run.members) and run.available(member, time) - stall_count <= count <= run.available(member, time)


def is_short(count, total, needed):
    return count < needed == total // 2 + 1


@rule(r"<M> (?:has no quorum|had no quorum at <T>): <N> of <N> voters \w+ available to it, and <N> are needed")
def _(run, member, time, count, total, needed):
    moments = within(time) if time else [run.end]
    return is_short(count, total, needed) and any(is_count_right(run, member, count, total, moment) for moment in moments)


@rule(r"no quorum, so [a-z ]+?(?: at <T>)?: <N> of <N> voters \w+ (?:up|available to <M>, no more to any other), and <N> are needed")
def _(run, time, count, total, member, needed):
    def is_right(moment):
        if member is None:
            return total == len(run.members) and count == sum(run.is_up(peer, moment) for peer in run.members)
        has_stall = any(":disk" in line for line in run.script)
        working = [peer for peer in run.members if run.is_up(peer, moment) and not run.is_paused(peer, moment)]
        return is_count_right(run, member, count, total, moment) and \
            (has_stall or all(run.available(peer, moment) <= count for peer in working))

    return is_short(count, total, needed) and any(map(is_right, within(time) if time else [run.end]))


# --- keys ---

def last_read(run):
    return run.find(None, ("return",))[-1]


@rule(r"<M> found no key <KEY>")
def _(run, member, _key):
    return "not found" in last_read(run).text and endpoint(run, last_read(run).machine) == member


@rule(r"<M> answered (with the value of|without) the <CALL> of line <N>")
def _(run, member, how, text, line):
    has_value = re.search(r'= ("\w+")', text)[1] in last_read(run).text
    return endpoint(run, last_read(run).machine) == member and has_value == (how != "without") and \
        (has_written(run, text, line) or (has_value and any(call.sent >= run.line_time(line) for call in run.calls(text))))


@rule(r"<M> had not applied the <CALL> of line <N>")
def _(run, member, text, line):
    revision = int(re.search(r"revision (\d+)", list(run.calls(text))[-1].reply)[1])
    applied = [int(event.text.split()[-1]) for event in run.find(member, ("apply",), r"revision \d+$")]
    return member == endpoint(run, "c2") and has_written(run, text, line) and max(applied, default=0) < revision


@rule(r"the <CALL> of line <N> was acknowledged, but <M> had not delivered its event")
def _(run, text, line, member):
    return member == endpoint(run, "c2") and has_written(run, text, line) and about(run.end - list(run.calls(text))[-1].returned, 2)


@rule(r"the read was serializable, so it did not wait for <M> to apply that write")
def _(run, member):
    return "serializable" in run.script[-2] and endpoint(run, "c2") == member


@rule(r"the watch does not set require_leader, so it stays on a member without a leader")
def _(run):
    return knows_no_leader(run, endpoint(run, "c2"), run.end) and not any("require_leader" in line for line in run.script)


@rule(r"<KEY> was attached to lease <LEASE> at line <N>")
def _(run, key, lease, line):
    return has_written(run, f'put {key} = "leased" lease {lease}', line)


# --- leases and locks ---

@rule(r"lease <LEASE> expired on <M> at <T>")
def _(run, lease, member, time):
    return any(run.happens(member, {event.kind}, lease, time) for event in run.find(member, {e.kind for e in run.events}, "expired|revoke"))


@rule(r"<M> gave up lease <LEASE> at <T>")
def _(run, client, lease, time):
    return run.happens(client, ("lease given up",), lease, time)


@rule(r"(?:the lease|lease <LEASE>) was granted for <SPAN> at <T> \(line <N>\), and no renewal was acknowledged")
def _(run, _lease, span, time, line):
    return run.happens("c2", ("return",), "ok, lease", time) and f"{span:.0f}*s" in run.script[line]


@rule(r"(?:the lease|lease <LEASE>) was last renewed at <T> through <M>, for <SPAN>")
def _(run, _lease, time, member, span):
    renewals = run.find(None, ("lease renewed",))  # etcd does not show them.
    is_recent = not renewals or any(0 <= time + TICK - event.time < 1 for event in renewals)
    return endpoint(run, "c2") == member and span == 4 and is_recent


@rule(r"the renewal(?: of lease <LEASE>)? at <T> (?:got no reply from <M> in <SPAN>|has had no reply from <M> since then|"
      r'failed on <M> with ".*"|(?:was never sent|has not been sent): client cli ha[ds] no connection to <M>)')
def _(run, _lease, time, member, _span, *others):
    return (member or next(filter(None, others))) == endpoint(run, "c2") and time < run.end


@rule(r"that was an automatic renewal by <M>")
def _(run, client):
    return client == "c2" and any(re.search(r"auto\(true\)|cli:lock", line) for line in run.script)


@rule(r"<M> sent no renewal from then until <T>")
def _(run, client, time):
    return client == "c2" and not any(time - 1 < event.time < time for event in run.find(None, ("lease renewed",)))


def asking_time(run):
    return run.line_time(next(number for number, text in enumerate(run.script) if "other:lock" in text))


@rule(r"<M> (?:got the lock <KEY> at <T>|did not get the lock <KEY> in <SPAN>)")
def _(run, client, _name, time, _other, span):
    if time:
        return client == "c3" and run.happens(client, ("return",), "← ok", time) and \
            not any(event.time > time + TICK and "job" in event.text for event in run.find(client, ("invoke",)))
    ends = [run.end, *(event.time for event in run.find(client, ("return",)))]
    return client == "c3" and any(about(span, end - asking_time(run)) for end in ends)


@rule(r"<M> has waited for the lock <KEY> since <T>")
def _(run, client, _name, time):
    return client == "c3" and abs(asking_time(run) - time) < TICK and not run.find(None, ("note",), "locked")


def has_lost_lock(run, client, time, line, until):
    ends = run.find(None, {event.kind for event in run.events}, "expired|revoke")
    return client == "c2" and "cli:lock" in run.script[line] and abs(run.line_time(line + 1) - time) < TICK and \
        any(time < event.time <= until for event in ends)


@rule(r"<M> lost the lock <KEY>, which it had got at <T> \(line <N>\)")
def _(run, client, _name, time, line):
    return has_lost_lock(run, client, time, line, run.end)


@rule(r"<M> had lost the lock <KEY> by the time of that write, after it got it at <T> \(line <N>\)")
def _(run, client, _name, time, line):
    return has_lost_lock(run, client, time, line, list(run.calls('put "k" = "late"'))[-1].returned)


@rule(r"<M> had (?:held it since|got it at) <T> \(line <N>\)(?:, and had not released it)?")
def _(run, client, time, line):
    return client == "c2" and "cli:lock" in run.script[line] and abs(run.line_time(line + 1) - time) < TICK
