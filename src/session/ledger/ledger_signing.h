#pragma once

#include "session/instance_parts.h"

namespace aerolith {

class Backend;

/// Seals the ledger of the session's database and returns a signed checkpoint that covers all acknowledged commits. It
/// commits independently of the session. Fails with 55000 if the ledger is empty or too few nodes sign.
Result<std::string> take_ledger_checkpoint(Backend& session);
/// Serves SessionRequest::kSignLedger. Returns a signature line if this node's own entries yield the proposed
/// checkpoint, and an empty string if it has not applied them yet.
Result<std::string> sign_ledger_checkpoint(std::string_view request, Instance::Parts& node);

}  // namespace aerolith
