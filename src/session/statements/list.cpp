#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

/// What a statement has to do with the catalog.
enum class Looks : std::uint8_t { kAtCatalog, kAtRoles, kAtSession };

struct SessionStatementEntry {
    ast::StatementKind kind;
    SessionStatementHandler handler;
    Looks looks = Looks::kAtCatalog;
};

bool names_role(const ast::Statement& statement) {
    const std::string_view name = statement.as<ast::SetStatement>().name;
    return name == "role" || name == "session_authorization";
}

constexpr SessionStatementEntry kSessionStatements[] = {
    {ast::StatementKind::kSet, execute_set, Looks::kAtRoles},
    {ast::StatementKind::kAlterSystem, execute_alter_system},
    {ast::StatementKind::kShow, execute_show, Looks::kAtSession},
    {ast::StatementKind::kPrepare, execute_prepare},
    {ast::StatementKind::kExecute, execute_execute},
    {ast::StatementKind::kDeallocate, execute_deallocate, Looks::kAtSession},
    {ast::StatementKind::kDeclareCursor, execute_declare_cursor},
    {ast::StatementKind::kFetch, execute_fetch},
    {ast::StatementKind::kClosePortal, execute_close, Looks::kAtSession},
    {ast::StatementKind::kDiscard, execute_discard},
    {ast::StatementKind::kCopy, execute_copy},
    {ast::StatementKind::kExplain, execute_explain},
    {ast::StatementKind::kBackup, execute_backup},
    {ast::StatementKind::kUndrop, execute_undrop},
    {ast::StatementKind::kJob, execute_job},
    {ast::StatementKind::kLock, execute_lock},
    {ast::StatementKind::kNotify, execute_notify},
    {ast::StatementKind::kListen, execute_listen, Looks::kAtSession},
    {ast::StatementKind::kUnlisten, execute_unlisten, Looks::kAtSession},
    {ast::StatementKind::kDo, execute_do},
    {ast::StatementKind::kCall, execute_call},
    {ast::StatementKind::kSetConstraints, execute_set_constraints},
};

const SessionStatementEntry* find_entry(ast::StatementKind kind) {
    const auto* found = std::ranges::find(kSessionStatements, kind, &SessionStatementEntry::kind);
    return found == std::end(kSessionStatements) ? nullptr : found;
}

}  // namespace

SessionStatementHandler find_session_statement(ast::StatementKind kind) {
    const SessionStatementEntry* entry = find_entry(kind);
    return entry ? entry->handler : nullptr;
}

bool needs_newest_catalog(const ast::Statement& statement) {
    const SessionStatementEntry* entry = find_entry(statement.kind);
    if (!entry || entry->looks == Looks::kAtCatalog) return true;
    return entry->looks == Looks::kAtRoles && names_role(statement);
}

}  // namespace aerolith
