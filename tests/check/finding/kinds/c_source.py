# SPDX-License-Identifier: Apache-2.0
"""Finds functions, calls and the possible texts of an expression in C that is laid out as clang-format leaves it."""
import itertools
import re
from dataclasses import dataclass
from functools import cached_property

STRING = r'"(?:\\.|[^"\\\n])*"'
TOKEN = re.compile(STRING + r"|'(?:\\.|[^'\\])'|/\*.*?\*/|\w+|\S", re.S)
DEFINITION = re.compile(r"^(?=\w)([^;{}#/]*?)(\w+)\(([^;{}]*)\)\n\{\n(.*?)^\}", re.S | re.M)
CONVERSION = re.compile(r"(%[-0-9.*]*[hlz]*[a-zA-Z])")
NESTING = {"(": 1, "[": 1, "{": 1, ")": -1, "]": -1, "}": -1}
FORMATTERS = ("check_text", "check_finding_text")
ANY = "…"  # Stands for a part of a text that only a run knows.


def split(text, start=0, separators=","):
    """The expressions from `start` to the end of the enclosing bracket or statement."""
    parts, depth = [], 0
    for token in TOKEN.finditer(text + ";", start):
        depth += NESTING.get(token[0], 0)
        is_end = depth < 0 or token[0] == ";"
        if is_end or (depth == 0 and token[0] in separators):
            parts.append(text[start:token.start()].strip())
            start = token.end()
        if is_end:
            break
    return parts


@dataclass
class Function:
    file: "File"
    name: str
    parameters: list[str]
    body: str
    is_static: bool

    def calls(self, name):
        return [Call(self, split(self.body, found.end()), self.body[found.end():])
                for found in re.finditer(rf"(?<![\w.>]){name}\(", self.body)]


@dataclass
class Call:
    caller: Function
    arguments: list[str]
    rest: str  # The caller's text from the arguments on.


@dataclass
class File:
    path: str
    text: str

    @cached_property
    def functions(self):
        code = re.sub(rf"({STRING}|'\\?\"')|/\*.*?\*/|__attribute__\(\(format.*?\)\)\) ?", r"\1", self.text, flags=re.S)
        return [Function(self, name, [re.sub(r".*\W(?=\w)", "", part, flags=re.S) for part in split(parameters)], body, "static" in lead)
                for lead, name, parameters, body in DEFINITION.findall(code)]


class Source:
    def __init__(self, texts):
        """`texts` maps paths to contents."""
        self.files = [File(path, text) for path, text in texts.items() if path.endswith((".c", ".h"))]

    def calls(self, name, files=None):
        return [call for file in files or self.files if f"{name}(" in file.text
                for function in file.functions for call in function.calls(name)]

    def callers(self, function):
        is_private = function.is_static and function.file.path.endswith(".c")
        return self.calls(function.name, [function.file] if is_private else None)

    def texts(self, expression, function):
        """Every text that the expression can have in that function."""
        branches = split(expression, separators="?:")
        if len(branches) > 1:
            return [text for branch in [*branches[1::2], branches[-1]] for text in self.texts(branch, function)]
        if expression.startswith('"'):
            return [literal(expression)]
        if expression.partition("(")[0] in FORMATTERS:
            return self.formatted(split(expression, expression.index("(") + 1)[1:], function)

        variable = re.fullmatch(r"(\w+)(\[\w+\])?", expression)
        return (variable and self.texts_of_variable(variable[1], function)) or [ANY]

    def texts_of_variable(self, name, function):
        if name in function.parameters:
            slot = function.parameters.index(name)
            return [text for call in self.callers(function) for text in self.texts(call.arguments[slot], call.caller)]
        if name.isupper():
            return [literal(text) for file in self.files if name in file.text for text in re.findall(rf"#define {name} ({STRING})", file.text)]

        texts = [text for call in function.calls("snprintf") if call.arguments[0] == name for text in self.formatted(call.arguments[2:], function)]
        scope = function.body + "".join(re.findall(r"^static const char [^(;]*=.*?;$", function.file.text, re.S | re.M))
        for assignment in re.finditer(rf"(?<![\w.>]){name}(\[\w*\])? =\s", scope):
            value = split(scope, assignment.end())[0]
            if value.startswith("{"):
                texts += map(literal, re.findall(STRING, value))
            elif value == '""':  # A buffer, which any function may fill.
                texts.append(ANY)
            else:
                texts += self.texts(value, function)
        return texts

    def formatted(self, arguments, function):
        """The texts of a format and its values. Only a value before the first colon or bracket is a part of a name."""
        if not arguments[0].startswith('"'):
            return [ANY]

        values, choices, is_name = iter(arguments[1:]), [], True
        for slot, part in enumerate(CONVERSION.split(literal(arguments[0]))):
            if slot % 2 == 0:
                choices.append([part])
                is_name = is_name and not re.search("[:(]", part)
                continue
            value = [next(values) for _ in range(1 + part.count("*"))][-1]
            texts = self.texts(value, function) if is_name and part == "%s" else [ANY]
            choices.append([ANY] if ANY in texts else texts)
        return ["".join(parts) for parts in itertools.product(*choices)]


def literal(expression):
    """Joins adjacent strings. The macros of inttypes.h complete a conversion."""
    parts = [token[1:-1] if token[0] == '"' else "d" if token.startswith("PRI") else ANY for token in TOKEN.findall(expression)]
    return "".join(parts).replace('\\"', '"')
