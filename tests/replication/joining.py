"""Nodes that join by token, for join_test.py and join_soak.py."""

import secrets

from servers import HANG_TIMEOUT, Node, free_port, wait_until

SECRET = secrets.token_hex(16)


class JoiningNode(Node):
    """A node whose options can change between its starts. It listens for its peers at `address`."""

    prefix = []  # a command that runs the server

    def __init__(self, address=None):
        super().__init__("--timeout-scale=2", "--http-port=0", "--memory-limit=400MB", start=False)
        self.standalone_command = self.command
        self.address = address or f"127.0.0.1:{free_port()}"

    def join(self, names, *options, token=SECRET):
        """Starts the node without waiting, and returns it."""
        self.command = [*self.prefix, *self.standalone_command, "--join", names, "--token", token,
                        "--peer-listen", self.address, *options]
        self.start(wait=False)
        return self

    def logs(self, text):
        wait_until(lambda: text in self.log.read_text(), f"{self.data.name} to log {text!r}")

    def exits_with(self, text):
        assert self.process.wait(HANG_TIMEOUT) == 1
        self.process = None
        assert text in self.log.read_text(), self.log.read_text()

    @property
    def number(self):
        return self.value("SELECT node FROM aerolith.nodes WHERE is_self")


def addresses_of(nodes):
    return ",".join(node.address for node in nodes)


def await_members(nodes):
    """Waits until these nodes, and no others, form one cluster in which each is connected to all."""
    for node in nodes:
        wait_until(node.answers, f"{node.data.name} to accept connections")
    numbers = sorted(node.number for node in nodes)
    for node in nodes:
        node.wait_for("SELECT node, connected AND role IN ('voter', 'standby') FROM aerolith.nodes ORDER BY node",
                      [(number, True) for number in numbers])
    assert len({(node.data / "cluster/ca.crt").read_text() for node in nodes}) == 1
