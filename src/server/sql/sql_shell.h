#pragma once

#include "server/cluster/node_client.h"
#include "server/sql/result_text.h"

namespace aerolith {

/// The command line of `aerolith sql`.
struct SqlShellOptions {
    /// One -c or -f. The file "-" is standard input.
    struct Input {
        bool is_file = false;
        std::string text;
    };
    NodeClientOptions client;
    std::vector<Input> inputs;
    ResultLayout layout;
    bool is_quiet = false;
};

/// Runs the inputs in one session, and prints their results. Fails at the first error. Without inputs, reads standard
/// input; on a terminal, it prompts and continues after errors, or replaces this process by psql if that is installed.
Status run_sql_shell(const SqlShellOptions& options);

}  // namespace aerolith
