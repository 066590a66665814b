"""run.py <binary> [names]: runs each client script of this folder against a new node and a new three-node cluster."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

SOURCES = Path(__file__).resolve().parent
sys.path.insert(0, str(SOURCES.parent))
from api import BINARY, HANG_TIMEOUT, PASSWORD, WORK, ApiCluster, ConsoleNode, GrpcNode, free_port, run  # noqa: E402

# Node.js finds packages beside a script, so the scripts run as copies.
FOLDER = Path(BINARY).parent / "api-clients"
INTERPRETERS = {".mjs": "node", ".sh": "bash"}


class FullNode(GrpcNode, ConsoleNode):
    """A node with all ports."""


class FullCluster(ApiCluster):
    node_class = FullNode


def install():
    shutil.copytree(SOURCES, FOLDER, dirs_exist_ok=True)
    wanted, installed = FOLDER / "package.json", FOLDER / "node_modules/installed"
    if not installed.exists() or installed.read_text() != wanted.read_text():
        run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", cwd=FOLDER)
        shutil.copy(wanted, installed)


def passes(script, size):
    if size == 1:
        nodes = [FullNode()]
    else:
        cluster = FullCluster(size)
        leader = cluster.leader()
        nodes = sorted(cluster.nodes, key=lambda node: node is leader)
    environment = dict(os.environ, API_URL=nodes[0].url, API_URLS=",".join(node.url for node in nodes),
                       API_GRPC_ADDRESSES=",".join(f"127.0.0.1:{node.grpc_port}" for node in nodes),
                       CONSOLE_URL=f"http://127.0.0.1:{nodes[0].http_port}",
                       NODE_PORTS=",".join(str(node.port) for node in nodes),
                       NODE_PIDS=",".join(str(node.process.pid) for node in nodes),
                       SPARE_PORTS=",".join(str(free_port()) for _ in range(3)),
                       CA_DIRECTORY=str(cluster.authority) if size > 1 else "",
                       API_USER="postgres", API_PASSWORD=PASSWORD, PGHOST=str(WORK), PGPORT=str(nodes[0].port),
                       PGUSER="postgres", PGDATABASE="postgres", AEROLITH=BINARY,
                       AEROLITH_SOURCE=str(SOURCES.parents[2]), no_proxy="127.0.0.1")
    status = subprocess.call([INTERPRETERS[script.suffix], script.name], cwd=FOLDER, env=environment,
                             timeout=HANG_TIMEOUT)
    for node in nodes:
        node.kill()
    print("FAILED " if status else "ok     ", script.stem, "on", "one node" if size == 1 else "a cluster", flush=True)
    return status == 0


install()
results = [passes(script, size) for script in sorted(SOURCES.iterdir()) for size in (1, 3)
           if script.suffix in INTERPRETERS and script.stem in (sys.argv[2:] or [script.stem])]
print(f"{results.count(True)} passed, {results.count(False)} failed")
sys.exit(0 if results and all(results) else 1)
