"""Helpers for the tests and the benchmark of watches."""

import base64
import hmac
import json
import time
import urllib.parse

from api import HANG_TIMEOUT, WORK, equal

_SECRET = WORK / "watch-secret"
_SECRET.write_text("s" * 32)
_SECRET.chmod(0o600)
JWT_OPTIONS = ["--api-jwt-secret-file", _SECRET, "--api-jwt-roles", "member"]


def member_token(subject, lifetime=3600):
    """Returns a JWT of the role member."""
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    claims = {"role": "member", "sub": subject, "exp": int(time.time()) + lifetime}
    text = b".".join(encode(json.dumps(part).encode()) for part in ({"alg": "HS256", "typ": "JWT"}, claims))
    return (text + b"." + encode(hmac.digest(_SECRET.read_bytes(), text, "sha256"))).decode()


def create_collection(node, name, private=False):
    """Creates a collection that every role can read. If `private`, only documents whose owner is "all" or its subject."""
    node.client().post("/api/v1/collections", {"name": name}).expect(201)
    node.sql(f"GRANT SELECT ON {name} TO PUBLIC")
    if private:
        node.sql(f"ALTER TABLE {name} ENABLE ROW LEVEL SECURITY",
                 f"""CREATE POLICY own ON {name} USING (doc->>'owner' IN
                     ('all', (SELECT current_setting('request.jwt.claims')::jsonb->>'sub')))""")


def watch_path(collection, **parameters):
    return f"/api/v1/collections/{collection}/watch?{urllib.parse.urlencode(parameters)}"


class Watch:
    """A watch over WebSocket that has started. `resume` is the token of the last event that was read."""

    def __init__(self, client, collection, **parameters):
        self.socket = client.websocket(watch_path(collection, **parameters))
        equal(self.socket.status, 101)
        first = self.socket.receive()
        equal(first["op"], "progress")
        self.resume = first["resume"]

    def event(self):
        """Returns the next event other than progress, or None if the connection has closed."""
        deadline = time.monotonic() + HANG_TIMEOUT
        while event := self.socket.receive():
            self.resume = event.get("resume", self.resume)
            if event["op"] != "progress":
                break
            assert time.monotonic() < deadline, "timed out waiting for an event"
        return event

    def expect(self, *expected):
        """Checks the next events, each given as its op and its id or SQLSTATE. Returns the last one."""
        for wanted in expected:
            event = self.event()
            assert event and f"{event['op']} {event.get('id', event.get('code', ''))}".strip() == wanted, (wanted, event)
        return event
