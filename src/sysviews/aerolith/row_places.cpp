#include "session/system_view_context.h"
#include "sysviews/aerolith/shown_keys.h"
#include "sysviews/row_builder.h"
#include "sysviews/sources.h"
#include "txn/node/cluster_node.h"
#include "txn/placement/group_placement.h"

namespace aerolith {

/// Returns the part of `keys` that each of the `relations`, by key prefix, occupies.
static std::vector<KeySpan> spans_of_relations(const KeySpan& keys,
                                               const std::map<std::string, Oid>& relations) {
    std::vector<KeySpan> spans;
    for (auto each = relations.lower_bound(keys.start.substr(0, sizeof(IndexId)));
         each != relations.end() && each->first < keys.end; ++each)
        spans.push_back(
            {std::max(keys.start, each->first), std::min(keys.end, prefix_end(each->first))});
    return spans;
}

/// Lists the key ranges that are not replicated to every node, with one row for each node that stores a range.
Status produce_row_places(SystemViewContext& context, RowBuilder& row) {
    ClusterNode* cluster = context.session.storage().cluster();
    if (!cluster) return {};
    const ShownKeys keys(context.session);
    const std::vector<SliceReplicas> ranges =
        TRY(list_slice_replicas(cluster->transactions().groups()));
    const std::map<std::string, Oid> relations = relations_by_prefix(context.session.catalog());
    for (const SliceReplicas& range : ranges) {
        for (const KeySpan& span :
             range.has_rule ? std::vector{range.span} : spans_of_relations(range.span, relations)) {
            for (const SliceReplicas::Holder& holder : range.holders) {
                keys.set_relation(row, span.start);
                keys.set_key(row, "start_key", span.start);
                keys.set_key(row, "end_key", span.end);
                row.set("replicas", range.replicas)
                    .set("placement", to_string(range.labels))
                    .set("node", holder.node)
                    .set("state", holder.state);
                TRY(row.emit());
            }
        }
    }
    return {};
}

}  // namespace aerolith
