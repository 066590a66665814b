#pragma once

#include <CLI/CLI.hpp>

#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// Adds --replication MODE, which stores into `mode`. `Mode` is any type to which a ReplicationMode can be assigned.
template <class Mode>
void add_replication_option(CLI::App& command, Mode& mode) {
    command
        .add_option_function<std::string>(
            "--replication",
            // NOLINTNEXTLINE(bugprone-optional-value-conversion): Mode need not be an optional
            [&mode](const std::string& name) { mode = *replication_mode_of(name); },
            "Replication mode, the same on all nodes: crash (tolerates crashes; messages are signed, so a Byzantine node can be proven faulty), byzantine (also tolerates fewer than a third of the nodes being Byzantine) or unsigned (tolerates crashes; no signatures) (default: crash)")
        ->check(CLI::IsMember({"crash", "byzantine", "unsigned"}));
}

}  // namespace aerolith
