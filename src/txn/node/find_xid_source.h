#pragma once

#include "txn/commit/xid_source.h"

namespace aerolith {

class NodeStorage;

/// Returns the node's source of transaction IDs, or nullptr if its cluster does not track their states.
XidSource* find_xid_source(NodeStorage& storage);

}  // namespace aerolith
