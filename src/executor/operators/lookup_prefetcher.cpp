#include "executor/operators/lookup_prefetcher.h"

#include "executor/operators/key_range.h"

namespace aerolith {

LookupPrefetcher::LookupPrefetcher(const PhysicalNode& inner, ExecContext& context)
    : context_(context) {
    const PhysicalNode* node = &inner;
    while (node->children.size() == 1) node = node->children[0].get();
    if (node->kind != PlanKind::kScan) return;
    const auto& scan = static_cast<const PhysicalScan&>(*node);
    if (scan.unique_lookup &&
        (may_be_remote(*scan.table) || context.transaction.has_commit_groups()))
        scan_ = &scan;
}

Status LookupPrefetcher::get(std::size_t rows,
                             const std::function<void(std::size_t row)>& set_row) {
    rows_.clear(context_.snapshot.timestamp);
    std::vector<std::string> keys;
    for (std::size_t row = 0; row < rows; ++row) {
        set_row(row);
        // Ignore errors: the query may never reach this row, and raises the error itself if it does.
        Result<std::string> key = lookup_key(*scan_, context_);
        if (!key.ok()) break;
        if (!key->empty()) keys.push_back(std::move(key).value());
    }
    TRY(context_.transaction.prefetch_remote_rows(context_.snapshot, keys, rows_));
    if (!scan_->index) return {};
    const TableFormatPtr format = table_format(scan_->table);
    std::vector<std::string> row_keys;
    RowBuffer entry;
    for (const std::string& key : keys) {
        if (TRY(context_.transaction.get(context_.snapshot, key, entry, &rows_)))
            row_keys.push_back(TRY(format->row_key_of(key, entry.view())));
    }
    return context_.transaction.prefetch_remote_rows(context_.snapshot, std::move(row_keys), rows_);
}

}  // namespace aerolith
