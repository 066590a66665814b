"""Calls functions, operators, aggregates, casts and input routines with large arguments, runs large statements, and
checks that a cancel request ends each.

The calls come from the catalog, so a new function or type is covered at once. A call is judged by the CPU time that
the server uses after the request, which load on the machine does not increase.

AEROLITH_SEED repeats a run. AEROLITH_ROUNDS=n tries everything n times instead of a small sample, and AEROLITH_ONLY is a
regular expression that selects calls. AEROLITH_STOP_SECONDS changes the bound.
"""

import contextlib
import functools
import os
import random
import re
import select
import sys
import time
from pathlib import Path

import psycopg2

sys.path.insert(0, str(Path(__file__).parents[1] / "replication"))
from large_inputs import KNOWN, NUMBERS, OPTIONS, STATEMENTS, VALUES, Pattern, text_families
from servers import HANG_TIMEOUT, Node, equal, run_tests

SEED = int(os.environ.get("AEROLITH_SEED", random.randrange(1 << 30)))
ROUNDS = int(os.environ.get("AEROLITH_ROUNDS", 0))
ONLY = re.compile(os.environ.get("AEROLITH_ONLY", ""))
STOP_SECONDS = float(os.environ.get("AEROLITH_STOP_SECONDS", 5))
SIZES = [1 << 21, 1 << 17, 1 << 13, 1 << 10]  # A smaller size is tried if a limit rejects the larger one.
STRINGS = {"text", "character varying", "character", "citext", "bytea", "name", "cstring"}

# Each query returns a call, with %s for each argument, and the types of the arguments.
CALLS = """
    SELECT format(CASE WHEN aggkind <> 'n' THEN '%s(%s) WITHIN GROUP (ORDER BY %%s)'
                       WHEN prokind = 'w' THEN '%s(%s) OVER ()' ELSE '%s(%s)' END,
                  format('%s.%I', replace(pronamespace::regnamespace::text, 'pg_aerolith', 'aerolith'), proname),
                  array_to_string(array_fill('%s'::text, ARRAY[cardinality(types) - (aggkind IS NOT NULL AND aggkind <> 'n')::int]), ', ')),
           types, prokind <> 'f'
    FROM pg_proc p LEFT JOIN pg_aggregate ON aggfnoid = p.oid,
         LATERAL (SELECT array_agg(format_type(CASE WHEN provariadic <> 0 AND n = pronargs THEN provariadic ELSE type END, NULL) ORDER BY n)
                         || CASE WHEN aggkind = 'h' THEN '{"\\"any\\""}'::text[] END AS types
                  FROM unnest(proargtypes) WITH ORDINALITY a (type, n)) a
    WHERE pronargs > 0 AND has_function_privilege('caller', p.oid, 'EXECUTE')
          AND p.oid NOT IN (SELECT oprcode::oid FROM pg_operator)
    UNION SELECT CASE WHEN oprleft <> 0 THEN '%s ' ELSE '' END || replace(oprname, '%', '%%') || ' %s',
                 array_remove(ARRAY[format_type(nullif(oprleft, 0), NULL), format_type(oprright, NULL)], NULL), false
          FROM pg_operator
    UNION SELECT '%s::' || format_type(casttarget, -1), ARRAY[format_type(castsource, NULL)], false FROM pg_cast
    UNION SELECT call, ARRAY[type], false
          FROM pg_type, format_type(oid, -1) name,
               LATERAL (VALUES ('%s::' || name, 'text'), ('%s::text', name)) v (call, type)
          WHERE typtype IN ('b', 'r', 'm', 'd') AND (typcategory <> 'A' OR typelem IN (23, 25, 1700, 3802))
    ORDER BY 1, 2"""


def literal(text):
    return "'" + text.replace("'", "''") + "'"


class Caller:
    """Runs statements as an ordinary role, cancels the long ones, and records those that do not stop."""

    def __init__(self):
        self.node = Node("--memory-limit=2GB")
        # Only the built-in extensions: the files on the machine vary.
        for (name,) in self.node.sql("SET extension_control_path = '/nonexistent'", "SELECT name FROM pg_available_extensions"):
            self.node.sql(f'CREATE EXTENSION IF NOT EXISTS "{name}" CASCADE')
        self.node.sql("CREATE ROLE caller", "GRANT CREATE ON SCHEMA public TO caller",
                      "ALTER ROLE ALL SET log_min_error_statement = panic",
                      "CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level1', deterministic = false)",
                      "SET ROLE caller", "CREATE TABLE t (a int PRIMARY KEY, b int, c text, j jsonb)",
                      "INSERT INTO t SELECT i, i, i, '{}' FROM generate_series(1, 10) i")
        self.families = text_families(random.Random(SEED))
        self.faults, self.outcomes, self.tables = [], {}, 0
        self.connect()

    def connect(self):
        self.connection = psycopg2.connect(self.node.conninfo, async_=True)
        while self.connection.poll() != psycopg2.extensions.POLL_OK:
            time.sleep(0.001)
        self.run("login", "SET SESSION AUTHORIZATION caller; SET client_min_messages = error", 1)

    def cpu_seconds(self):
        return time.clock_gettime(~self.node.process.pid << 3 | 2)  # the clock of clock_getcpuclockid(3)

    def run(self, label, sql, cancel_after):
        """Returns the SQLSTATE, or None on success. Cancels the statement once it has used `cancel_after` CPU seconds."""
        cursor = self.connection.cursor()
        start, cancelled_at, deadline = self.cpu_seconds(), None, time.monotonic() + HANG_TIMEOUT
        try:
            cursor.execute(sql)
            while (state := self.connection.poll()) != psycopg2.extensions.POLL_OK:
                is_sending = state == psycopg2.extensions.POLL_WRITE
                if any(select.select([self.connection], [self.connection] * is_sending, [], 0.02)):
                    continue
                used = self.cpu_seconds() - start
                if cancelled_at is not None and used - cancelled_at > STOP_SECONDS or time.monotonic() > deadline:
                    return self.restart(f"does not stop: {label}")
                if used > cancel_after and not is_sending:
                    self.connection.cancel()  # Repeated, because a request is lost if it overtakes its statement.
                    cancelled_at = cancelled_at or used
        except psycopg2.Error as error:
            if self.connection.closed:
                return self.restart(f"ends the session: {label}: {str(error)[:200]}")
            return error.pgcode
        return None

    def restart(self, fault):
        print(fault, flush=True)
        self.faults.append(fault)
        self.node.kill()
        self.node.start()
        self.connect()
        return "fault"

    def attempt(self, label, sql, cancel_after=0.1):
        # The timeout ends the calls that wait without using the CPU.
        outcome = self.run(label, f"BEGIN; SET LOCAL statement_timeout = '{cancel_after * 10}s'; {sql}", cancel_after)
        while self.run(f"rollback of {label}", "ROLLBACK", STOP_SECONDS) == "57014":
            pass
        self.outcomes[outcome] = self.outcomes.get(outcome, 0) + 1
        return outcome

    @functools.cache
    def accepted(self, type_name, texts):
        """Returns the positions of those of `texts` that are valid values of the type."""
        with contextlib.suppress(psycopg2.Error):
            return [at for (at,) in self.node.sql(f"""
                SELECT n - 1 FROM unnest(ARRAY[{', '.join(map(literal, texts))}]) WITH ORDINALITY a (text, n)
                WHERE pg_input_is_valid(text, {literal(type_name)}) ORDER BY n""")]
        return []

    @functools.cache
    def stored(self, type_name, pattern, first_size):
        """Stores the largest valid value, so that a call spends no time on building it. Returns its table, or None."""
        for size in SIZES[first_size:]:
            self.tables += 1
            text = pattern.text(size)
            value = literal(text.replace("\\", "\\\\") if type_name == "bytea" else text)
            cast = {"bit": "varbit", "character": "bpchar", "cstring": "text"}.get(type_name, type_name)
            if not self.run(f"input of {type_name}: {size} bytes of {pattern}",
                            f"CREATE TABLE v{self.tables} AS SELECT {value}::{cast} AS v", 1):
                return f"v{self.tables}"
        return None

    def argument(self, type_name, family, chance):
        """Returns an expression, the table that it reads or None, and a description."""
        if type_name in STRINGS:
            choices = chance.choice([family, family, family, VALUES])
        else:
            # Only a long value of a type with a fixed size is not interesting.
            choices = [VALUES[at] for at in self.accepted(type_name, tuple(p.text(60) for p in VALUES))
                       if type_name in self.long_types]
        if choices and chance.random() < 0.85:
            pattern, size = chance.choice(choices), chance.choice([0, 0, 0, 1, 2])
            if table := self.stored(type_name, pattern, size):
                return "v" + "::cstring" * (type_name == "cstring"), table, f"{type_name} {SIZES[size]} of {pattern}"
        short = tuple(NUMBERS + OPTIONS + [p.text(1) for p in VALUES])
        accepted = [short[at] for at in self.accepted(type_name, short)]
        accepted = OPTIONS if type_name in STRINGS else accepted[:len(NUMBERS)]
        value = f"{literal(chance.choice(accepted)) if accepted else 'NULL'}::{type_name}"
        return value, None, value

    def call(self, call, types, is_aggregate, chance):
        family = chance.choice(self.families)
        element = chance.choice(["integer", "text", "numeric", "jsonb"])
        collation = chance.choice(["", "", ' COLLATE "und-x-icu"', " COLLATE loose"])
        arguments, tables, labels = [], ["generate_series(1, 200)" if is_aggregate else "(SELECT) nothing"], []
        for at, type_name in enumerate(types):
            if type_name.strip('"').startswith("any"):
                type_name = ("nummultirange" if "multirange" in type_name else "numrange" if "range" in type_name else
                             element + "[]" * bool(re.search("(?<!non)array", type_name)))
            expression, table, label = self.argument(type_name, family, chance)
            if table:
                tables.append(f"{table} a{at}")
                expression = f"a{at}.{expression}"
            arguments.append(f"({expression}{collation * (type_name in ('text', 'text[]'))})")
            labels.append(label)
        self.attempt(f"{call}{collation} with {'; '.join(labels)}",
                     f"SELECT count(r) FROM (SELECT {call % tuple(arguments)} AS r FROM {', '.join(tables)} OFFSET 0) s")

    def finish(self, is_random=True):
        """Checks that there was no fault, and that the statements were valid often enough to show one."""
        outcomes, faults, self.outcomes, self.faults = self.outcomes, self.faults, {}, []
        print("outcomes:", outcomes)
        assert not faults, f"{len(faults)} faults with AEROLITH_SEED={SEED}"
        if ROUNDS and is_random and not ONLY.pattern:
            assert outcomes[None] + outcomes["57014"] > sum(outcomes.values()) / 4


def selection(cases, sample):
    """Yields the cases of this run, each with a generator that depends only on the seed and the case."""
    cases = [case for case in cases if ONLY.search(str(case))]
    for number in range(ROUNDS or 1):
        for case in cases if ROUNDS else random.Random(SEED).sample(cases, min(sample, len(cases))):
            yield case, random.Random(f"{SEED} {number} {case}")


def test_known_long_calls(caller):
    for sql in KNOWN:
        assert caller.attempt(sql, sql, 0.05) in (None, "57014"), sql
    caller.finish(is_random=False)


def test_long_chains(caller):
    """Loops build these trees, so no recursion in the parser limits their depth."""
    arms = "SELECT a FROM t WHERE b = # UNION ALL "
    equal(caller.attempt(arms, Pattern("", arms, "SELECT 0").text(1000 * len(arms)), 30), None)
    for pattern, sqlstate in [(Pattern("", "SELECT # UNION ", "SELECT 0"), "54001"),
                              (Pattern("UPDATE t SET ", "j['w#'] = '1', ", "b = 1"), "54001"),
                              (Pattern("SELECT (", "b, ", "0) < (", "a, ", "0) FROM t"), "54011")]:
        equal(caller.attempt(str(pattern), pattern.text(50_000), 30), sqlstate)


def test_calls(caller):
    caller.long_types = {name for (name,) in caller.node.sql(
        "SELECT format_type(oid, NULL) FROM pg_type WHERE typlen < 0 AND typtype <> 'p'")}
    calls = [call for call in caller.node.sql(CALLS) if "internal" not in call[1]]
    assert len(calls) > 2500, len(calls)
    # Most calls take only short values, so the sample leaves them out.
    long_calls = [call for call in calls if any(name in caller.long_types or "any" in name for name in call[1])]
    for call, chance in selection(calls if ROUNDS else long_calls, 12):
        caller.call(*call, chance)
    caller.finish()


def test_statements(caller):
    for pattern, chance in selection(STATEMENTS, 3):
        for size in SIZES:
            # Later and later requests reach the parser, the planner and the executor.
            for limit in [0.2, 1, 3] if ROUNDS else [0.2]:
                outcome = caller.attempt(f"{size} bytes of {pattern}", pattern.text(size), limit * chance.uniform(0.5, 1))
                if outcome != "57014":
                    break
            if outcome in (None, "fault") or not ROUNDS and outcome == "57014":
                break
    caller.finish()


print("AEROLITH_SEED =", SEED, flush=True)
run_tests(Caller())
