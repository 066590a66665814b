#include "functions/families.h"
#include "functions/misc/ask_catalog.h"

namespace aerolith {
namespace {

constexpr FunctionSpec kClusterFunctions[] = {
    volatile_(internal(15101, "aerolith.transfer_leadership(bigint) -> boolean",
                       ask_catalog_strictly<"aerolith.transfer_leadership">,
                       "makes a node the leader; false when it did not come about in time")),
    volatile_(internal(15106, "aerolith.transfer_leadership(bigint, bigint) -> boolean",
                       ask_catalog_strictly<"aerolith.transfer_leadership">,
                       "makes a node the leader of a consensus group; false when it did not come "
                       "about in time")),
    volatile_(internal(15107, "aerolith.drain_node(bigint) -> boolean",
                       ask_catalog_strictly<"aerolith.drain_node">,
                       "has a node lead nothing and take no new clients; false when it still leads "
                       "something")),
    volatile_(internal(15108, "aerolith.resume_node(bigint) -> void",
                       ask_catalog_strictly<"aerolith.resume_node">,
                       "ends what drain_node() began")),
    volatile_(internal(15109, "aerolith.quarantine_node(bigint) -> void",
                       ask_catalog_strictly<"aerolith.quarantine_node">,
                       "has the other nodes not listen to a node any more")),
    volatile_(internal(15110, "aerolith.end_quarantine(bigint) -> void",
                       ask_catalog_strictly<"aerolith.end_quarantine">,
                       "has the other nodes listen to a node again")),
    volatile_(internal(15112, "aerolith.label_node(bigint, text) -> void",
                       ask_catalog_strictly<"aerolith.label_node">,
                       "says where a node is: region=eu,zone=a; a label without a value goes")),
    volatile_(internal(15111, "aerolith.set_replication(text) -> void",
                       ask_catalog_strictly<"aerolith.set_replication">,
                       "sets the mode of replication; not while the cluster runs")),
    volatile_(internal(15113, "aerolith.upgrade() -> void", ask_catalog<"aerolith.upgrade">,
                       "has the cluster speak the newest version that all its nodes know")),
    volatile_(internal(15102, "aerolith.remove_node(bigint) -> void",
                       ask_catalog_strictly<"aerolith.remove_node">,
                       "takes a node out of the cluster for good")),
    volatile_(internal(15103, "aerolith.last_commit() -> bigint",
                       ask_catalog<"aerolith.last_commit">,
                       "place in the log of this session's last transaction that wrote")),
    volatile_(internal(15104, "aerolith.receipt() -> json", ask_catalog<"aerolith.receipt">,
                       "proof of this session's last transaction that wrote")),
    volatile_(internal(15105, "aerolith.receipt(bigint) -> json",
                       ask_catalog_strictly<"aerolith.receipt">, "proof of an entry of the log")),
    volatile_(internal(15120, "aerolith.row_receipt(regclass, variadic \"any\") -> json",
                       ask_catalog_strictly<"aerolith.row_receipt">,
                       "proof of the transaction that last changed the row with the key")),
    volatile_(internal(15121, "aerolith.take_digests() -> bigint",
                       ask_catalog<"aerolith.take_digests">,
                       "has all nodes sign digests of their rows; where in the log")),
    in_turn(function(3789, "gin_clean_pending_list(regclass) -> bigint",
                     ask_catalog_strictly<"gin_clean_pending_list">,
                     "Writes an inverted index anew, if rows have changed.")),
    volatile_(internal(15122, "aerolith.scrub() -> bigint", ask_catalog<"aerolith.scrub">,
                       "looks whether this node still has the rows that it had; how many")),
    volatile_(internal(15123, "aerolith.cancel_scrub() -> boolean",
                       ask_catalog<"aerolith.cancel_scrub">, "ends the scrub of this node")),
    volatile_(internal(15126, "aerolith.expire_rows(regclass) -> bigint",
                       ask_catalog_strictly<"aerolith.expire_rows">,
                       "runs the row expiry job of a table now, and returns the rows deleted")),
    volatile_(internal(15130, "aerolith.fail(text) -> bigint",
                       ask_catalog_strictly<"aerolith.fail">,
                       "fails by assertion, exception, memory or recursion, for tests")),
    volatile_(internal(15131, "aerolith.fail_allocations(bigint) -> bigint",
                       ask_catalog_strictly<"aerolith.fail_allocations">,
                       "fails an allocation of this session after about so many bytes, again and "
                       "again, for tests; 0: none")),
};

}  // namespace

std::span<const FunctionSpec> cluster_functions() {
    return kClusterFunctions;
}

}  // namespace aerolith
