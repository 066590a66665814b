#include "features/audit/ledger_drop.h"

#include "ddl/alter_table/table_rewrite.h"
#include "features/ledger/ledger_access.h"
#include "security/base64.h"
#include "txn/transaction_manager.h"

namespace aerolith {
namespace {

/// Returns the description of the ledger's final state, or an empty string if it has no entries.
Result<std::string> take_over_audit_log(Oid database, StatementContext& session) {
    TransactionManager& transactions = session.storage().transactions();
    Transaction& transaction = session.transaction();
    CancelToken& cancel = session.cancel_token();
    TRY(transactions.catch_up(cancel));
    // Excludes scheduled checkpoints, which would leave rows behind.
    for (const LedgerRow row : {LedgerRow::kSize, LedgerRow::kCheckpoint})
        TRY(transaction.lock_row(ledger_key(database, row), RowLockMode::kUpdate));
    const LatestRowsSnapshot newest(session);
    LedgerStore ledger(transaction, newest.snapshot(), database, cancel);
    TRY(ledger.scan({kAuditLedgerTable}, [&](const LedgerEntry& entry) {
        return append_ledger_record(entry.kind, entry.table, entry.role, entry.fields, transaction);
    }));
    const auto [id, tree] = TRY(ledger.summarize());
    if (tree.size == 0) return std::string();
    return fmt::format("ledger {} size {} root {}", base64_encode(bytes_of(id)), tree.size,
                       base64_encode(bytes_of(tree.root)));
}

}  // namespace

Status record_ledger_drop(const DatabaseDescriptor& dropped, SessionContext& session,
                          SessionAudit& audit) {
    Result<std::string> state = take_over_audit_log(dropped.oid, session);
    // It must remain possible to drop a corrupt database.
    if (!state.ok() && state.error().state() != SqlState::kDataCorrupted) return state.take_error();
    AuditRecord record{.command = "DROP LEDGER",
                       .object_type = "database",
                       .object_name = dropped.name,
                       .object = dropped.oid,
                       .detail = state.ok() ? *state : std::string(state.error().message())};
    if (record.detail.empty()) return {};
    if (!audit.is_on()) audit.begin_statement(session.frame().utility_text);
    TRY(audit.describe(record));
    return append_audit_record(record, session.transaction());
}

}  // namespace aerolith
