#pragma once

#include <memory>

#include "session/replication_commands.h"

namespace aerolith {

class Backend;

/// Implements Session::open_replication().
Result<std::unique_ptr<ReplicationCommands>> open_replication_commands(
    std::unique_ptr<CopyBoth> link, Backend& session);

}  // namespace aerolith
