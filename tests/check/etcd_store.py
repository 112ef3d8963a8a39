# SPDX-License-Identifier: Apache-2.0
"""A correct etcd in memory, which records its requests as etcd's robustness tests do."""
import copy
import random
from typing import Any

Json = dict[str, Any]


def put(key: str, value: str, lease: int = 0) -> Json:
    stored = {"Value": value, "Hash": 0} if len(value) < 20 else {"Value": "", "Hash": len(value)}
    return {"Type": "put-operation", "Put": {"Key": key, "Value": stored, "LeaseID": lease}}


def delete(key: str) -> Json:
    return {"Type": "delete-operation", "Delete": {"Key": key}}


def span(start: str, end: str = "", limit: int = 0, keys_only: bool = False) -> Json:
    return {"Start": start, "End": end, "Limit": limit, "KeysOnly": keys_only}


def get(options: Json) -> Json:
    return {"Type": "range-operation", "Range": options}


def condition(key: str, revision: int = 0, version: int = 0) -> Json:
    return {"Key": key, "ExpectedRevision": revision, "ExpectedVersion": version}


def txn(success: list[Json], conditions: list[Json] | None = None, failure: list[Json] | None = None) -> Json:
    return {"Type": "txn", "Txn": {"Conditions": conditions or [], "OperationsOnSuccess": success,
                                   "OperationsOnFailure": failure or []}}


def read(options: Json, revision: int = 0) -> Json:
    return {"Type": "range", "Range": {**options, "Revision": revision}}


def grant(lease: int) -> Json:
    return {"Type": "leaseGrant", "LeaseGrant": {"LeaseID": lease}}


def revoke(lease: int) -> Json:
    return {"Type": "leaseRevoke", "LeaseRevoke": {"LeaseID": lease}}


def look_up(keys: dict[str, Json], options: Json) -> Json:
    start, end = options["Start"], options["End"]
    found = [key for key in sorted(keys) if (start <= key and (end == "\0" or key < end) if end else key == start)]
    pairs: list[Json] = [{"Key": key, **{name: keys[key][name] for name in ("Value", "ModRevision", "Version")}}
                         for key in found]
    if options["KeysOnly"]:
        pairs = [{**pair, "Value": {}} for pair in pairs]
    return {"KVs": pairs[:options["Limit"] or None], "Count": len(found)}


class Store:
    def __init__(self) -> None:
        self.states: list[dict[str, Json]] = [{}, {}]  # By revision.
        self.leases: set[int] = set()
        self.history: list[Json] = []

    @property
    def revision(self) -> int:
        return len(self.states) - 1

    def commit(self, keys: dict[str, Json]) -> None:
        if keys != self.states[-1]:
            self.states.append(keys)

    def end_lease(self, lease: int) -> None:
        self.leases.remove(lease)
        self.commit({key: state for key, state in self.states[-1].items() if state["lease"] != lease})

    def holds(self, test: Json) -> bool:
        state = self.states[-1].get(test["Key"], {"ModRevision": 0, "Version": 0})
        if test["ExpectedVersion"]:
            return bool(state["Version"] == test["ExpectedVersion"])
        return bool(state["ModRevision"] == test["ExpectedRevision"])

    def transact(self, request: Json) -> Json:
        keys = dict(self.states[-1])
        has_failed = not all(map(self.holds, request["Conditions"]))
        results: list[Json] = []
        for operation in request["OperationsOnFailure" if has_failed else "OperationsOnSuccess"]:
            if "Put" in operation:
                key = operation["Put"]["Key"]
                keys[key] = {"Value": operation["Put"]["Value"], "ModRevision": self.revision + 1,
                             "Version": keys.get(key, {}).get("Version", 0) + 1, "lease": operation["Put"]["LeaseID"]}
                results.append({})
            elif "Delete" in operation:
                results.append({"Deleted": int(keys.pop(operation["Delete"]["Key"], None) is not None)})
            else:
                results.append(look_up(keys, operation["Range"]))
        self.commit(keys)
        return {"Txn": {"Failure": has_failed, "Results": results}}

    def apply(self, request: Json) -> Json:
        reply: Json = {}
        if "Txn" in request:
            reply = self.transact(request["Txn"])
        elif "Range" in request:
            reply = {"Range": look_up(self.states[request["Range"]["Revision"] or -1], request["Range"])}
        elif "LeaseGrant" in request:
            self.leases.add(request["LeaseGrant"]["LeaseID"])
        elif "LeaseRevoke" in request:
            self.end_lease(request["LeaseRevoke"]["LeaseID"])
        return {**reply, "Revision": self.revision, "ClientError": "", "Error": ""}

    def record(self, request: Json, reply: Json, slack: int = 0) -> None:
        now = 1000 + 10 * len(self.history)
        self.history.append(copy.deepcopy(
            {"ClientId": 1, "Input": request, "Call": now - slack, "Output": reply, "Return": now + 5 + slack}))


def random_request(rng: random.Random, store: Store) -> Json:
    def any_span() -> Json:
        return span(rng.choice("abc"), rng.choice(["", "d", "z", "\0"]), rng.choice([0, 0, 1, 2]), rng.random() < 0.3)

    def branch() -> list[Json]:
        return [rng.choice([put(key, rng.choice("123"), rng.choice([0, *sorted(store.leases)])), delete(key),
                            get(any_span())]) for key in rng.sample("abcd", rng.randint(0, 3))]

    def test(key: str) -> Json:
        actual = store.states[-1].get(key, {}).get("ModRevision", 0)
        return rng.choice([condition(key, actual), condition(key, actual), condition(key), condition(key, 0, 1),
                           condition(key, 0, 2), condition(key, rng.randint(1, store.revision))])

    lease = rng.randint(1, 3)
    return rng.choice([txn(branch()), txn(branch(), [test(key) for key in rng.sample("abcd", 2)], branch()),
                       txn(branch(), [test(rng.choice("abcd"))], branch()), read(any_span()),
                       read(any_span(), rng.randint(1, store.revision)),
                       revoke(lease) if lease in store.leases else grant(lease)])


def random_history(seed: int) -> list[Json]:
    """Requests overlap, time out with or without an effect, and leases expire."""
    rng = random.Random(seed)
    store = Store()
    timeouts = rng.choice([0, 0.1, 0.4])
    for _ in range(60):
        if store.leases and rng.random() < 0.05:
            store.end_lease(rng.choice(sorted(store.leases)))
        request = random_request(rng, store)
        is_lost = rng.random() < timeouts
        reply = {} if is_lost and rng.random() < 0.5 else store.apply(request)
        store.record(request, {"Error": "timeout"} if is_lost else reply, rng.choice([0, 0, 30]))
    return store.history
