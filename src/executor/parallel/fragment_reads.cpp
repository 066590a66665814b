#include "executor/parallel/fragment_reads.h"

#include "executor/filters/runtime_filter.h"
#include "executor/parallel/morsels.h"
#include "executor/rows/entry_rows.h"
#include "planner/fragment/fragment.h"

namespace aerolith {

std::vector<const PhysicalScan*> divided_scans(const ParallelScope& scope) {
    std::vector<const PhysicalScan*> scans;
    if (scope.source->kind == PlanKind::kScan)
        scans.push_back(static_cast<const PhysicalScan*>(scope.source));
    for (const PhysicalNode* node : scope.colocated)
        scans.push_back(static_cast<const PhysicalScan*>(node));
    return scans;
}

std::vector<SentFilter> export_filters(const ParallelScope& scope, std::size_t nodes,
                                       std::span<const PublishedFilter> published) {
    constexpr double kNegligibleBytes = 64 << 10;
    const std::vector<const PhysicalScan*> scans = divided_scans(scope);
    std::vector<SentFilter> sent;
    for (const PublishedFilter& each : published) {
        const auto scan = std::ranges::find(scans, each.scan);
        const std::shared_ptr<const RuntimeFilter> filter = each.filter.lock();
        if (scan == scans.end() || !filter || filter->bytes() > kMaxShippedBytes ||
            static_cast<double>(filter->bytes() * nodes) >
                kNegligibleBytes + each.scan->rows * row_bytes(each.scan->types))
            continue;
        sent.push_back(
            {static_cast<std::uint32_t>(scan - scans.begin()), each.slot, filter->encode()});
    }
    return sent;
}

Result<std::optional<std::string>> export_view(const ParallelScope& scope, ExecContext& context) {
    Transaction& transaction = context.transaction;
    const std::optional<std::string> none;
    if (transaction.changes_catalog()) return none;
    std::vector<KeySpan> spans;
    for (const PhysicalScan* scan : divided_scans(scope)) {
        const RelationDescriptor& table = *scan->table;
        // Other nodes do not report which rows the entries of an index have led them to.
        if (scan->index && (transaction.must_track_reads() || may_have_reused_keys(table, context)))
            return none;
        for (const IndexId storage :
             {table.storage, table.overflow, scan->index ? scan->index->storage : 0})
            if (storage != 0) spans.push_back(KeySpan::of_prefix(index_prefix(storage)));
    }
    return transaction.export_view(context.snapshot, spans);
}

Status note_remote_reads(const ParallelScope& scope, const KeySpan& span, ExecContext& context) {
    if (!context.transaction.must_track_reads()) return {};
    for (const PhysicalScan* scan : divided_scans(scope))
        TRY(context.transaction.note_read(
            context.snapshot, scan == scope.source ? span : same_slots(span, *scan->table)));
    return {};
}

}  // namespace aerolith
