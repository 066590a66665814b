#pragma once

#include <functional>
#include <string>

#include "common/result.h"
#include "parser/ast/statement.h"

namespace aerolith {

class CatalogView;
class SessionAudit;
class SessionContext;
class SessionTransaction;
struct SettingSpec;

/// Returns whether the statement may change audit settings. Such a statement is recorded in every session.
bool configures_audit(const ast::Statement& statement, CatalogView& session);
/// Records a utility statement, calls `run`, and records the objects that have changed. Returns the result of `run`.
Result<std::string> with_audit(const ast::Statement& statement, std::string_view text,
                               SessionContext& session, SessionTransaction& transaction,
                               SessionAudit& audit,
                               const std::function<Result<std::string>()>& run);
/// Records that a function is about to change a role.
Status audit_role_change(std::string_view command, const RoleDescriptor& role,
                         std::string_view detail, SessionAudit& audit);

/// Records that a statement or set_config() is about to change a setting of the session.
Status audit_setting(const SettingSpec& spec, const std::string& value, SessionAudit& audit);
/// Fails with 55006 if `statement` renames a role that pgaudit.role names, which would end object auditing. Only a
/// superuser may drop such a role.
Status check_keeps_audit_role(const ast::Statement& statement, SessionContext& session);

}  // namespace aerolith
