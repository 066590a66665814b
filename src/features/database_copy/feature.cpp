#include "session/feature.h"
#include "backup/cluster_contents.h"
#include "ddl/access/disclose.h"
#include "ddl/objects/database.h"
#include "features/support/databases/copy_database.h"
#include "features/support/databases/database_source.h"
#include "session/routines/routine_calls.h"
#include "session/state/session_context.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"
#include "storage/mvcc/ledger_keys.h"
#include "txn/writes/storage_meter.h"

namespace aerolith {

namespace {

/// The template of CREATE DATABASE: a database of this cluster, read at one snapshot and without locks.
class TemplateSource final : public DatabaseSource {
  public:
    TemplateSource(DatabasePtr database, DatabaseDescriptor copy)
        : database_(std::move(database)), copy_(std::move(copy)) {}

    Result<DatabaseImage> read_image(SessionContext& session) override {
        Transaction& transaction = session.transaction();
        snapshot_ = TRY(transaction.begin_statement());
        transaction.pin(snapshot_);
        RowBuffer row;
        if (!TRY(transaction.get(
                snapshot_, session.store().descriptor_key(ObjectClass::kDatabase, database_->oid),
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
        if (StorageMeter* meter = transaction.session().storage_meter)
            TRY(meter->charge_copy(transaction, copy_, database_->oid, snapshot_.timestamp));
        return image;
    }

    Result<Oid> map_role(Oid role) const override { return role; }

    Status read_entries(std::span<const KeySpan> spans, const EntrySink& sink,
                        SessionContext& session) override {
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

  private:
    /// Sequences have no versions. Their state after the snapshot is at least as far as every value in
    /// the rows, unless a session that has connected meanwhile has dropped or restarted the sequence.
    Status read_sequences(DatabaseImage& image, SessionContext& session) const {
        const CatalogStore store(session.transaction(), database_->oid);
        std::vector<std::string> keys;
        for (const RelationDescriptor& relation : image.relations) {
            if (!relation.sequence || relation.temporary) continue;
            TRY(session.cancel_token().check());
            const std::int64_t first =
                relation.sequence->restart.value_or(relation.sequence->start);
            const SequenceState state = TRY(session.storage().sequences().state(
                {relation.oid, relation.sequence->generation}, {.start = first}));
            if (state.is_called || state.last_value != first) image.sequences[relation.oid] = state;
            keys.push_back(store.descriptor_key(ObjectClass::kRelation, relation.oid));
        }
        if (!keys.empty()) TRY(session.storage().transactions().catch_up(session.cancel_token()));
        for (const std::string& key : keys)
            if (TRY(session.transaction().changed_since(snapshot_, key)))
                return error(SqlState::kObjectInUse,
                             "source database \"{}\" is being accessed by other users",
                             database_->name)
                    .detail("Another session has altered or dropped a sequence.");
        return {};
    }

    const DatabasePtr database_;
    const DatabaseDescriptor copy_;
    Snapshot snapshot_;  // pinned until the session's transaction ends
};

/// Makes the copy as audited as its source, although PostgreSQL copies no settings. Fails with 42501 if the source has
/// audit settings for single roles, unless a superuser copies it.
Status keep_audit_settings(const DatabaseDescriptor& source, DatabaseDescriptor& copy,
                           SessionContext& session) {
    const auto is_of_audit = [](std::string_view setting) {
        return setting.starts_with("pgaudit.");
    };
    std::ranges::copy_if(source.settings, std::back_inserter(copy.settings), is_of_audit);
    if (session.roles().is_superuser()) return {};
    for (const auto& [oid, role] : session.catalog().roles())
        for (const auto& [database, settings] : role->settings)
            if (database == source.oid && std::ranges::any_of(settings, is_of_audit))
                return error(SqlState::kInsufficientPrivilege,
                             "permission denied to copy database \"{}\"", source.name)
                    .detail(fmt::format("The copy would lack the audit settings of role \"{}\".",
                                        role->name))
                    .hint(
                        "A superuser can copy the database, or move the settings to it with ALTER "
                        "DATABASE.");
    return {};
}

Result<std::string> execute_create_database(const ast::Statement& syntax, SessionContext& session) {
    const std::string command = "CREATE DATABASE";
    TRY(require_writable(command, session));
    // The copy commits on its own, so an enclosing statement could not roll it back.
    if (session.call_stack().is_running())
        return error(SqlState::kActiveSqlTransaction, "{} cannot be executed from a function",
                     command);
    NewDatabase checked =
        TRY(check_create_database(syntax.as<ast::CreateDatabaseStatement>(), session));
    TRY(keep_audit_settings(*checked.source, checked.database, session));
    TRY(disclose({ValueExit::kCopy}, session));
    // Earlier statements of a pipeline, such as DROP DATABASE, may hold locks that the copy needs.
    if (session.transaction().has_writes()) TRY(session.next_transaction());
    // The sessions of background jobs have no client address, and do not prevent a copy.
    const auto count_clients = [&]() -> Result<int> {
        return static_cast<int>(std::ranges::count_if(
            session.parts().cluster_sessions.list(session.cancel_token()),
            [&](const ActivityRecord& other) {
                return other.database == checked.source->oid && !other.client_address.empty() &&
                       other.process_id != session.process().id;
            }));
    };
    TRY(await_unused(*checked.source, "source database", count_clients, session));
    TemplateSource source(checked.source, checked.database);
    TRY(copy_database(source, std::move(checked.database), command, session));
    return command;
}

}  // namespace

Feature database_copy_feature() {
    return {.statements = {{.kind = ast::StatementKind::kCreateDatabase,
                            .handler = with_components<execute_create_database>,
                            .is_ddl = true}}};
}

}  // namespace aerolith
