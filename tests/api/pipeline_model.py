"""Generates aggregation pipelines whose result is determined, and compares results.

`bench/pipelines.sh --compare` runs them beside MongoDB. pipeline_cases.jsonl has answers that MongoDB has given.
"""

import json
from pathlib import Path

import document_model

CASES = Path(__file__).with_name("pipeline_cases.jsonl")
COLLECTIONS = "/api/v1/collections"
STRINGS = ["", "a", "B", "a,b", " ab ", "é,x", "003", "007"]
ANY_PATHS = ["a", "b", "a.a", "a.b", "b.a.b", "n", "m.x", "i", "f", "s", "l", "o.q", "none"]


class Generator(document_model.Generator):
    """The fields i, f, s, l and o hold integers, numbers, strings, arrays and arrays of objects, unless null."""

    def documents(self, count):
        def typed():
            fields = {"f": self.choice([0.1, 2.5, -1.25, 19.99, 3, 1e-3]), "i": self.randint(-2, 5),
                      "l": self.several(lambda: self.value(0)), "s": self.choice(STRINGS),
                      "o": self.several(lambda: {"k": self.choice("uvw"), "q": self.randrange(4)})}
            return {key: value if self.random() < 0.9 else None for key, value in fields.items() if self.random() < 0.9}

        # The ids sort like MongoDB's natural order.
        return [each | {"_id": each["_id"].zfill(3)} | typed() for each in super().documents(count)]

    def expression(self, kind=None, depth=2):
        if kind is None or self.random() < 0.01:
            kind = self.choice(["any", "any", "number", "string", "array", "boolean"])
        if depth == 0 or self.random() < 0.25:
            return self.choice({"number": ["$i", "$f", "$i", 2, 0.5], "string": ["$s", "$s", "a"],
                                "date": [{"$toDate": "$none"}] + [{"$toDate": self.randrange(-10 ** 11, 10 ** 12)}] * 5,
                                "array": ["$l", "$o.q", "$o.k", [1, "$i"]], "boolean": ["$a", "$i", True],
                                "any": ["$" + path for path in ANY_PATHS] + [None, "k"]}[kind])

        def of(*kinds):
            return [self.expression(each, depth - 1) for each in kinds]

        def present(kind, otherwise):
            return {"$ifNull": of(kind) + [otherwise]}

        def named(names, *values):
            return dict(zip(names.split(), values))

        small = self.randint(-2, 3)
        forms = {
            "number": {
                "$add $subtract $multiply": lambda: of("number", "number"),
                "$divide $mod": lambda: of("number") + [self.choice([2, -3, 0.7])],
                "$abs $ceil $floor $toInt $toDouble": lambda: of("number"),
                "$round $trunc": lambda: of("number") + [abs(small)],
                "$sum $avg": lambda: of(*self.choice([["array"], ["any", "number"]])),
                "$size": lambda: [present("array", [])], "$strLenCP $strLenBytes": lambda: [present("string", "")],
                "$dayOfYear $week $isoWeek $hour $toLong": lambda: of("date")},
            "date": {"$add $subtract": lambda: of("date") + [self.randrange(10 ** 11)]},
            "string": {
                "$concat": lambda: of("string", "string"), "$toLower $toUpper": lambda: of("string"),
                "$substrCP": lambda: of("string") + [abs(small), 2], "$type": lambda: ["$" + self.choice(ANY_PATHS)],
                "$trim $ltrim $rtrim": lambda: named("input", *of("string")),
                "$dateToString": lambda: named("date format timezone", *of("date"), "%Y-%m-%d %H:%M:%S.%L %u",
                                               self.choice(["UTC", "-03:30", "America/New_York"])),
                "$toString": lambda: self.choice(["$i", "$f", "$s"]),
                "$replaceAll": lambda: named("input find replacement", *of("string"), "a", "xx")},
            "array": {
                "$concatArrays $setUnion": lambda: of("array", "array"),
                "$slice": lambda: of("array") + [small] + self.choice([[], [2]]),
                "$split": lambda: of("string") + [","],
                "$map": lambda: named("input as in", *of("array"), "v", ["$$v", *of("any")]),
                "$filter": lambda: named("input cond", *of("array"), {"$gte": ["$$this", *of("any")]})},
            "boolean": {
                "$eq $ne $lt $lte $gt $gte": lambda: of(*self.choice([["any"] * 2, ["number"] * 2])),
                "$and $or": lambda: of("boolean", "any"), "$not $isArray $isNumber": lambda: of("any"),
                "$in": lambda: of("any") + [present("array", [])],
                "$regexMatch": lambda: named("input regex options", *of("string"), "^b|x$", "i")},
            "any": {
                "$cond": lambda: of("boolean", None, "any"), "$ifNull $min $max": lambda: of("any", None),
                "$switch": lambda: {"branches": [named("case then", *of("boolean", None))], "default": "$n"},
                "$arrayElemAt": lambda: of("array") + [small], "$first $last $min $max": lambda: of("array"),
                "$reduce": lambda: named("input initialValue in", *of("array", "any"), ["$$value", "$$this"])}}[kind]
        names = self.choice(list(forms))
        return {self.choice(names.split()): forms[names]()}

    def pipeline(self):
        """Returns stages, and whether they determine the order of the result."""
        return Pipeline(self).extend(self.randint(1, 5))


class Pipeline:
    """Tracks whether the order is determined, and which fields, if any, identify a document."""

    def __init__(self, generator, nested=False):
        self.random, self.nested = generator, nested
        self.stages, self.ordered, self.unique = [], True, ["_id"]

    def extend(self, count):
        for _ in range(count):
            makers = [self.match, self.project, self.add_fields, self.sort, self.unwind, self.group] * 2 + [self.count]
            makers += [self.slice] * 2 * self.ordered + [self.lookup, self.lookup, self.facet] * (not self.nested)
            self.stages += self.random.choice(makers)()
        return self.stages, self.ordered

    def inner(self):
        """Returns stages whose result can be compared as an array."""
        pipeline = Pipeline(self.random, nested=True)
        pipeline.ordered, pipeline.unique = self.ordered, self.unique
        stages, ordered = pipeline.extend(self.random.randrange(3))
        return stages + [{"$count": "total"}] * (not ordered)

    def match(self):
        computed = {"$expr": self.random.expression("boolean")}
        return [{"$match": self.random.choice([self.random.filter(1), self.random.filter(1), computed,
                                               {"$or": [computed, self.random.filter(0)]}])}]

    def project(self):
        paths = self.random.sample(["a.a", "a.b.a", "b", "m.x", "n", "i", "l", "o.q"], self.random.randint(1, 5))
        if self.random.random() < 0.3:
            return [{"$project": dict.fromkeys(paths, 0)}]
        computed = {self.random.choice(["r", "a.x"]): {"$ifNull": [self.random.expression(), "$none"]}}
        return [{"$project": dict.fromkeys(paths + (self.unique or []), 1) | computed}]

    def add_fields(self):
        field, kind = self.random.choice([("r", None), ("a.x", None), ("o.x", None), ("f", "number"), ("s", "string"),
                                          ("l", "array"), ("b", "any")])
        return [{"$addFields": {field: self.random.expression(kind)}}]

    def sort(self):
        keys = self.random.sample([self.random.choice(["a", "a.b", "l", "o.q"]), "n", "i", "s"], 2)
        self.ordered = self.unique is not None
        keys = keys[self.random.randrange(3 if self.unique else 2):] + (self.unique or [])
        return [{"$sort": {key: self.random.choice([1, -1]) for key in keys}}]

    def slice(self):
        return [self.random.choice([{"$skip": self.random.randrange(4)}, {"$limit": self.random.randint(1, 9)}])
                for _ in range(self.random.randint(1, 2))]

    def unwind(self):
        options = {"path": "$" + self.random.choice(["a", "a.b", "l", "o", "o"]),
                   "preserveNullAndEmptyArrays": self.random.random() < 0.4}
        if self.unique and self.random.random() < 0.6:
            options["includeArrayIndex"] = f"index{len(self.stages)}{int(self.nested)}"
            self.unique = self.unique + [options["includeArrayIndex"]]
        else:
            self.unique = None
        return [{"$unwind": options}]

    def group(self):
        expression = self.random.expression
        key, is_sortable = self.random.choice([(None, True), ("$i", True), ("$s", True), (expression(), False),
                                               ({"y": "$i", "x": "$n"}, True), ({"x": "$a.b"}, True)])
        fields = {"i": {"$sum": self.random.choice([1, "$i"])}, "n": {"$count": {}},
                  "f": {self.random.choice(["$sum", "$avg"]): self.random.choice(["$a", "$i"])},
                  "a": {self.random.choice(["$min", "$max"]): expression("any")}, "l": {"$addToSet": "$a"},
                  "r": {self.random.choice(["$sum", "$avg", "$stdDevPop", "$stdDevSamp"]): expression("number")}}
        if self.ordered:
            fields |= {"b": {self.random.choice(["$first", "$last"]): expression("any")}, "o": {"$push": "$o"}}
        fields = dict(self.random.sample(list(fields.items()), 3))
        self.ordered, self.unique = False, ["_id"] if is_sortable else None
        # The order of $addToSet is not specified.
        return [{"$group": {"_id": key} | fields}] + [{"$set": {"l": {"$setUnion": "$l"}}}] * ("l" in fields)

    def count(self):
        self.ordered, self.unique = True, None
        return [{"$count": "i"}]

    def lookup(self):
        local, foreign = self.random.choice([("s", "_id"), ("i", "i"), ("n", "n"), ("l", "a"), ("a", "l"),
                                             ("a.b", "m.x"), ("o.q", "o.q"), ("a.0", "a.b")])
        options = {"from": "others", "as": self.random.choice(["r", "r.x"])}
        form = self.random.randrange(5)
        if form < 3:
            options |= {"localField": local, "foreignField": foreign}
        if form >= 2:
            operator = self.random.choice(["$eq", "$eq", "$lt"])
            condition = [{"$match": {"$expr": {operator: ["$" + foreign, "$$outer"]}}}] * (form < 4)
            options |= {"let": {"outer": "$" + local}, "pipeline": condition + Pipeline(self.random).inner()}
        return [{"$lookup": options}]

    def facet(self):
        facets = {"r": self.inner(), "z": self.inner()}
        self.ordered, self.unique = True, None
        return [{"$facet": facets}]


def comparable(documents, ordered):
    """Returns texts that are equal if the documents are, whatever their members' order. Keeps 11 digits of a double."""
    def plain(value):
        if isinstance(value, dict):
            return {key: plain(member) for key, member in value.items()}
        if isinstance(value, list):
            return [plain(item) for item in value]
        if isinstance(value, float) or (isinstance(value, int) and abs(value) >= 2 ** 63):
            value = float(f"{round(value, 11):.11g}")
            return int(value) if value.is_integer() else value
        return value

    texts = [json.dumps(plain(document), sort_keys=True) for document in documents]
    return texts if ordered else sorted(texts)


def load(client, name, documents, indexes=()):
    client.post(COLLECTIONS, {"name": name, "indexes": list(indexes)}).expect(201)
    client.post(f"{COLLECTIONS}/{name}/import", body="\n".join(map(json.dumps, documents))).expect(200)


def aggregate(client, name, pipeline):
    """Returns the resulting documents, or None if the pipeline has an invalid operand or fails for a document."""
    response = client.post(f"{COLLECTIONS}/{name}/aggregate", {"pipeline": pipeline})
    if response.status == 400 and response.json["code"].startswith("22"):
        return None
    return [json.loads(line) for line in response.expect(200).body.splitlines()]


def read_cases():
    """Returns the recorded collections by name, and the cases."""
    lines = [json.loads(line) for line in CASES.read_text().splitlines()]
    return ({line["collection"]: line["documents"] for line in lines if "documents" in line},
            [line for line in lines if "documents" not in line])


def case_pipeline(case):
    """Returns the collection and the stages of a case."""
    if "expression" in case:
        return "paths", [{"$limit": 1}, {"$replaceWith": {"r": case["expression"]}}]
    return case["collection"], case["pipeline"]
