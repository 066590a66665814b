#pragma once

#include "features/logical_decoding/sender/command_reader.h"

namespace aerolith {

class SessionContext;
class SessionTransaction;

/// The result row of CREATE_REPLICATION_SLOT.
struct CreatedSlot {
    std::string name, consistent_point, plugin;
    /// The exported snapshot. The caller must keep the session's implicit transaction open while it is in use.
    std::optional<std::string> snapshot;
};

/// Executes CREATE_REPLICATION_SLOT. `command` is positioned after that keyword. REQUIRES: a transaction is open.
Result<CreatedSlot> execute_create_slot(CommandReader& command, SessionContext& session,
                                        SessionTransaction& transaction);
/// Executes ALTER_REPLICATION_SLOT, whose supported options all describe what every slot does.
Status execute_alter_slot(CommandReader& command, SessionContext& session);

}  // namespace aerolith
