#pragma once

#include "txn/rows/committed_rows.h"

namespace aerolith {

/// Receives a key and its entry in the reply, or nullptr if it has none. Returns whether to continue.
using RemoteKeyVisitor = std::function<bool(const std::string& key, const RowReadEntry* entry)>;

/// Reads those of `keys` that are stored on other nodes, in no particular order. One call to a node covers all of its
/// shards. `kind` is kRows or kNewestRows. Skips the keys that no node can serve at the moment, and fails only with the
/// error of `cancel`.
Status read_remote_keys(const RowSources& sources, RowReadKind kind, std::vector<std::string> keys,
                        Timestamp at, const RemoteKeyVisitor& visit, CancelToken& cancel);

}  // namespace aerolith
