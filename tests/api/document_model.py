"""Generates documents and queries, and evaluates them as MongoDB does, independently of the server.

`bench/api.sh --check-model` compares this model with a real MongoDB.
"""

import operator
import random
import re

MISSING = object()
SCALARS = [None, True, False, 0, 1, 1.0, 2, 3, -1, -1.5, -10, 0.5, 0.05, -0.25, 10, 12.5, "", "1", "a", "ab", "B", "é",
           "a\nb", 'a "b\\']
PATHS = ["a", "a", "b", "b", "a.a", "a.b", "a.b", "b.a", "a.b.a", "a.0", "b.1", "a.0.b", "a.b.0", "a.0.0", "n", "n",
         "m.x",
         "_id"]
RANGES = {"$lt": operator.lt, "$lte": operator.le, "$gt": operator.gt, "$gte": operator.ge}
TYPES = ["null", "number", "string", "object", "array", "bool"]


class Generator(random.Random):
    """Objects have their keys in jsonb's order. The paths n and m.x never lead into an array."""

    def several(self, make, minimum=0):
        return [make() for _ in range(self.randint(minimum, 3))]

    def value(self, depth):
        kind = self.randrange(3) if depth else 0
        return (self.choice(SCALARS) if kind == 0 else self.object(depth - 1) if kind == 1 else
                self.several(lambda: self.value(depth - 1)))

    def object(self, depth):
        return {key: self.value(depth) for key in "ab" if self.random() < 0.8}

    def documents(self, count):
        def flat():
            return {"m": {"x": self.value(0)}, "n": self.value(0) if self.random() < 0.9 else self.object(1)}

        return [{"_id": str(number)} | self.object(3) | (flat() if number % 9 else {}) for number in range(count)]

    def operand(self):
        return self.value(self.choice([0, 0, 0, 1]))

    def operators(self, depth):
        makers = dict.fromkeys(["$eq", "$ne", *RANGES], self.operand)
        makers |= dict.fromkeys(["$in", "$nin", "$all"], lambda: self.several(self.operand))
        makers |= {"$exists": lambda: self.random() < 0.5, "$type": lambda: self.choice(TYPES),
                   "$size": lambda: self.randrange(3), "$mod": lambda: [self.choice([2, -3]), self.randint(-1, 1)],
                   "$regex": lambda: self.choice(["^a", "(?i)b$", "a.b", "(?s)a.b", r"\bb", "(?m)^b", "a[^.]b"])}
        if depth:
            makers["$not"] = lambda: self.operators(depth - 1)
            makers["$elemMatch"] = lambda: self.choice([self.operators, self.filter])(depth - 1)
        names = [*makers, *["$elemMatch"] * 2 * depth]
        return {name: makers[name]() for name in self.sample(names, self.choice([1, 1, 2]))}

    def filter(self, depth=2):
        if depth and self.random() < 0.25:
            return {self.choice(["$and", "$or", "$or", "$nor"]): self.several(lambda: self.filter(depth - 1), 1)}
        return {path: self.operand() if self.random() < 0.3 else self.operators(depth)
                for path in self.sample(PATHS, self.choice([1, 1, 1, 2]))}

    def sort(self):
        paths = [self.choice(["a", "b", "a.b", "b.a.a"]), "n", "m.x"]
        return {path: self.choice([1, -1]) for path in self.sample(paths, self.randrange(3))}

    def projection(self):
        return dict.fromkeys(self.sample(["a.a", "a.b.a", "b", "m.x"], self.randrange(3)), self.randrange(2))


def order(value):
    """Returns a tuple that sorts like the value. Its first element is an index into TYPES."""
    if value is None or value is MISSING:
        return (0, 0)
    if isinstance(value, dict):
        return (3, [(order(member)[0], key, order(member)) for key, member in value.items()])
    if isinstance(value, list):
        return (4, [order(item) for item in value])
    return (5 if isinstance(value, bool) else 2 if isinstance(value, str) else 1, value)


def reach(value, path, expand):
    """Yields the values that a condition on `path` tests."""
    if not path:
        yield value
        yield from value if expand and isinstance(value, list) else ()
    elif not isinstance(value, list):
        yield from reach(value.get(path[0], MISSING) if isinstance(value, dict) else MISSING, path[1:], expand)
    else:
        for index, item in enumerate(value):
            if isinstance(item, dict):
                yield from reach(item, path, expand)
            if str(index) == path[0] and (len(path) == 1 or isinstance(item, (dict, list))):
                yield from reach(item, path[1:], expand and len(path) > 1)


def is_operators(value):
    return isinstance(value, dict) and any(key[0] == "$" and key not in ("$and", "$or", "$nor") for key in value)


def element_matches(item, condition):
    if is_operators(condition):
        return satisfies(lambda expand: [item], condition)
    item = {str(index): inner for index, inner in enumerate(item)} if isinstance(item, list) else item
    return isinstance(item, dict) and matches(item, condition)


def value_satisfies(value, name, operand):
    kind = None if value is MISSING else TYPES[order(value)[0]]
    match name:
        case "$eq": return order(value) == order(operand)
        case "$in": return order(value) in map(order, operand)
        case "$type": return kind == operand
        case "$size": return kind == "array" and len(value) == operand
        case "$mod": return kind == "number" and int(value) - int(int(value) / operand[0]) * operand[0] == operand[1]
        case "$regex": return kind == "string" and re.search(operand, value)
        case "$elemMatch": return kind == "array" and any(element_matches(item, operand) for item in value)
    return order(value)[0] == order(operand)[0] and RANGES[name](order(value), order(operand))


def satisfies(values, operators):
    def holds(name, operand):
        match name:
            case "$ne": return not holds("$eq", operand)
            case "$nin": return not holds("$in", operand)
            case "$not": return not satisfies(values, operand)
            case "$all": return operand and all(holds("$eq", item) for item in operand)
            case "$exists": return operand == any(value is not MISSING for value in values(False))
        return any(value_satisfies(value, name, operand) for value in values(name not in ("$size", "$elemMatch")))

    return all(holds(*item) for item in operators.items())


def matches(document, conditions):
    def holds(key, condition):
        if key[0] == "$":
            results = [matches(document, part) for part in condition]
            return {"$and": all(results), "$or": any(results), "$nor": not any(results)}[key]
        return satisfies(lambda expand: reach(document, key.split("."), expand),
                         condition if is_operators(condition) else {"$eq": condition})

    return all(holds(*item) for item in conditions.items())


def sort_keys(value, path):
    items = value if isinstance(value, list) else [value]
    if not path:
        return [order(item) for item in items] or [(-1,)]
    return [key for item in items or [None]
            for key in sort_keys(item.get(path[0]) if isinstance(item, dict) else None, path[1:])]


def total_order(sort):
    """Adds the field that breaks ties."""
    return sort | {"_id": [1, *sort.values()][-1]}


def project(value, paths, include):
    def keeps(inner):
        return not include or isinstance(inner, (dict, list))

    if isinstance(value, list):
        return [project(item, paths, include) for item in value if keeps(item)]
    if not isinstance(value, dict):
        return value
    result = {}
    for key, member in value.items():
        rests = [path[1:] for path in paths if path[0] == key]
        if any(rests):
            result |= {key: project(member, rests, include)} if keeps(member) else {}
        elif bool(rests) == include or key == "_id":
            result[key] = member
    return result


def find(documents, conditions, sort, projection):
    found = [document for document in documents if matches(document, conditions)]
    for path, direction in reversed(total_order(sort).items()):
        found.sort(key=lambda document: (min if direction > 0 else max)(sort_keys(document, path.split("."))),
                   reverse=direction < 0)
    return project(found, [path.split(".") for path in projection], any(projection.values()))
