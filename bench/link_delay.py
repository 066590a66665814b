"""Delays the connections between the nodes of a cluster on this machine, without privileges or kernel modules.

A preloaded library makes the nodes dial 127.0.0.2 instead of 127.0.0.1, where a proxy forwards the bytes after the delay.
"""
import asyncio
import contextlib
import multiprocessing
import subprocess
import time

REDIRECT = """
#include <dlfcn.h>
#include <netinet/in.h>
extern "C" int connect(int socket, const sockaddr* address, socklen_t size) {
    static const auto real = reinterpret_cast<decltype(&connect)>(dlsym(RTLD_NEXT, "connect"));
    if (address->sa_family != AF_INET) return real(socket, address, size);
    sockaddr_in proxy = *reinterpret_cast<const sockaddr_in*>(address);
    proxy.sin_addr.s_addr = htonl(INADDR_LOOPBACK + 1);
    return real(socket, reinterpret_cast<sockaddr*>(&proxy), size);
}
"""


def build_library(folder):
    """Returns the value of LD_PRELOAD for the nodes."""
    library = folder / "redirect.so"
    subprocess.run(["c++", "-shared", "-fPIC", "-xc++", "-", "-o", library], input=REDIRECT, text=True, check=True)
    return str(library)


class DelayedLinks:
    """Proxies for the given ports, in a process of their own. `one_way.value` is the delay in seconds."""

    def __init__(self, ports):
        self.one_way, self.bytes = multiprocessing.RawValue("d", 0), multiprocessing.RawValue("q", 0)
        self.delays = multiprocessing.RawArray("d", 2)  # their sum and their number
        self.process = multiprocessing.Process(target=lambda: asyncio.run(self.serve(ports)), daemon=True)
        self.process.start()

    def mean_round_trip(self):
        """Returns the seconds by which a round trip has been delayed. Timers add a little to `one_way`."""
        return 2 * self.delays[0] / self.delays[1]

    async def serve(self, ports):
        servers = [await asyncio.start_server(self.relay, "127.0.0.2", port) for port in ports]
        await asyncio.gather(*(server.serve_forever() for server in servers))

    async def relay(self, reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError):
            node_reader, node_writer = await asyncio.open_connection("127.0.0.1", writer.get_extra_info("sockname")[1])
            await asyncio.gather(self.forward(reader, node_writer), self.forward(node_reader, writer))

    async def forward(self, reader, writer):
        queue = asyncio.Queue()

        async def deliver():
            while (item := await queue.get())[0]:
                data, arrival, delay = item
                if delay > 0:
                    await asyncio.sleep(arrival + delay - time.monotonic())
                    self.delays[0] += time.monotonic() - arrival
                    self.delays[1] += 1
                writer.write(data)
            writer.close()

        delivery = asyncio.create_task(deliver())
        with contextlib.suppress(OSError):
            while data := await reader.read(1 << 20):
                self.bytes.value += len(data)
                queue.put_nowait((data, time.monotonic(), self.one_way.value))
        queue.put_nowait((b"",))
        await delivery
