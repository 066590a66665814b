"""pgadmin_queries.py <pgAdmin's folder> <ours> <PostgreSQL>: two connection strings of databases with the same objects.

Fills in the templates by which pgAdmin reads the catalog, for each table, view, function ... in turn, as it would for
PostgreSQL 15. A query that PostgreSQL answers has to be answered by ours, with the same columns and as many rows.
"""
import collections
import pathlib
import re
import sys

import jinja2
import psycopg2

OBJECTS = """
    SELECT name, ids FROM (
        SELECT oid::regclass::text, json_build_object('scid', relnamespace::int, CASE relkind WHEN 'S' THEN 'seid' WHEN 'v' THEN 'vid' WHEN 'm' THEN 'vid'
               ELSE 'tid' END, oid::int, 'tid', oid::int) FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p', 'v', 'm', 'S')
        UNION ALL SELECT oid::regprocedure::text, json_build_object('scid', pronamespace::int, 'fnid', oid::int)
            FROM pg_proc WHERE pronamespace = 'public'::regnamespace AND oid NOT IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
        UNION ALL SELECT 'schema', json_build_object('scid', 'public'::regnamespace::int)) objects (name, ids)"""
DATABASE = "SELECT oid FROM pg_database WHERE datname = current_database()"


def templates(root):
    """Of each the variant for the newest version up to 15."""
    chosen = {}
    for path in sorted(root.rglob("*.sql")):
        version = re.fullmatch(r"default|(\d+)(\.\d+)?_plus", path.parent.name)
        if not version or {"tests", "ppas", "pgagent"} & set(path.parts) or int(version[1] or 0) > 15:
            continue
        key, number = path.parent.parent / path.name, int(version[1] or 0)
        if number >= chosen.get(key, (0,))[0]:
            chosen[key] = number, path
    return [path for _, path in chosen.values()]


class Database:
    def __init__(self, conninfo):
        self.connection = psycopg2.connect(conninfo)
        self.connection.set_session(readonly=True)
        self.cursor = self.connection.cursor()
        self.cursor.execute(DATABASE)
        oid = self.cursor.fetchone()[0]
        self.cursor.execute(OBJECTS)
        self.objects = {name: dict(ids, did=oid) for name, ids in self.cursor}

    def ask(self, sql):
        try:
            self.cursor.execute(sql)
            return [column.name for column in self.cursor.description or ()], self.cursor.rowcount
        except psycopg2.Error as error:
            return str(error).splitlines()[0]
        finally:
            self.connection.rollback()


def main():
    root = pathlib.Path(sys.argv[1])
    ours, theirs = Database(sys.argv[2]), Database(sys.argv[3])
    jinja = jinja2.Environment(loader=jinja2.FileSystemLoader(sorted(root.rglob("templates"))), undefined=jinja2.ChainableUndefined)
    jinja.filters.update(qtLiteral=lambda value, *_: f"'{value}'", qtIdent=lambda value, *_: "public", qtTypeIdent=lambda *_: "int", hasAny=lambda *_: False)
    jinja.globals.update(_=lambda text: text, conn={"server_version": 150000})
    outcomes = collections.Counter()
    for path in templates(root):
        asked, problem = set(), None
        try:
            template = jinja.from_string(path.read_text())
            pairs = [(template.render(ours.objects[name]), template.render(ids)) for name, ids in theirs.objects.items()]
        except Exception:  # it needs what only a dialog has
            continue
        for our_sql, their_sql in pairs:
            if their_sql in asked or not re.match(r"(\s|--.*|/\*[\s\S]*?\*/)*(select|with)", their_sql, re.I):
                continue
            asked.add(their_sql)
            expected = theirs.ask(their_sql)
            if isinstance(expected, str):
                continue
            seen = ours.ask(our_sql)
            problem = problem or ""
            if isinstance(seen, str) or seen[0] != expected[0]:
                problem = f"fails: {seen}"
                break
            if seen != expected:
                problem = f"differs: {seen[1]} rows, not {expected[1]}"
        if problem is not None:
            outcomes[problem.partition(":")[0] or "the same"] += 1
        if problem:
            print(f"{'/'.join(path.parts[-5:])}: {problem}")
    print(dict(outcomes))
    return outcomes["fails"] > 0 or not outcomes


sys.exit(main())
