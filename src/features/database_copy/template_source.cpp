#include "features/database_copy/template_source.h"

#include "backup/cluster_contents.h"
#include "session/state/session_context.h"
#include "storage/mvcc/ledger_keys.h"

namespace aerolith {

Result<DatabaseImage> TemplateSource::read_image(SessionContext& session) {
    Transaction& transaction = session.transaction();
    snapshot_ = TRY(transaction.begin_statement());
    transaction.pin(snapshot_);
    RowBuffer row;
    if (!TRY(transaction.get(snapshot_,
                             session.store().descriptor_key(ObjectClass::kDatabase, database_->oid),
                             row)))
        return error(SqlState::kInvalidCatalogName, "template database \"{}\" does not exist",
                     database_->name);
    DatabaseImage image{TRY(decode_database(row.view()))};
    TRY(scan_entries(transaction, snapshot_, keys_of_database(kDescriptorIndex, database_->oid),
                     session.cancel_token(),
                     [&](std::string_view key, std::string_view bytes) -> Result<bool> {
                         TRY(image.add_row(key, bytes));
                         return true;
                     }));
    TRY(read_sequences(image, session));
    return image;
}

/// Sequences have no versions. Their state after the snapshot is at least as far as every value in
/// the rows, unless a session that has connected meanwhile has dropped or restarted the sequence.
Status TemplateSource::read_sequences(DatabaseImage& image, SessionContext& session) const {
    const CatalogStore store(session.transaction(), database_->oid);
    std::vector<std::string> keys;
    for (const RelationDescriptor& relation : image.relations) {
        if (!relation.sequence || relation.temporary) continue;
        TRY(session.cancel_token().check());
        const std::int64_t first = relation.sequence->restart.value_or(relation.sequence->start);
        const SequenceState state = TRY(session.storage().sequences().state(
            {relation.oid, relation.sequence->generation}, {.start = first}));
        if (state.is_called || state.last_value != first) image.sequences[relation.oid] = state;
        keys.push_back(store.descriptor_key(ObjectClass::kRelation, relation.oid));
    }
    if (!keys.empty()) TRY(session.storage().transactions().catch_up(session.cancel_token()));
    for (const std::string& key : keys)
        if (TRY(session.transaction().changed_since(snapshot_, key)))
            return error(SqlState::kObjectInUse,
                         "source database \"{}\" is being accessed by other users", database_->name)
                .detail("Another session has altered or dropped a sequence.");
    return {};
}

Status TemplateSource::read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                                    SessionContext& session) {
    bool has_ledger = false;
    for (const KeySpan& span : spans) {
        // The commit group of the blocks may be down, which must not stop the copy of a database without any.
        if (!has_ledger && load_big<std::uint32_t>(span.start.data()) == kLedgerBlockIndex)
            continue;
        TRY(scan_entries(session.transaction(), snapshot_, span, session.cancel_token(),
                         [&](std::string_view key, std::string_view row) -> Result<bool> {
                             has_ledger |= key.starts_with(kLedgerIndexPrefix);
                             TRY(sink(key, row, PutKind::kInsertNew));
                             return true;
                         }));
    }
    return {};
}

}  // namespace aerolith
