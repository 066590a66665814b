#pragma once

#include "features/logical_decoding/output/output_options.h"

namespace aerolith {

/// The options of the pgoutput plugin (PostgreSQL manual, "Logical Streaming Replication Parameters").
struct PgOutputOptions {
    /// Fails with 0A000 for two_phase. `streaming` only permits the server to send unfinished transactions, which it
    /// never does.
    static Result<PgOutputOptions> parse(const OutputOptions& options);

    std::vector<std::string> publications;
    bool binary = false;
    bool messages = false;
    bool only_local = false;  ///< origin = none
};

}  // namespace aerolith
