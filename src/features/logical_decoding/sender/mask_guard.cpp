#include "features/logical_decoding/sender/mask_guard.h"

#include "catalog/column_masks.h"
#include "session/state/session_context.h"

namespace aerolith {

Status MaskGuard::refresh() {
    if (!newest_ || generation_ != session_.process().node.catalogs.generation()) {
        newest_ = TRY(session_.catalog_state().committed(generation_));
        allowed_.clear();
    }
    return {};
}

Status MaskGuard::pass(OutputPlugin& plugin, const StreamTransaction& transaction,
                       const StreamChange& change) {
    const bool has_rows =
        change.kind != StreamChange::Kind::kTruncate && change.kind != StreamChange::Kind::kMessage;
    const ScopedValue<const StreamChange*> current(change_, has_rows ? &change : nullptr);
    const std::size_t buffered = plugin.buffered_bytes();
    TRY(plugin.change(transaction, change));
    return has_rows && plugin.buffered_bytes() != buffered ? check(change.table) : Status();
}

Status MaskGuard::write(const OutputMessage& message) {
    if (change_) TRY(check(change_->table));
    return sink_.write(message);
}

Status MaskGuard::check(const RelationPtr& written) {
    constexpr std::string_view kAction = "decode the changes of";
    if (allowed_.contains(written)) return {};
    const Oid role = session_.current_role();
    if (const AccessChecker now(*newest_, session_.database()); !now.bypasses_row_security(role)) {
        const RelationPtr table = newest_->relation(written->oid);
        if (table) TRY(require_no_masks(kAction, *table, role, now));
        // A mask is dropped with its column, whose values remain in pending changes.
        const RelationPtr earlier = session_.catalog().relation(written->oid);
        const AccessChecker then(session_.catalog(), session_.database());
        for (const auto& [column, mask] :
             earlier ? masked_columns(*earlier, role, then) : MaskedColumns())
            if (!table || (column < table->next_column && table->column(column).dropped))
                return mask_forbids(kAction, *earlier, column);
    }
    allowed_.insert(written);
    return {};
}

}  // namespace aerolith
