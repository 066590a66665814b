#pragma once

#include "txn/transaction.h"

namespace aerolith {

class NodeStorage;

/// Moves all committed entries of a ledger into its Merkle tree, in transactions of `session` of a few megabytes each.
/// Writers do not wait for this, and an interrupted call keeps its progress. A long call is listed as a job.
Status seal_ledger_entries(NodeStorage& storage, SessionSlot& session, Oid database);

}  // namespace aerolith
