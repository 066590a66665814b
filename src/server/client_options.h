#pragma once

#include <CLI/CLI.hpp>

#include "server/cluster/node_client.h"

namespace aerolith {

/// Adds --host, --port and --user to a command that connects to a running node.
inline void add_client_options(CLI::App& command, NodeClientOptions& options) {
    command
        .add_option("--host", options.host,
                    "Client address of any node, or the directory of its Unix socket")
        ->capture_default_str();
    command.add_option("--port", options.port, "Client port of that node")
        ->check(CLI::Range(1, 65535))
        ->capture_default_str();
    command
        .add_option("--user", options.user, "Superuser role to connect as; set PGPASSWORD if it needs a password")
        ->capture_default_str();
}

}  // namespace aerolith
