#pragma once

#include <CLI/CLI.hpp>

#include "cluster/signing/replication_mode.h"

namespace aerolith {

/// --replication MODE; `mode` is any type that a mode can be assigned to.
template <class Mode>
void add_replication_option(CLI::App& command, Mode& mode) {
    command
        .add_option_function<std::string>(
            "--replication",
            // NOLINTNEXTLINE(bugprone-optional-value-conversion): Mode need not be an optional
            [&mode](const std::string& name) { mode = *replication_mode_of(name); },
            "What nodes expect of each other, the same at all: crash (what they say is signed, and "
            "who lies is proven to have lied), byzantine (and lies of less than a third of them do "
            "no harm) or unsigned (default: crash)")
        ->check(CLI::IsMember({"crash", "byzantine", "unsigned"}));
}

}  // namespace aerolith
