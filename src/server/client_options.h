#pragma once

#include <CLI/CLI.hpp>

#include "server/cluster/node_client.h"

namespace aerolith {

/// Of a command that asks a running node.
inline void add_client_options(CLI::App& command, NodeClientOptions& options) {
    command
        .add_option("--host", options.host,
                    "Address of any node for clients, or the directory of its Unix socket")
        ->capture_default_str();
    command.add_option("--port", options.port, "Its port for clients")
        ->check(CLI::Range(1, 65535))
        ->capture_default_str();
    command
        .add_option("--user", options.user, "Role, a superuser; PGPASSWORD may hold its password")
        ->capture_default_str();
}

}  // namespace aerolith
