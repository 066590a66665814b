"""Configures the authentication of a node, and logs in to its SQL port."""

import contextlib
import re

import psycopg2

from api import PASSWORD, wait_until


def reload(node):
    """Reloads the configuration. Returns whether the node has accepted the rules."""
    start = len(node.log.read_text())
    node.sql("SELECT pg_reload_conf()")
    wait_until(lambda: re.search("reload(ed)? pg_hba.conf", node.log.read_text()[start:]))
    return "reloaded pg_hba.conf" in node.log.read_text()[start:]


def configure(node, *rules, maps=()):
    (node.data / "pg_ident.conf").write_text("\n".join(maps))
    (node.data / "pg_hba.conf").write_text("\n".join(["local all postgres peer", *rules, ""]))
    assert reload(node)


def log_in(node, user, password=PASSWORD, query="SELECT system_user", **options):
    """Returns the value of the query, or the text of the error."""
    options = {"host": "127.0.0.1", "dbname": "postgres", "sslmode": "disable"} | options
    try:
        connection = psycopg2.connect(port=node.port, user=user, password=password, **options)
    except psycopg2.OperationalError as error:
        return str(error).split("FATAL:  ")[1].strip()
    with contextlib.closing(connection), connection.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchone()[0]
