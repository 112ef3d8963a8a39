# SPDX-License-Identifier: Apache-2.0
"""Draws mutants of the code that gives verdicts. Each lacks one operand of a compound condition, in C or Lua."""
import hashlib
import re
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

# The areas take turns, so that a small one gets as many mutants as a large one.
AREAS = {
    "verdicts": ["sim/campaign/verdicts/conclusion.c", "sim/campaign/verdicts/demand.c",
                 "sim/campaign/verdicts/inputs.c", "sim/campaign/verdicts/verdict.c",
                 "sim/campaign/verdicts/reasons.c", "sim/campaign/verdicts/scenario_reasons.c",
                 "sim/campaign/statistics/expect.c", "sim/check/verdict.c", "sim/world/ending"],
    "checkers": ["sim/check/client", "sim/check/liveness", "sim/check/models", "sim/check/raft", "sim/check/service"],
    "faults": ["sim/world/disk", "sim/script/faults", "sim/world/faults", "sim/world/network"],
    "audit": ["sim/script/audit"],
    "locks": ["sim/script/lock_check/*.lua"],
    "templates": ["sim/servers/drivers/repl*.lua", "sim/servers/drivers/shapes.lua", "sim/servers/drivers/template*.lua"],
    "reports": ["reports", "sim/campaign/brief.c", "sim/campaign/print.c", "sim/campaign/short_layout.c"],
}

TEXT = r""""(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|"""
TOKENS = {
    ".c": re.compile(r"(?P<skip>/\*.*?\*/|^#(?:\\\n|[^\n])*)|" + TEXT + r"\w+|&&|\|\||->|[-+*/|&^<>=!]=|\S", re.S | re.M),
    ".lua": re.compile(r"(?P<skip>--[^\n]*)|" + TEXT + r"\w+|[<>=~]=|\.\.|\S"),
}
BOUNDS = {
    ".c": {";", ",", "?", ":", "=", "|=", "&=", "+=", "-=", "return", "&&", "||"},
    ".lua": {";", ",", "=", "return", "and", "or", "if", "elseif", "then", "else", "while", "do", "until", "end"},
}
JOINTS = {".c": ("&&", "||"), ".lua": ("and", "or")}
NESTING = {"(": 1, "[": 1, "{": 1, ")": -1, "]": -1, "}": -1}


@dataclass(frozen=True)
class Mutant:
    area: str
    file: str
    line: int
    start: int
    end: int
    removed: str
    repeat: int  # Counts the equal operands of the file, from 1.

    @property
    def name(self):
        """The name has no position, so that an edit elsewhere leaves it alone."""
        return f"{self.file} {self.removed} {self.repeat}"

    def __str__(self):
        return f"{self.area} {self.file}:{self.line} without `{self.removed}`"


def operand_edge(tokens, joint, step, language):
    """The slot of the operand's last token in that direction from its operator."""
    slot, depth = joint + step, 0
    while 0 <= slot < len(tokens):
        depth += step * NESTING.get(tokens[slot][0], 0)
        if depth < 0 or (depth == 0 and tokens[slot][0] in BOUNDS[language]):
            break
        if language == ".lua" and step > 0 and depth == 0 and slot + 1 < len(tokens):
            starts_statement = re.match(r"[\w)\]}\"']", tokens[slot][0]) and re.match(r"\w", tokens[slot + 1][0])
            if starts_statement and tokens[slot][0] != "not":
                return slot
        slot += step
    return slot - step


def is_guard(operand, following):
    """Without a guard against NULL or nil, a mutant merely crashes."""
    name = re.fullmatch(r"(?:!|not )?([\w.>-]+)(?: [!=]= NULL)?", operand)
    return name and re.search(rf"(?<![\w.>]){re.escape(name[1])}(?!\w)", following)


def removals(text, language):
    """Yields the range of each operand, with one of its operators."""
    tokens = [token for token in TOKENS[language].finditer(text) if not token["skip"]]
    conjunction, disjunction = JOINTS[language]
    for slot, token in enumerate(tokens):
        if token[0] not in JOINTS[language]:
            continue
        first, last = operand_edge(tokens, slot, -1, language), operand_edge(tokens, slot, 1, language)
        before, after = tokens[first - 1][0], tokens[min(last + 1, len(tokens) - 1)][0]
        line = text[text.rfind("\n", 0, tokens[first].start()) + 1:token.start()]
        chooses_value = language == ".lua" and not re.search(r"\b(if|elseif|while|until|return|(is|has|can|may)_\w+ =) ", line)
        if "assert(" in line or chooses_value:
            continue

        left, right = text[tokens[first].start():token.start()].strip(), text[token.end():tokens[last].end()].strip()
        rest = text[tokens[last].end():text.find("\n", tokens[last].end())]
        if before not in (conjunction, token[0]) and not is_guard(left, right + rest):
            yield tokens[first].start(), token.end()
        if (token[0], after) != (disjunction, conjunction) and not is_guard(right, rest):
            yield token.start(), tokens[last].end()


def mutants_of(root, area, patterns):
    matches = [path for pattern in patterns for path in root.glob(pattern)]
    for path in sorted({file for match in matches for file in [match, *match.rglob("*")]}):
        if path.suffix not in TOKENS:
            continue
        text, seen = path.read_text(), Counter()
        for start, end in removals(text, path.suffix):
            removed = " ".join(text[start:end].split())
            seen[removed] += 1
            yield Mutant(area, str(path.relative_to(root)), text.count("\n", 0, start) + 1, start, end, removed, seen[removed])


def all_mutants(root, areas=AREAS):
    return [mutant for area, patterns in areas.items() for mutant in mutants_of(Path(root), area, patterns)]


def within(mutants, places):
    """A place is a folder, a file or FILE:LINE. No place means all."""
    def is_named(mutant):
        return any(place in (mutant.file, f"{mutant.file}:{mutant.line}") or mutant.file.startswith(f"{place.rstrip('/')}/")
                   for place in places)

    return [mutant for mutant in mutants if not places or is_named(mutant)]


def draw(mutants, key, count):
    """A mutant's rank in its area depends only on its name and the key."""
    ranked = []
    for area in dict.fromkeys(mutant.area for mutant in mutants):
        own = [mutant for mutant in mutants if mutant.area == area]
        ranked += enumerate(sorted(own, key=lambda mutant: hashlib.sha256(f"{key} {mutant.name}".encode()).digest()))
    return [mutant for _, mutant in sorted(ranked, key=lambda pair: pair[0])[:count]]
