#pragma once

#include "parser/ast/option.h"
#include "parser/ast/setting.h"
#include "parser/ast/statement.h"

namespace aerolith::ast {

struct CreateDatabaseStatement : StatementOf<StatementKind::kCreateDatabase> {
    std::string_view name;
    /// Options such as owner, template and encoding. An option set to DEFAULT has the type Option::Type::kNone.
    List<Option> options;
    const Expr* as_of = nullptr;  ///< The time in AS OF SYSTEM TIME; null if omitted.
};

/// ALTER DATABASE with either a list of options or one SET or RESET. RENAME and OWNER TO are separate statements
/// (alter_object.h).
struct AlterDatabaseStatement : StatementOf<StatementKind::kAlterDatabase> {
    std::string_view name;
    List<Option> options;
    const SetStatement* set = nullptr;
    bool refresh_collation_version = false;
};

struct DropDatabaseStatement : StatementOf<StatementKind::kDropDatabase> {
    std::string_view name;
    bool if_exists = false;
    bool force = false;
};

}  // namespace aerolith::ast
