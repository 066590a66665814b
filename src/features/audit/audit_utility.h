#pragma once

#include <functional>
#include <string>

#include "common/result.h"
#include "parser/ast/statement.h"

namespace aerolith {

class Backend;
struct SettingSpec;

/// Returns whether the statement may change audit settings. Such a statement is recorded in every session.
bool configures_audit(const ast::Statement& statement, Backend& session);
/// Records a utility statement, calls `run`, and records the objects that have changed. Returns the result of `run`.
Result<std::string> with_audit(const ast::Statement& statement, std::string_view text,
                               Backend& session, const std::function<Result<std::string>()>& run);
/// Records that a statement or set_config() is about to change a setting of the session.
Status audit_setting(const SettingSpec& spec, const std::string& value, Backend& session);

}  // namespace aerolith
