#include "features/logical_decoding/sender/slot_decoder.h"

#include "ddl/access/disclose.h"
#include "session/state/session_context.h"
#include "session/state/session_transaction.h"

namespace aerolith {
namespace {

/// Returns an ended transaction if the session has none. An ExecContext needs one, but row filters never use it.
std::unique_ptr<Transaction> placeholder_transaction(SessionContext& session,
                                                     SessionTransaction& transaction) {
    if (transaction.is_open()) return nullptr;
    auto ended = session.process().transactions().begin(*session.process().slot);
    ended->rollback();
    return ended;
}

}  // namespace

Status MaskGuard::admit(const RelationPtr& written) {
    if (!newest_ || generation_ != session_.process().node.catalogs.generation()) {
        newest_ = TRY(session_.catalog_state().committed(generation_));
        allowed_.clear();
    }
    refusal_.reset();
    if (!written) return {};
    const RelationPtr table = newest_->relation(written->oid);
    const auto newest = session_.catalog_state().replaced_by(newest_);
    Result<bool> leaves = disclose({ValueExit::kDecoding, table ? table : written}, session_);
    if (leaves.ok()) return {};
    if (leaves.error().state() != SqlState::kInsufficientPrivilege) return leaves.take_error();
    refusal_.emplace(leaves.take_error());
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
    if (refusal_) return refusal_->clone();
    if (allowed_.contains(written)) return {};
    const Oid role = session_.current_role();
    if (const AccessChecker now(*newest_, session_.database()); !now.bypasses_row_security(role)) {
        const RelationPtr table = newest_->relation(written->oid);
        // A mask is dropped with its column, whose values remain in pending changes.
        const RelationPtr earlier = session_.catalog().relation(written->oid);
        const AccessChecker then(session_.catalog(), session_.database());
        for (const auto& [column, mask] :
             earlier ? masked_columns(*earlier, role, then) : MaskedColumns())
            if (!table || (column < table->next_column && table->column(column).dropped))
                return mask_forbids("decode the changes of", *earlier, column);
    }
    allowed_.insert(written);
    return {};
}

SlotDecoder::SlotDecoder(SessionContext& session, SessionTransaction& transaction)
    : session_(session),
      placeholder_(placeholder_transaction(session, transaction)),
      temp_(*session.parts().temp),
      evaluation_{placeholder_ ? *placeholder_ : session.transaction(),
                  {},
                  session.eval(),
                  temp_,
                  {session.row_ids()}} {}

Status SlotDecoder::open(AcquiredSlot& slot, Lsn start, const OutputOptions& options,
                         OutputSink& sink) {
    OutputPluginFactory* const make = TRY(find_output_plugin(slot.state().definition.plugin));
    const OutputContext context{session_, evaluation_, *session_.settings().hot().client_encoding,
                                guard_.emplace(session_, sink)};
    plugin_ = TRY(make(options, context));
    reader_ = TRY(slot.read(start));
    position_ = slot.state().confirmed;
    return {};
}

void SlotDecoder::end_transaction() {
    position_ = last_commit_ = end_lsn(std::exchange(current_, nullptr)->commit);
}

Result<bool> SlotDecoder::step(Timestamp limit) {
    if (!current_) {
        current_ = TRY(reader_->next_transaction(limit));
        if (!current_) {
            position_ = std::max(position_, end_lsn(reader_->resolved()));
            return false;
        }
        if (!plugin_->accepts(current_->origin))
            end_transaction();
        else if (current_->transactional)
            TRY(plugin_->begin(*current_));
    } else if (const StreamChange* change = TRY(reader_->next_change())) {
        if (catalog_ != reader_->catalog()) {
            plugin_->invalidate();
            catalog_ = reader_->catalog();
            types_ = type_versions_of(*catalog_);
        }
        TRY(guard_->admit(change->table));
        const auto historic = session_.catalog_state().replaced_by(catalog_);
        const ScopedPastTypes labels(session_.process().use, types_);
        TRY(guard_->pass(*plugin_, *current_, *change));
    } else {
        if (current_->transactional) TRY(plugin_->commit(*current_));
        end_transaction();
    }
    return true;
}

}  // namespace aerolith
