#include "session/backend/statement_list.h"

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
    {ast::StatementKind::kSet, with_components<execute_set>, Looks::kAtRoles},
    {ast::StatementKind::kAlterSystem, with_components<execute_alter_system>},
    {ast::StatementKind::kShow, with_components<execute_show>, Looks::kAtRoles},
    {ast::StatementKind::kPrepare, with_components<execute_prepare>},
    {ast::StatementKind::kExecute, with_components<execute_execute>},
    {ast::StatementKind::kDeallocate, with_components<execute_deallocate>, Looks::kAtSession},
    {ast::StatementKind::kDeclareCursor, with_components<execute_declare_cursor>},
    {ast::StatementKind::kFetch, with_components<execute_fetch>},
    {ast::StatementKind::kClosePortal, with_components<execute_close>, Looks::kAtSession},
    {ast::StatementKind::kDiscard, with_components<execute_discard>},
    {ast::StatementKind::kCopy, with_components<execute_copy>},
    {ast::StatementKind::kExplain, with_components<execute_explain>},
    {ast::StatementKind::kJob, with_components<execute_job>},
    {ast::StatementKind::kLock, with_components<execute_lock>},
    {ast::StatementKind::kNotify, with_components<execute_notify>},
    {ast::StatementKind::kListen, with_components<execute_listen>, Looks::kAtSession},
    {ast::StatementKind::kUnlisten, with_components<execute_unlisten>, Looks::kAtSession},
    {ast::StatementKind::kDo, with_components<execute_do>},
    {ast::StatementKind::kCall, with_components<execute_call>},
    {ast::StatementKind::kSetConstraints, with_components<execute_set_constraints>},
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

bool needs_newest_catalog(const ast::Statement& statement, SessionSettings& settings) {
    const SessionStatementEntry* entry = find_entry(statement.kind);
    if (!entry || entry->looks == Looks::kAtCatalog) return true;
    return entry->looks == Looks::kAtRoles && depends_on_roles(statement, settings);
}

}  // namespace aerolith
