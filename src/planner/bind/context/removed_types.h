#pragma once

#include "functions/eval_context.h"
#include "parser/ast/node.h"
#include "types/type_info.h"

namespace aerolith {

/// Returns the successor of abstime or reltime, which dumps of PostgreSQL 11 and older can name, and warns about the
/// replacement. The successor reads the dumped values. Returns null for any other name.
inline const TypeInfo* replace_removed_type(const ast::ObjectName& name, EvalContext& eval) {
    if (name.qualified() && name.parts[0] != "pg_catalog") return nullptr;
    if (name.base() != "abstime" && name.base() != "reltime") return nullptr;
    const TypeInfo& successor =
        type_info(name.base() == "abstime" ? type_oid::kTimestamptz : type_oid::kInterval);
    Diagnostic warning;
    warning.severity = Severity::kWarning;
    warning.state = SqlState::kWarning;
    warning.message = fmt::format("type \"{}\" was removed in PostgreSQL 12; using {} instead",
                                  name.base(), successor.sql_name);
    warning.detail =
        "New values keep fractions of a second, and cannot be cast to or from integer.";
    eval.notice(std::move(warning));
    return &successor;
}

}  // namespace aerolith
