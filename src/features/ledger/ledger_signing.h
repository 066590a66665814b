#pragma once

#include "session/feature.h"
#include "session/instance_parts.h"

namespace aerolith {

class SessionContext;

/// Seals the ledger of the session's database and returns a signed checkpoint that covers all acknowledged commits. It
/// commits independently of the session. Fails with 55000 if the ledger is empty or too few nodes sign.
Result<std::string> take_ledger_checkpoint(SessionContext& session);

/// The context of a checkpoint that needs no session.
struct CheckpointTask {
    Instance::Parts& node;
    Oid database;
    SessionSlot& slot;                             ///< has no open transaction
    std::function<void(const std::string&)> warn;  ///< called if a node has different entries
};
Result<std::string> take_ledger_checkpoint(const CheckpointTask& task);
/// Writes a checkpoint to a file:/// or s3:// location.
Status publish_ledger_checkpoint(const std::string& text, std::string_view uri,
                                 CancelToken& cancel);
/// Returns a signature line if this node's own entries yield the proposed checkpoint, and an empty string if it has
/// not applied them yet.
Result<std::string> sign_ledger_checkpoint(std::uint64_t caller, std::string_view request,
                                           Instance::Parts& node);
inline constexpr NodeService kLedgerSigning{"ledger_signing", sign_ledger_checkpoint};

}  // namespace aerolith
