# SPDX-License-Identifier: Apache-2.0
"""Draws mechanical mutants of the sample servers in tests/flaws, with the operators of core_sites.py.

The servers test for their planted flaws and their options with calls such as has("figure8"). The draw runs them
with all of these off, so it treats each call as false, and leaves out the code that this makes dead or irrelevant.
That analysis follows operators and branches, but not variables or calls. Each server therefore lists the functions
to leave out, and the few mutants that remain in dead code are harmless."""
import dataclasses
import hashlib
import itertools
from collections.abc import Iterator
from pathlib import Path

from core_copy import HERE
from core_sites import WEAKER, Site, Source

SWITCHES = ("has", "has_flaw")
Span = tuple[int, int]  # The first and the last token.


@dataclasses.dataclass(frozen=True)
class Server:
    arguments: str
    functions_left_out: str


SERVERS = {
    "raft": Server("snapshot=50", "main has option fail_check ask_prevotes on_prevote on_prevoted honours_lease has_lease "
                   "maybe_step_down is_waiting_for_all save_counter log_overwrite maybe_scramble is_too_large"),
    "leases": Server("", "main has_flaw renews_locally leases_lead"),
    "membership": Server("", "main has_flaw read_ids store_renew_locally"),
}


def closing(source: Source, opening: int) -> int:
    return int(source.reach(opening, 1, set())) + 1


def widen(source: Source, span: Span, value: bool) -> tuple[Span, bool]:
    """Returns the largest expression whose value follows from that of this one, and its value."""
    first, last = span
    before, after = source.words[first - 1], source.words[last + 1]
    if before == "!":
        return widen(source, (first - 1, last), not value)

    is_group = before == "(" and after == ")" and not source.words[first - 2].isidentifier()
    if is_group:
        return widen(source, (first - 1, last + 1), value)

    is_conjunct = "&&" in (before, after)
    if is_conjunct and not value:
        ends = WEAKER - {"&&"}
    elif not is_conjunct and "||" in (before, after) and value:
        ends = WEAKER - {"&&", "||"}
    else:
        return span, value
    return widen(source, (source.reach(first, -1, ends), source.reach(last, 1, ends)), value)


def switched_off(source: Source, call: int) -> Iterator[Span]:
    """Yields the expression that a switch decides, and the branch that then never runs."""
    (first, last), value = widen(source, (call, closing(source, call + 1)), False)
    yield first, last
    if value:
        return

    is_whole_condition = source.words[first - 2] in ("if", "while") and source.words[last + 1:last + 3] == [")", "{"]
    is_loop_condition = source.words[first - 1] == source.words[last + 1] == ";"
    if is_whole_condition:
        yield last + 2, closing(source, last + 2)
    elif is_loop_condition:
        yield last + 1, closing(source, closing(source, last) + 1)
    elif source.words[last + 1] == "?":
        yield last + 1, source.reach(last + 1, 1, {":"})


def spans_left_out(source: Source, functions: list[str]) -> Iterator[Span]:
    for at, word in enumerate(source.words[:-2]):
        if source.words[at + 1] != "(":
            continue
        if word in SWITCHES and source.words[at + 2].startswith('"'):
            yield from switched_off(source, at)
        elif word in functions:
            body = closing(source, at + 1) + 1
            if source.words[body] == "{":
                yield body, closing(source, body)


def live_sites(text: str, server: str, file: str) -> Iterator[Site]:
    source = Source(text)
    spans = spans_left_out(source, SERVERS[server].functions_left_out.split())
    left_out = [(source.tokens[first].start(), source.tokens[last].end()) for first, last in spans]
    for site in source.sites(server, file):
        if not any(start <= site.start and site.end <= end for start, end in left_out):
            yield site


def draw(samples: Path, key: str) -> list[Site]:
    """Returns all mutants of the servers in this folder, in the key's order. The servers take turns."""
    queues = []
    for server in SERVERS:
        pool = {site for path in (samples / server).glob("*.c") for site in live_sites(path.read_text(), server, path.name)}
        queues.append(sorted(pool, key=lambda site: hashlib.sha256(f"{key} {site}".encode()).digest()))
    return [site for turn in itertools.zip_longest(*queues) for site in turn if site]


def mutate(text: str, site: Site) -> str:
    assert text[site.start:site.end] == site.old
    edited = text[:site.start] + site.new.replace("@", "1", 1) + text[site.end:]
    return f'#include "{HERE / "sample_switch.h"}"\n#line 1\n{edited}'
