#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Prints a linearizable history of reads and writes of one key, in the format of Porcupine's key-value tests."""
import argparse
import random
from dataclasses import dataclass


@dataclass
class Operation:
    name: str
    value: str
    has_taken_effect: bool = False


def print_event(client: int, kind: str, operation: Operation) -> None:
    value = f'"{operation.value}"'
    if kind == "invoke" and operation.name == "get":
        value = "nil"
    print(f'{{:process {client}, :type :{kind}, :f :{operation.name}, :key "k", :value {value}}}')


def print_history(client_count: int, operation_count: int, value_count: int) -> None:
    """Each step advances the operation of a random client: it starts, takes effect, or returns."""
    dice = random.Random(1)
    running: dict[int, Operation] = {}
    stored, started_count = "", 0
    while running or started_count < operation_count:
        client = dice.randrange(client_count)
        operation = running.get(client)
        if operation and operation.has_taken_effect:
            print_event(client, "ok", running.pop(client))
        elif operation:
            if operation.name == "put":
                stored = operation.value
            operation.value, operation.has_taken_effect = stored, True
        elif started_count < operation_count:
            running[client] = Operation(dice.choice(["get", "put"]), str(started_count % value_count))
            print_event(client, "invoke", running[client])
            started_count += 1


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("clients", type=int)
    parser.add_argument("--operations", type=int, default=20000)
    parser.add_argument("--values", type=int, help="how many different values are written (default: all differ)")
    options = parser.parse_args()
    print_history(options.clients, options.operations, options.values or options.operations)
