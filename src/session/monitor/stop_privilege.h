#pragma once

#include "common/oid.h"
#include "runtime/wait.h"

namespace aerolith {

class CatalogView;
class NodeStorage;

/// Fails with 42501 unless the current role may cancel or terminate a session of `owner`.
Status check_may_stop(CatalogView& session, Oid owner, CancelReason reason);

/// Fails with 42501 in byzantine mode with organizations, where no node may cancel or terminate the sessions and
/// jobs of another.
/// A faulty node could otherwise disconnect all clients, including the operators who try to quarantine it.
Status check_may_stop_across_nodes(NodeStorage& storage);
/// Like check_may_stop_across_nodes(), but succeeds if the session with `process_id` is on this node.
Status check_may_stop_at_its_node(std::int32_t process_id, NodeStorage& storage);

}  // namespace aerolith
