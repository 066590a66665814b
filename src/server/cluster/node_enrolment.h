#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/result.h"

namespace CLI {
class App;
}

namespace aerolith {

/// The options of `aerolith start` with which a node joins or founds a cluster, as they were given.
struct JoinOptions {
    std::vector<std::string> names;
    std::string token, token_file;
    std::uint32_t expects = 0;  ///< 0: never found a cluster
    std::string advertise, peer_listen;
    std::vector<std::string> labels;
};

/// Adds --join and its related options. `options` must outlive the command.
void add_join_options(CLI::App& command, JoinOptions& options);

/// Prepares the data directory for a start with these options. Records the addresses of a member in its node.conf. Any
/// other node with --join blocks until it has been enrolled or has founded a cluster. Returns false if `keep_waiting`
/// has ended that wait. Fails if a cluster refuses the node.
Result<bool> enrol_node(const std::string& data_directory, const JoinOptions& options,
                        const std::function<bool()>& keep_waiting);

}  // namespace aerolith
