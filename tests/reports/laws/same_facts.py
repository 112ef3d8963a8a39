# SPDX-License-Identifier: Apache-2.0
# test: PROGRAM
"""same_facts.py PROGRAM: the console, HTML, JSON and JUnit of a generated campaign print the same facts.

The facts are each scenario's label, each failure's sentence, timeline and diagnosis, and the claims that hold only in a
corrected form. The console is the reference, since other tests compare it with the truth."""
import html
import json
import random
import re
import xml.etree.ElementTree as xml

from harness import ROUNDS, SEED, faultline, has, junit, lacks, main, read, same, write

FILES = ("--json", "a.json", "--html", "a.html", "--junit", "a.xml")
# By label: the element in JUnit.
ELEMENTS = {"held": None, "undecided": None, "known": None, "violated": "failure", "does not apply": "skipped"}
FAULTS = ("c:isolate(m)", "m:crash()", "m:pause()", "m:power_off()", "m:stop()")
# Each makes two clients, `@1` and `@2`, in a way that gives them other names.
CLIENTS = (("local a, b = c:client(), c:client()", "a", "b"),
           ("local all = { c:client(), c:client() }", "all[1]", "all[2]"),
           ("local t = { x = c:client(), y = c:client() }", "t.x", "t.y"))


def squeezed(text):
    return " ".join(text.split())


def text_of(markup):
    return squeezed(html.unescape(re.sub(r"<[^>]*>", " ", markup)))


def failing_request(draw):
    return f"""c:await_healthy()
      local m = c:followers()[1]
      local cli = c:client {{ endpoints = m, timeout = 1*s }}
      expect(cli:put("<k&{draw.randrange(99)}>", "v"))
      {draw.choice(FAULTS)}
      sleep({draw.randrange(1, 4)}*s)
      expect(cli:get("k"))"""


def token_goes_back(draw):
    """A checker's finding, which names two clients."""
    creation, first, second = draw.choice(CLIENTS)
    return f"""c:await_healthy()
      local backup = c:backup(c[1])
      {creation}
      expect({first}:put("pad", "x"))
      expect({first}:lock("client 2", {{ ttl = 5*s }}))
      for _, m in ipairs(c:members()) do m:crash() end
      sleep(6*s)
      c:restore(backup)
      expect({second}:lock("client 2", {{ ttl = 5*s }}))"""


def labels_of(printed, names):
    """Compares the formats, and returns the console's label of each scenario."""
    labels = {name: re.search(rf"^  ([a-z ]+?) +{re.escape(name)}(  |$)", printed, re.M)[1] for name in names}
    page = read("a.html")
    same({one["name"]: one["label"] for one in json.loads(read("a.json"))["scenarios"]}, labels, "JSON")
    tags = re.findall(r'<summary><span class="tag (\w+)">([^<]*)</span><span class="name">([^<]*)', page)
    same({html.unescape(name): label for _, label, name in tags}, labels, "HTML")
    same({label for colour, label, _ in tags if colour == "good"} - {"held"}, set(), "green labels")
    same(junit("a.xml"), {name: ELEMENTS[label] for name, label in labels.items()}, "JUnit")

    headline = text_of(page[page.index("<h1>"):page.index('<p class="soft">')])
    has(headline, "All held", set(labels.values()) == {"held"})
    for label in set(labels.values()) & {"undecided", "known"}:
        has(headline, f"{list(labels.values()).count(label)} {label}")
        has(page, f'<button data-verdict="{label}"')
    has(page, f">{held_count(printed)} held · ")
    return labels


def held_count(printed):
    return re.search(r"^\d+ scenarios?: (\d+) held", printed, re.M)[1]


def check_failure(printed, slot, scenario):
    failure = scenario["failures"][0]
    console = printed[printed.index(f'scenario "{scenario["name"]}", seed'):]
    console = console[:re.search(r"^ *replay", console, re.M).start()]
    card = re.search(rf'id="f{slot}".*?scenario details', read("a.html"), re.S)[0]
    case = next(one for one in xml.parse("a.xml").iter("testcase") if one.get("name") == scenario["name"])
    formats = {"console": squeezed(console), "HTML": text_of(card), "JUnit": squeezed(" ".join(case.itertext()))}

    assert failure["why"], scenario["name"]
    for fact in [failure["sentence"], *(reason["text"] for reason in failure["why"])]:
        for name, text in formats.items():
            assert squeezed(fact) in text, f"{name} lacks {fact!r}:\n{text}"

    rows = re.findall(r'<li class="([^"]*)"><span class="when">.*?<span class="who">(.*?)</span><span>(.*?)</span>', card, re.S)
    console_rows = re.findall(r"^([> ]) +\d+\.\d+s ", console, re.M)
    same(["marked" in classes for classes, _, _ in rows], [mark == ">" for mark in console_rows], "marked rows")
    stored = {(event.get("name", event["member"]), squeezed(event["what"])) for event in failure["events"]}
    stored |= {(f"line {statement['line']}", squeezed(statement["text"])) for statement in failure["statements"]}
    for _, who, text in rows:
        who, text = html.unescape(who), text_of(text)
        assert (who or "world", text) in stored, f"JSON lacks {who} {text}"
        for name in ("console", "JUnit"):
            has(formats[name], squeezed(f"{who.removeprefix('line ').removeprefix('world')} {text}"))

    for name, text in formats.items():  # All clients of these scenarios have names, so no number may remain.
        same(re.findall(r"\b(?:client |c)\d\b", text.replace('"client 2', "")), [], f"numbers of clients in {name}")


def test_scenarios():
    for round_ in range(ROUNDS):
        draw = random.Random(f"{SEED} {round_}")
        bodies = [("", failing_request(draw)), ("", failing_request(draw)),
                  ("checks = { durability = false },", token_goes_back(draw)),
                  ("", "expect(c:client():put('k', 'v'))"), ("needs = { 'processes' },", "")]
        draw.shuffle(bodies)
        names = [f"case <{slot}>" for slot in range(len(bodies))]
        write("a.lua", "".join(f"scenario [[{name}]] {{ seeds = 1, {options} run = function(c)\n{body}\nend }}\n"
                               for name, (options, body) in zip(names, bodies)))
        printed = faultline(1, "run", "a.lua", "-v", "--jobs", 1, *FILES)
        same(sorted(labels_of(printed, names).values()), ["does not apply", "held", *["violated"] * 3])
        for slot, scenario in enumerate(json.loads(read("a.json"))["scenarios"], 1):
            if scenario["label"] == "violated":
                check_failure(printed, slot, scenario)


def test_points():
    for round_ in range(ROUNDS):
        draw = random.Random(f"{SEED} {round_}")
        kinds = ["held", "undecided", *draw.choices(["held", "undecided"], k=2)]
        draw.shuffle(kinds)
        spreads = ", ".join("0" if kind == "held" else "40" for kind in kinds)
        write("e.lua", f"""local spreads = {{ {spreads} }}
          experiment "e" {{ grid = {{ x = {{ 1, 2, 3, 4 }} }}, seeds = 8, cluster = {{ members = 1 }},
            expect = {{ {{ of = "y", stat = "mean", near = 100, within = 0.1, published = true }} }},
            run = function(c, p) record("y", 100 + spreads[p.x] * (c:seed() % 2 * 2 - 0.7)) end }}""")
        printed = faultline(0, "sweep", "e.lua", "--jobs", 1, *FILES)
        same(list(labels_of(printed, [f"e [x={x}]" for x in range(1, 5)]).values()), kinds)
        for value in re.findall(r"median of y: (.*)", printed):
            has(read("a.html"), f"<td>{value}")


def test_corrections():
    for round_ in range(2 * ROUNDS):
        draw = random.Random(f"{SEED} {round_}")
        holds = {"leader.queued": True, "bootstrap.all": round_ % 2 == 0, "leader.elected": draw.random() < 0.5}
        write("a.lua", "".join(f"scenario '{claim}' {{ seeds = 1, claims = {{ '{claim}' }}, run = function(c) "
                               f"expect(c:client():put('k', 'v') and {str(is_held).lower()}) end }}\n" for claim, is_held in holds.items()))
        printed = squeezed(faultline(int(not all(holds.values())), "run", "a.lua", "--claims", "--brief", "--jobs", 1, *FILES))
        corrections = {one["claim"]: one["correction"] for one in json.loads(read("a.json"))["claims"] if "correction" in one}
        same(set(corrections), {claim for claim in ("leader.queued", "bootstrap.all") if holds[claim]})

        page = text_of(read("a.html").split("<body>")[1].split("</header>")[0])
        lacks(page, "All held")
        for text in (printed, page):
            has(text, f"{len(corrections)} claim{' holds' if len(corrections) == 1 else 's hold'} only in a corrected form")
            for correction in corrections.values():
                has(text, correction["truth"])


main(globals())
