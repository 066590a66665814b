#pragma once

#include "functions/eval_context.h"
#include "parser/ast/node.h"
#include "types/type_info.h"

namespace aerolith {

/// Returns the replacement for abstime, reltime or tinterval, which dumps of PostgreSQL 11 and older can name, and warns
/// about it. The replacement reads the dumped values. Returns null for any other name.
inline const TypeInfo* replace_removed_type(const ast::ObjectName& name, EvalContext& eval) {
    if (name.qualified() && name.parts[0] != "pg_catalog") return nullptr;
    // A range type would reject the format of tinterval, and a start that follows the end.
    const Oid oid = name.base() == "abstime"     ? type_oid::kTimestamptz
                    : name.base() == "reltime"   ? type_oid::kInterval
                    : name.base() == "tinterval" ? type_oid::kText
                                                 : kInvalidOid;
    if (oid == kInvalidOid) return nullptr;
    const TypeInfo& successor = type_info(oid);
    Diagnostic warning;
    warning.severity = Severity::kWarning;
    warning.state = SqlState::kWarning;
    warning.message = fmt::format("type \"{}\" was removed in PostgreSQL 12; using {} instead",
                                  name.base(), successor.sql_name);
    warning.detail =
        oid == type_oid::kText
            ? "Values keep their text, and compare as strings. Convert them to tstzrange."
            : "New values keep fractions of a second, and cannot be cast to or from integer.";
    eval.notice(std::move(warning));
    return &successor;
}

}  // namespace aerolith
