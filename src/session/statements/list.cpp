#include "session/statements/session_statements.h"

namespace aerolith {
namespace {

/// The shared state that a statement depends on: the catalog, only the roles, or neither.
enum class Looks : std::uint8_t { kAtCatalog, kAtRoles, kAtSession };

struct SessionStatementEntry {
    ast::StatementKind kind;
    SessionStatementHandler handler;
    Looks looks = Looks::kAtCatalog;
};

/// Returns whether SET or SHOW of this setting depends on what the current role may do.
bool depends_on_roles(const ast::Statement& statement, SessionSettings& settings) {
    const auto* show = statement.try_as<ast::ShowStatement>();
    const std::string_view name = show ? show->name : statement.as<ast::SetStatement>().name;
    if (!show && (name == "role" || name == "session_authorization")) return true;
    const SettingSpec* spec = find_setting(name);
    if (!spec || settings.hot().reads_without_leader) return false;
    return show ? is_restricted(*spec) : spec->context == SettingContext::kSuperuser;
}

constexpr SessionStatementEntry kSessionStatements[] = {
    {ast::StatementKind::kSet, execute_set, Looks::kAtRoles},
    {ast::StatementKind::kAlterSystem, execute_alter_system},
    {ast::StatementKind::kShow, execute_show, Looks::kAtRoles},
    {ast::StatementKind::kPrepare, execute_prepare},
    {ast::StatementKind::kExecute, execute_execute},
    {ast::StatementKind::kDeallocate, execute_deallocate, Looks::kAtSession},
    {ast::StatementKind::kDeclareCursor, execute_declare_cursor},
    {ast::StatementKind::kFetch, execute_fetch},
    {ast::StatementKind::kClosePortal, execute_close, Looks::kAtSession},
    {ast::StatementKind::kDiscard, execute_discard},
    {ast::StatementKind::kCopy, execute_copy},
    {ast::StatementKind::kExplain, execute_explain},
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
    if (const SessionStatementEntry* entry = find_entry(kind)) return entry->handler;
    const FeatureStatement* added = find_feature_statement(kind);
    return added ? added->handler : nullptr;
}

bool needs_newest_catalog(const ast::Statement& statement, Backend& session) {
    const SessionStatementEntry* entry = find_entry(statement.kind);
    if (!entry || entry->looks == Looks::kAtCatalog) return true;
    return entry->looks == Looks::kAtRoles && depends_on_roles(statement, session.settings());
}

}  // namespace aerolith
