#include "session/feature.h"
#include "ddl/alter_table/table_rewrite.h"
#include "extensions/extensions.h"
#include "extensions/support/definitions.h"
#include "features/audit/audit_access.h"
#include "features/audit/audit_notices.h"
#include "features/audit/audit_utility.h"
#include "features/audit/node_audit.h"
#include "features/audit/session_audit.h"
#include "features/support/ledger_access.h"
#include "security/base64.h"
#include "session/routines/routine_calls.h"
#include "session/state/session_context.h"
#include "txn/transaction_manager.h"

namespace aerolith {

std::span<const SetFunctionSpec> audit_sets();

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

/// Prepares the deletion of a database's ledger, unless it is empty. Adds its audit records, and a record with its final
/// size and root hash, to the session's transaction, and thus to the ledger of the session's database.
/// REQUIRES: the dropped database has no sessions.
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

class AuditHooks final : public SessionHooks {
  public:
    AuditHooks(SessionContext& session, SessionTransaction& transaction)
        : audit(session, transaction), session_(session), transaction_(transaction) {}

    Status start(bool has_client) override {
        return has_client ? audit.start() : audit.start_job();
    }
    void begin_statement(std::string_view text) override {
        if (audit.is_on()) audit.begin_statement(text);
    }
    void on_error(const Error& failure) override { audit.write_denial(failure); }
    Status before_query(const Prepared& prepared, const Error* denial) override {
        if (!audit.is_on()) return {};
        return denial ? before_access(prepared.accesses, denial)
                      : audit_query(prepared, session_, audit);
    }
    Status before_access(std::span<const RelationAccess> accesses, const Error* denial) override {
        if (!audit.is_on()) return {};
        const bool is_nested = session_.call_stack().is_running();
        if (!denial)
            return audit_relations(accesses, session_, audit,
                                   is_nested ? session_.frame().utility_text : "");
        audit_denied_access(*denial, accesses, session_, audit);
        return {};
    }
    Status before_bulk_access(BulkAccess kind, std::string_view command) override {
        return audit_bulk_access(
            kind == BulkAccess::kWrite ? AuditClass::kWrite : AuditClass::kMisc, command, audit);
    }
    Status before_disclosures(std::span<const Disclosure> disclosures) override {
        return audit.is_on() ? audit_disclosures(disclosures, audit) : Status();
    }
    Status before_call(Oid routine) override {
        return audit.is_on() ? audit_call(routine, session_, audit) : Status();
    }
    Result<std::string> around_utility(const ast::Statement& statement, std::string_view text,
                                       const Next& next) override {
        const bool is_audited = audit.is_on() || configures_audit(statement, session_);
        Result<std::string> tag =
            is_audited ? with_audit(statement, text, session_, transaction_, audit, next) : next();
        // Records a change of the audit settings, even if no statement follows.
        if (tag.ok() && statement.kind == ast::StatementKind::kSet) TRY(audit.settings());
        return tag;
    }
    Result<std::string> around_ddl(const ast::Statement& statement, std::string_view,
                                   const Next& next) override {
        // The statement's own errors, such as a missing privilege, come first.
        Status kept = check_keeps_audit_role(statement, session_);
        std::string tag = TRY(next());
        TRY(std::move(kept));
        return tag;
    }
    Status before_role_change(std::string_view command, const RoleDescriptor& role,
                              std::string_view detail) override {
        return audit.is_on() ? audit_role_change(command, role, detail, audit) : Status();
    }
    Status before_drop_database(const DatabaseDescriptor& database) override {
        return record_ledger_drop(database, session_, audit);
    }
    Status before_setting(const SettingSpec& spec, const std::string& value) override {
        const bool is_requested = transaction_.is_open() && !session_.settings().is_restoring();
        if (is_requested) warn_of_audit_setting(spec.name, value, session_);
        if (is_audit_setting(spec.name))
            audit.invalidate_settings();
        else if (audit.is_on() && is_requested)
            TRY(audit_setting(spec, value, audit));
        return {};
    }
    void on_stored_setting(std::string_view name, std::string_view value) override {
        warn_of_audit_setting(name, value, session_);
    }
    Status before_commit(bool) override { return audit.before_commit(); }
    void end_savepoint(std::size_t position, bool keeps) override {
        audit.end_savepoint(position, keeps);
    }
    void end_transaction() override { audit.end_transaction(); }

    SessionAudit audit;

  private:
    SessionContext& session_;
    SessionTransaction& transaction_;
};

/// The audit log is built in (docs/guides/audit.md). The extension has no objects; it lets scripts and dumps
/// create it.
BuiltInExtension pgaudit_extension() {
    BuiltInExtension extension{"pgaudit", "1.7", "audit log, configured by the pgaudit settings"};
    extension.trusted = false;
    return extension;
}

Status check_audit_setting(std::string_view name, std::string_view value) {
    if (name == "pgaudit.log") TRY(AuditClasses::parse(value));
    return {};
}

}  // namespace

Feature audit_feature() {
    return {.set_functions = {audit_sets()},
            .extensions = {pgaudit_extension},
            .node_hooks = make_node_hooks<NodeAudit>,
            .session_hooks = make_session_hooks<AuditHooks, SessionContext, SessionTransaction>,
            .check_setting = check_audit_setting};
}

}  // namespace aerolith
