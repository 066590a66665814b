"""Fixtures for clusters in byzantine mode with a faulty node."""
import contextlib

from servers import TrustingCluster


class ByzantineCluster(TrustingCluster):
    def settings_of(self, number):
        return ["replication byzantine"]


@contextlib.contextmanager
def armed(node, *failpoints):
    """Yields the file of the first failpoint."""
    (node.data / "failpoints").mkdir(exist_ok=True)
    files = [node.data / "failpoints" / name for name in failpoints]
    for file in files:
        file.touch()
    try:
        yield files[0]
    finally:
        for file in files:
            file.unlink()
