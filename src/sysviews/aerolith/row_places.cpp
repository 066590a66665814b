#include "security/digest.h"
#include "session/system_view_context.h"
#include "sysviews/aerolith/relations_by_prefix.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/cluster_node.h"

namespace aerolith {

namespace {

std::string_view state_of(const RowHolder& holder) {
    if (holder.fills) return "is given them";
    return holder.leaves ? "has them until others do" : "has them";
}

}  // namespace

/// Rows that not all nodes have; one line for each node that has them.
Status produce_row_places(SystemViewContext& context, const VirtualTable::Emit& emit) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    RowBuilder row("aerolith", "row_places", emit);
    const auto relations = relations_by_prefix(context.session.catalog());
    const auto ranges = cluster->rows().placement().ranges();
    for (const PlacedRange& range : *ranges) {
        const auto relation = relations.find(range.span.start.substr(0, sizeof(IndexId)));
        for (const RowHolder& holder : range.holders) {
            if (relation != relations.end()) row.set("relation", relation->second);
            row.set("start_key", "\\x" + to_hex(range.span.start))
                .set("end_key", "\\x" + to_hex(range.span.end))
                .set("replicas", range.replicas)
                .set("placement", to_string(range.labels))
                .set("node", holder.node)
                .set("state", state_of(holder));
            TRY(row.emit());
        }
    }
    return {};
}

}  // namespace aerolith
