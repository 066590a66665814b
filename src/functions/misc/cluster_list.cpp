#include "functions/families.h"
#include "functions/misc/ask_catalog.h"

namespace aerolith {
namespace {

constexpr FunctionSpec kClusterFunctions[] = {
    volatile_(internal(15101, "aerolith.transfer_leadership(bigint) -> boolean",
                       ask_catalog_strictly<"aerolith.transfer_leadership">,
                       "Transfers leadership to the given node; returns false on timeout.")),
    volatile_(internal(15106, "aerolith.transfer_leadership(bigint, bigint) -> boolean",
                       ask_catalog_strictly<"aerolith.transfer_leadership">,
                       "Transfers leadership of a consensus group to a node; returns false on timeout.")),
    volatile_(internal(15107, "aerolith.drain_node(bigint) -> boolean",
                       ask_catalog_strictly<"aerolith.drain_node">,
                       "Moves all leadership off a node and stops it from accepting new connections; returns false if it still leads a group.")),
    volatile_(internal(15108, "aerolith.resume_node(bigint) -> void",
                       ask_catalog_strictly<"aerolith.resume_node">,
                       "Returns a node that was drained with drain_node() to service.")),
    volatile_(internal(15109, "aerolith.quarantine_node(bigint) -> void",
                       ask_catalog_strictly<"aerolith.quarantine_node">,
                       "Quarantines a node, so that the other nodes ignore its messages.")),
    volatile_(internal(15110, "aerolith.end_quarantine(bigint) -> void",
                       ask_catalog_strictly<"aerolith.end_quarantine">,
                       "Ends the quarantine of a node, so that the other nodes accept its messages again.")),
    volatile_(internal(15112, "aerolith.label_node(bigint, text) -> void",
                       ask_catalog_strictly<"aerolith.label_node">,
                       "Sets a node's placement labels, such as region=eu,zone=a; an empty value removes the label.")),
    volatile_(internal(15111, "aerolith.set_replication(text) -> void",
                       ask_catalog_strictly<"aerolith.set_replication">,
                       "Switches the cluster to another replication mode and restarts all nodes; not supported in unsigned mode.")),
    volatile_(internal(15113, "aerolith.upgrade() -> void", ask_catalog<"aerolith.upgrade">,
                       "Completes a rolling upgrade by switching the cluster to the newest version that all its nodes support.")),
    volatile_(internal(15102, "aerolith.remove_node(bigint) -> void",
                       ask_catalog_strictly<"aerolith.remove_node">,
                       "Permanently removes a node from the cluster.")),
    volatile_(internal(15103, "aerolith.last_commit() -> bigint",
                       ask_catalog<"aerolith.last_commit">,
                       "Log position of this session's last write transaction.")),
    volatile_(internal(15104, "aerolith.receipt() -> json", ask_catalog<"aerolith.receipt">,
                       "Receipt that proves the commit of this session's last write transaction.")),
    volatile_(internal(15105, "aerolith.receipt(bigint) -> json",
                       ask_catalog_strictly<"aerolith.receipt">, "Receipt that proves the log entry at the given position.")),
    volatile_(internal(15120, "aerolith.row_receipt(regclass, variadic \"any\") -> json",
                       ask_catalog_strictly<"aerolith.row_receipt">,
                       "Receipt for the transaction that last changed the row with the given key.")),
    volatile_(internal(15121, "aerolith.take_digests() -> bigint",
                       ask_catalog<"aerolith.take_digests">,
                       "Makes all nodes compute and sign digests of their data; returns the log position.")),
    in_turn(function(3789, "gin_clean_pending_list(regclass) -> bigint",
                     ask_catalog_strictly<"gin_clean_pending_list">,
                     "Rebuilds a GIN index if rows have changed.")),
    volatile_(internal(15122, "aerolith.scrub() -> bigint", ask_catalog<"aerolith.scrub">,
                       "Checks the data on this node for corruption; returns the number of rows checked.")),
    volatile_(internal(15123, "aerolith.cancel_scrub() -> boolean",
                       ask_catalog<"aerolith.cancel_scrub">, "Cancels the scrub that is running on this node.")),
    volatile_(internal(15126, "aerolith.expire_rows(regclass) -> bigint",
                       ask_catalog_strictly<"aerolith.expire_rows">,
                       "Runs the row expiry job of a table now; returns the number of rows deleted.")),
    volatile_(internal(15130, "aerolith.fail(text) -> bigint",
                       ask_catalog_strictly<"aerolith.fail">,
                       "For tests only: injects a failure of the given kind (assertion, exception, memory or recursion).")),
    volatile_(internal(15131, "aerolith.fail_allocations(bigint) -> bigint",
                       ask_catalog_strictly<"aerolith.fail_allocations">,
                       "For tests only: makes an allocation of this session fail each time about the given number of bytes has been allocated; 0 disables this.")),
};

}  // namespace

std::span<const FunctionSpec> cluster_functions() {
    return kClusterFunctions;
}

}  // namespace aerolith
