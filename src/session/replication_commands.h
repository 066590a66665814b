#pragma once

#include "portal/client.h"
#include "session/copy_both.h"

namespace aerolith {

/// Executes the commands of a logical replication connection (PostgreSQL manual, "Streaming Replication Protocol").
/// Must be destroyed before its session.
class ReplicationCommands {
  public:
    virtual ~ReplicationCommands() = default;

    /// Handles a Query message. Returns false if `text` is no replication command; the caller then runs it as SQL.
    virtual Result<bool> run(std::string_view text, Client& client) = 0;
};

}  // namespace aerolith
