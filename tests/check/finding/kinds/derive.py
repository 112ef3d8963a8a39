# SPDX-License-Identifier: Apache-2.0
"""Derives the kinds of findings from the source. A kind is a checker and a sentence with gaps.

The search starts at the three functions that make a finding. Where a rule is a parameter, it goes on to the callers.
A rule that it cannot read is an error, so a new way to make findings cannot go unnoticed.
"""
import itertools
import re
from dataclasses import dataclass, field

from c_source import ANY, CONVERSION, STRING, Source, literal, split

# These functions pass on the words of another finding, or a script's own error.
RELAYS = {"check_finding_copy", "check_finding_next_other", "report_prose", "finding_of_text", "decode_finding", "check_prose_finding"}

# The C code under each path takes its rules from other files. Each row has a pattern for their paths, and the places
# of a rule in them: the text before a list of expressions, and the slot of the rule in that list.
TABLES = {
    "sim/check/workloads/": (r"sim/check/models/anomalies\.def", {r"^X\(": 1}),
    "sim/check/raft/observed/shown/": (r"sim/check/raft/observed/shown/rules\.def", {r"^SAFETY\(": 1}),
    "sim/servers/drivers/": (r"sim/servers/drivers/.*\.lua", {r"(native\.violate|  report_flaw)\(": 0}),
    "sim/script/audit/": (r"sim/script/audit/.*\.lua", {r":fail\(": 1, r" fail\(": 0, r"\brule = ": 0}),
    "sim/script/kubernetes/": (r"sim/script/kubernetes/.*\.lua", {r"native\.report\(": 1}),
    "sim/script/lock_check/": (r"sim/script/lock_check/.*\.lua", {r"\b(report|require_health|new_finding)\(": 1, r"\b(partial_)?rule = ": 0}),
}


@dataclass(frozen=True)
class Kind:
    checker: str  # Empty if only a run knows it.
    rule: str  # Empty if the finding is only a sentence.
    sentence: str
    file: str = field(compare=False)

    def __str__(self):
        return ": ".join(filter(None, (self.checker, self.rule, self.sentence)))

    def matches(self, checker, rule, sentence):
        """`rule` is None if the finding is known only by its printed sentence."""
        if self.checker not in ("", checker):
            return False
        if rule is None:
            return fits(ANY.join(["", self.rule, self.sentence, ""]), sentence)
        return fits(self.rule, rule) and fits(ANY + self.sentence + ANY, sentence)


def fits(template, text):
    parts = template.split(ANY)
    return all(part in text for part in parts) and re.fullmatch(".*".join(map(re.escape, parts)), text)


def checker_of(call):
    names = [argument for argument in call.arguments[:3] if re.fullmatch(r"CHECK_[A-Z_]+", argument)]
    return names[0].removeprefix("CHECK_").lower().replace("_", "-") if names else ""


def first_format(code):
    found = re.search(rf"{STRING}(\s*({STRING}|PRI\w+))*", code)
    return CONVERSION.sub(ANY, literal(found[0])) if found else ""


def detail_of(call, parameters):
    """The format that tells this use of a rule from others: an argument, or the description that follows the call."""
    given = [argument for name, argument in zip(parameters, call.arguments) if name in ("format", "detail")]
    following = call.rest.partition("check_finding_describe(")[2]
    has_alternative = following.partition(");\n")[2].lstrip().startswith("} else")
    if not given and not has_alternative:
        given = split(following)[1:2]
    return first_format("".join(given))


def kinds_with_rule(source, call, parameters, slot, checker="", detail=""):
    """Yields each kind with the function that names it. Argument `slot` of the call is the rule."""
    function, rule = call.caller, call.arguments[slot]
    checker, detail = checker_of(call) or checker, detail_of(call, parameters) or detail

    if rule in function.parameters:
        for outer in source.callers(function):
            yield from kinds_with_rule(source, outer, function.parameters, function.parameters.index(rule), checker, detail)
    elif rule != "NULL":
        for text in source.texts(rule, function):
            yield Kind(checker, text, detail, function.file.path), function
    elif later := re.search(r"->rule =", call.rest):
        for text in source.texts(split(call.rest, later.end())[0], function):
            yield Kind(checker, text, "", function.file.path), function
    else:
        yield Kind(checker, "", first_format(call.rest.partition("->detail =")[2]), function.file.path), function


def kinds_in_c(source):
    for name, slot in ("check_found", 5), ("check_violate", 4):
        for call in source.calls(name):
            for text in source.formatted(call.arguments[slot:], call.caller):
                yield Kind(checker_of(call), "", text, call.caller.file.path), call.caller

    for call in source.calls("check_finding_new"):
        yield from kinds_with_rule(source, call, [], 3)


def lua_texts(expression):
    """The texts of a concatenation, each of whose parts may choose among strings."""
    parts = re.sub(rf"[=~]= {STRING}", "", expression).split(" .. ")
    choices = [[CONVERSION.sub(ANY, literal(text)) for text in re.findall(STRING, part)] or [ANY] for part in parts]
    return ["".join(texts) for texts in itertools.product(*choices)]


def rules_in(text, places):
    for lead, slot in places.items():
        for found in re.finditer(lead, text, re.M):
            statement = re.match(r"(.*(,|\.\.|\()\n)*.*", text[found.end():])[0]
            for expression in split(statement)[slot:slot + 1]:
                yield from (rule for rule in lua_texts(" ".join(expression.split())) if re.search(r"\w", rule))


def kinds_in_tables(texts, caller):
    return [Kind("", rule, "", path)
            for folder, (paths, places) in TABLES.items() if caller.startswith(folder)
            for path, text in texts.items() if re.fullmatch(paths, path)
            for rule in rules_in(text, places)]


def derive(texts):
    """Returns the kinds and a list of errors. `texts` maps the paths of the product to their contents."""
    kinds, errors = [], []
    for kind, function in kinds_in_c(Source(texts)):
        if re.search(r"\w", kind.rule or kind.sentence):
            kinds.append(kind)
        elif function.name not in RELAYS:
            listed = kinds_in_tables(texts, kind.file)
            kinds += listed
            if not listed:
                errors.append(f"{kind.file}: cannot read the rule of the finding in {function.name}; see RELAYS and TABLES in derive.py")
    return list(dict.fromkeys(kinds)), errors


def read_product(root):
    return {str(path.relative_to(root)): path.read_text()
            for folder in ("sim", "reports") for path in sorted((root / folder).rglob("*")) if path.suffix in (".c", ".h", ".def", ".lua")}
