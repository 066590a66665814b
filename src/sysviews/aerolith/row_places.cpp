#include "session/system_view_context.h"
#include "sysviews/aerolith/shown_keys.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/groups/group_placement.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

/// Lists the key ranges that are not replicated to every node, with one row for each node that stores a range.
Status produce_row_places(SystemViewContext& context, const VirtualTable::Emit& emit) {
    ClusterNode* cluster = context.session.storage().cluster();
    CommitGroups* groups = cluster ? cluster->transactions().groups() : nullptr;
    if (!groups) return {};
    RowBuilder row("aerolith", "row_places", emit);
    const ShownKeys keys(context.session);
    const std::vector<SliceReplicas> ranges = TRY(list_slice_replicas(*groups));
    for (const SliceReplicas& range : ranges) {
        for (const SliceReplicas::Holder& holder : range.holders) {
            keys.set_relation(row, range.span.start);
            keys.set_key(row, "start_key", range.span.start);
            keys.set_key(row, "end_key", range.span.end);
            row.set("replicas", range.replicas)
                .set("placement", to_string(range.labels))
                .set("node", holder.node)
                .set("state", holder.state);
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace aerolith
