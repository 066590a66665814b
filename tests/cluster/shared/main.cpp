// cluster_shared <binary>: see ../README.md.
#include <fmt/format.h>

#include "cluster/shared/shared_cluster.h"

int main(int argc, char** argv) {
    using namespace aerolith::testing;
    if (argc != 2) {
        fmt::print(stderr, "usage: cluster_shared BINARY\n");
        return 2;
    }
    return run_test([&] {
        Cluster cluster(argv[1], 3, {kStableLeader});
        test_sessions(cluster);
        test_messages(cluster);
    });
}
