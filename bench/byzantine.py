"""Compares byzantine mode with crash mode on four nodes, and twelve nodes with four in byzantine mode.

The loads and the figures are those of scale_out.py. The twelve nodes have commit groups of four members.
"""
import argparse
import subprocess

from scale_out import measure, print_loads

LAYOUT, ORDERS, UPDATES, ENDORSED = "sharded", "TPC-C new-order", "update", "endorsed update"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary")
    parser.add_argument("--short", action="store_true", help="run one short round instead of five long ones")
    parser.add_argument("--clients", type=int, default=16, help="clients per node (default: 16); fewer shrink the cuts")
    parser.add_argument("--nodes", type=int, default=12, choices=[4, 8, 12],
                        help="of the larger cluster (default: 12); 4 omits that cluster")
    parser.add_argument("--memory-limit", default="512MB", help="of each node (default: 512MB)")
    options = parser.parse_args()
    options.layouts = [LAYOUT]
    print(subprocess.check_output([options.binary, "version"], text=True).splitlines()[0])
    print(f"{options.clients} clients per node")
    loads = {}
    clusters = {("crash", 4): [ORDERS], ("byzantine", 4): [ORDERS, UPDATES, ENDORSED]}
    clusters.setdefault(("byzantine", options.nodes), [UPDATES])
    for (mode, size), names in clusters.items():
        options.loads = names
        measure(mode, options.binary, size, options, loads, {}, is_byzantine=mode == "byzantine",
                memory_limit=options.memory_limit)
    print_loads(loads)
    total = {cluster: figures[1] for cluster, figures in loads[f"{LAYOUT}, {ORDERS}"].items()}
    busiest = {cluster: figures[0] for cluster, figures in loads[f"{LAYOUT}, {UPDATES}"].items()}
    print(f"\n{ORDERS} on four nodes, CPU time in byzantine mode over crash mode: "
          f"{total['byzantine', 4] / total['crash', 4]:.2f}x")
    if options.nodes > 4:
        print(f"projected updates in byzantine mode, {options.nodes} nodes over 4: "
              f"{busiest['byzantine', 4] / busiest['byzantine', options.nodes]:.2f}x")
    plain, endorsed = (loads[f"{LAYOUT}, {load}"]["byzantine", 4][1] for load in (UPDATES, ENDORSED))
    print("updates on four nodes in byzantine mode, CPU time for an endorsed table over a plain one: "
          f"{endorsed / plain:.2f}x")
    for (_, size), figures in loads[f"{LAYOUT}, {UPDATES}"].items():
        print(f"entries of the system group for each update on {size} nodes: {figures[5]:.3f}")


if __name__ == "__main__":
    main()
