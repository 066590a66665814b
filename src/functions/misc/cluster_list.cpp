#include "functions/families.h"
#include "functions/misc/catalog_kernel.h"
#include "functions/misc/lock_catalog_row.h"

namespace aerolith {
namespace {

constexpr FunctionSpec kClusterFunctions[] = {
    volatile_(internal(15101, "aerolith.transfer_leadership(bigint) -> boolean",
                       strict_catalog_kernel<"aerolith.transfer_leadership">,
                       "Transfers leadership to the given node; returns false on timeout.")),
    volatile_(
        internal(15106, "aerolith.transfer_leadership(bigint, bigint) -> boolean",
                 strict_catalog_kernel<"aerolith.transfer_leadership">,
                 "Transfers leadership of a consensus group to a node; returns false on timeout.")),
    volatile_(internal(15107, "aerolith.drain_node(bigint) -> boolean",
                       strict_catalog_kernel<"aerolith.drain_node">,
                       "Moves all leadership off a node and stops it from accepting new "
                       "connections; returns false if it still leads a group.")),
    volatile_(internal(15108, "aerolith.resume_node(bigint) -> void",
                       strict_catalog_kernel<"aerolith.resume_node">,
                       "Returns a node that was drained with drain_node() to service.")),
    volatile_(internal(15109, "aerolith.quarantine_node(bigint) -> void",
                       strict_catalog_kernel<"aerolith.quarantine_node">,
                       "Quarantines a node, so that the other nodes ignore its messages.")),
    volatile_(internal(
        15110, "aerolith.end_quarantine(bigint) -> void",
        strict_catalog_kernel<"aerolith.end_quarantine">,
        "Ends the quarantine of a node, so that the other nodes accept its messages again.")),
    volatile_(internal(15112, "aerolith.label_node(bigint, text) -> void",
                       strict_catalog_kernel<"aerolith.label_node">,
                       "Sets a node's placement labels, such as region=eu,zone=a; an empty value "
                       "removes the label.")),
    volatile_(internal(15111, "aerolith.set_replication(text) -> void",
                       strict_catalog_kernel<"aerolith.set_replication">,
                       "Switches the cluster to another replication mode and restarts all nodes; "
                       "not supported in unsigned mode.")),
    volatile_(internal(15113, "aerolith.upgrade() -> void", catalog_kernel<"aerolith.upgrade">,
                       "Completes a rolling upgrade by switching the cluster to the newest version "
                       "that all its nodes support.")),
    volatile_(internal(15102, "aerolith.remove_node(bigint) -> void",
                       strict_catalog_kernel<"aerolith.remove_node">,
                       "Moves all replicas off a node, and then removes it permanently.")),
    volatile_(internal(15114, "aerolith.check_stop(bigint) -> void",
                       strict_catalog_kernel<"aerolith.check_stop">,
                       "Raises an error if stopping the node would make some rows unavailable.")),
    volatile_(
        internal(15115, "aerolith.repair_groups(bigint[]) -> void",
                 strict_catalog_kernel<"aerolith.repair_groups">,
                 "Gives up lost nodes, and rebuilds their commit groups from surviving replicas.")),
    volatile_(internal(15116, "aerolith.check_relation(regclass) -> void",
                       strict_catalog_kernel<"aerolith.check_relation">,
                       "Raises an error if a table's rows are unreadable, or a B-tree index does "
                       "not match them.")),
    volatile_(internal(15117, "aerolith.check_foreign_key(regclass, name) -> void",
                       strict_catalog_kernel<"aerolith.check_foreign_key">,
                       "Raises an error if a row of the table violates the named foreign key.")),
    volatile_(internal(15103, "aerolith.last_commit() -> bigint",
                       catalog_kernel<"aerolith.last_commit">,
                       "Log position of this session's last write transaction.")),
    volatile_(internal(15104, "aerolith.receipt() -> json", catalog_kernel<"aerolith.receipt">,
                       "Receipt that proves the commit of this session's last write transaction.")),
    volatile_(internal(15105, "aerolith.receipt(bigint) -> json",
                       strict_catalog_kernel<"aerolith.receipt">,
                       "Receipt that proves the log entry at the given position.")),
    volatile_(
        internal(15120, "aerolith.row_receipt(regclass, variadic \"any\") -> json",
                 strict_catalog_kernel<"aerolith.row_receipt">,
                 "Receipt for the transaction that last changed the row with the given key.")),
    volatile_(internal(
        15121, "aerolith.take_digests() -> bigint", catalog_kernel<"aerolith.take_digests">,
        "Makes all nodes compute and sign digests of their data; returns the log position.")),
    in_turn(function(3789, "gin_clean_pending_list(regclass) -> bigint",
                     strict_catalog_kernel<"gin_clean_pending_list">,
                     "Rebuilds a GIN index if rows have changed.")),
    volatile_(internal(
        15122, "aerolith.scrub() -> bigint", catalog_kernel<"aerolith.scrub">,
        "Checks the data on this node for corruption; returns the number of rows checked.")),
    volatile_(internal(15680, "aerolith.set_master_key(text) -> bigint",
                       strict_catalog_kernel<"aerolith.set_master_key">,
                       "Enables encryption at rest on this node, or changes its master key.")),
    volatile_(internal(15681, "aerolith.rotate_data_key() -> bigint",
                       catalog_kernel<"aerolith.rotate_data_key">,
                       "Starts re-encrypting this node's files under a new data key.")),
    volatile_(internal(15540, "aerolith.create_api_token(text, text) -> text",
                       strict_catalog_kernel<"aerolith.create_api_token">,
                       "Creates and returns an API token for a role, under a name.")),
    volatile_(internal(15541, "aerolith.create_api_token(text, text, timestamptz) -> text",
                       strict_catalog_kernel<"aerolith.create_api_token">,
                       "Creates and returns an API token that expires at the given time.")),
    volatile_(internal(15542, "aerolith.revoke_api_token(text, text) -> boolean",
                       strict_catalog_kernel<"aerolith.revoke_api_token">,
                       "Revokes the API token of a role that has the given name.")),
    volatile_(internal(15123, "aerolith.cancel_scrub() -> boolean",
                       catalog_kernel<"aerolith.cancel_scrub">,
                       "Cancels the scrub that is running on this node.")),
    volatile_(
        internal(15126, "aerolith.expire_rows(regclass) -> bigint",
                 strict_catalog_kernel<"aerolith.expire_rows">,
                 "Runs the row expiry job of a table now; returns the number of rows deleted.")),
    on_null(in_turn(internal(15127, "aerolith.update_catalog(text, oid, anyelement) -> boolean",
                             catalog_kernel<"aerolith.update_catalog">,
                             "Implements UPDATE of a column of a system catalog."))),
    on_null(in_turn(internal(kLockCatalogRowFunction,
                             "aerolith.lock_catalog_row(text, oid, integer, integer) -> boolean",
                             catalog_kernel<"aerolith.lock_catalog_row">,
                             "Implements a locking clause for a row of a system catalog."))),
    volatile_(internal(15130, "aerolith.fail(text) -> bigint",
                       strict_catalog_kernel<"aerolith.fail">,
                       "For tests only: injects a failure of the given kind (assertion, exception, "
                       "memory or recursion).")),
    volatile_(internal(15131, "aerolith.fail_allocations(bigint) -> bigint",
                       strict_catalog_kernel<"aerolith.fail_allocations">,
                       "For tests only: makes an allocation of this session fail each time about "
                       "the given number of bytes has been allocated; 0 disables this.")),
};

}  // namespace

std::span<const FunctionSpec> cluster_functions() {
    return kClusterFunctions;
}

}  // namespace aerolith
