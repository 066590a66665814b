#include "executor/parallel/fragment_reads.h"

#include "executor/parallel/morsels.h"
#include "executor/rows/entry_rows.h"

namespace aerolith {
namespace {

/// The scans of a partitioned join belong to the fragments of its sides.
std::vector<const PhysicalScan*> scans_of(const ParallelScope& scope) {
    std::vector<const PhysicalScan*> scans;
    if (scope.source->kind == PlanKind::kScan)
        scans.push_back(static_cast<const PhysicalScan*>(scope.source));
    for (const PhysicalNode* node : scope.colocated)
        scans.push_back(static_cast<const PhysicalScan*>(node));
    return scans;
}

}  // namespace

Result<std::optional<std::string>> export_view(const ParallelScope& scope, ExecContext& context) {
    Transaction& transaction = context.transaction;
    const std::optional<std::string> none;
    if (transaction.changes_catalog()) return none;
    std::vector<KeySpan> spans;
    for (const PhysicalScan* scan : scans_of(scope)) {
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
    for (const PhysicalScan* scan : scans_of(scope))
        TRY(context.transaction.note_read(
            context.snapshot, scan == scope.source ? span : same_slots(span, *scan->table)));
    return {};
}

}  // namespace aerolith
