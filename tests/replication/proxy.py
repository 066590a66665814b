"""A TCP proxy that can cut the network between two servers."""

import contextlib
import socket
import threading

from servers import free_port


class Proxy:
    """Forwards `port` to `target`. While `link` is clear, nothing arrives and neither side sees a close."""

    def __init__(self, target):
        self.target, self.port, self.link = target, free_port(), threading.Event()
        self.link.set()
        listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self._accept, args=[listener], daemon=True).start()

    def _accept(self, listener):
        while True:
            client, _ = listener.accept()
            self.link.wait()
            try:
                server = socket.create_connection(("127.0.0.1", self.target))
            except OSError:
                client.close()
                continue
            for ends in (client, server), (server, client):
                ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self._forward, args=ends, daemon=True).start()

    def _forward(self, source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                self.link.wait()  # TCP would retransmit the data after the partition.
                sink.sendall(data)
        self.link.wait()
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)
