#include "features/logical_decoding/sender/slot_decoder.h"

#include "ddl/access/disclose.h"
#include "ddl/access/dropped_columns.h"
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

Status MaskGuard::admit(const RelationPtr& written, const Catalog& then) {
    if (!newest_ || generation_ != session_.process().node.catalogs.generation())
        newest_ = TRY(session_.catalog_state().committed(generation_));
    refusal_.reset();
    if (!written) return {};
    const auto newest = session_.catalog_state().replaced_by(newest_);
    const auto admit_all = [&]() -> Status {
        if (const RelationPtr table = newest_->relation(written->oid))
            TRY(disclose({ValueExit::kDecoding, table}, session_));
        return disclose_dropped_columns(ValueExit::kDecoding, written->oid, then, session_);
    };
    Status admitted = admit_all();
    if (admitted.ok() || admitted.error().state() != SqlState::kInsufficientPrivilege)
        return admitted;
    refusal_.emplace(admitted.take_error());
    return {};
}

Status MaskGuard::pass(OutputPlugin& plugin, const StreamTransaction& transaction,
                       const StreamChange& change) {
    const bool has_rows =
        change.kind != StreamChange::Kind::kTruncate && change.kind != StreamChange::Kind::kMessage;
    const ScopedValue<const StreamChange*> current(change_, has_rows ? &change : nullptr);
    const std::size_t buffered = plugin.buffered_bytes();
    TRY(plugin.change(transaction, change));
    return has_rows && plugin.buffered_bytes() != buffered ? check() : Status();
}

Status MaskGuard::write(const OutputMessage& message) {
    if (change_) TRY(check());
    return sink_.write(message);
}

Status MaskGuard::check() const {
    if (refusal_) return refusal_->clone();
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
        TRY(guard_->admit(change->table, *catalog_));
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
