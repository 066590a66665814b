#pragma once

#include <memory>

#include "portal/client.h"
#include "session/copy_both.h"

namespace aerolith {

class Backend;

/// Executes the commands of a logical replication connection (PostgreSQL manual, "Streaming Replication Protocol").
/// Must be destroyed before its session.
class ReplicationCommands {
  public:
    virtual ~ReplicationCommands() = default;

    /// Handles a Query message. Returns false if `text` is no replication command; the caller then runs it as SQL.
    virtual Result<bool> run(std::string_view text, Client& client) = 0;
};

/// Implements Session::open_replication().
Result<std::unique_ptr<ReplicationCommands>> open_replication_commands(
    std::unique_ptr<CopyBoth> link, Backend& session);

}  // namespace aerolith
