#pragma once

#include <CLI/CLI.hpp>

#include "server/cluster/node_client.h"

namespace aerolith {

/// Adds the options that select a running node. As in psql, -h is the host and not the help.
inline void add_client_options(CLI::App& command, NodeClientOptions& options) {
    command.set_help_flag("--help", "Print this help message and exit");
    const auto add = [&](const char* names, auto& value, const char* help) {
        // An unset shell variable must not select the default server.
        return command.add_option(names, value, help)
            ->group("Connection")
            ->check(
                [](const std::string& text) { return text.empty() ? "must not be empty" : ""; });
    };
    CLI::Option* host = add("-h,--host", options.host,
                            "Client address of any node, or the directory of its Unix socket "
                            "(default: PGHOST, or this machine)");
    add("-p,--port", options.port, "Client port of that node (default: PGPORT, or 5433)")
        ->check(CLI::Range(1, 65535));
    add("-D,--data-dir", options.data_directory,
        "Data directory of a server on this machine, in place of -h and -p")
        ->excludes(host);
    add("-U,--user", options.user,
        "Superuser role to connect as; set PGPASSWORD if it needs a password (default: PGUSER, or "
        "postgres)");
}

}  // namespace aerolith
