"""A node whose time of day is shifted by skewed_clock.cpp."""
import os

from servers import BINARY, Node

LIBRARY = os.environ.get("AEROLITH_SKEW_LIBRARY", os.path.dirname(BINARY) + "/tests/replication/libskewed_clock.so")


class SkewedNode(Node):
    def __init__(self, *options, start=True, skew=0):
        super().__init__(*options, start=False)
        self.skew_file = self.data.with_suffix(".skew")
        self.set_skew(skew)
        self.process_options = {"env": os.environ | {"LD_PRELOAD": LIBRARY, "AEROLITH_SKEW_FILE": str(self.skew_file)}}
        if start:
            self.start()

    def set_skew(self, seconds):
        with self.skew_file.open("a") as file:
            file.truncate(seconds)
