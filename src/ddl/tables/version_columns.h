#pragma once

#include "ddl/statement_context.h"
#include "planner/bind/stored/row_system_columns.h"

namespace aerolith {

/// Warns if a new policy or trigger condition reads a system column whose meaning differs from that in PostgreSQL.
inline void warn_of_version_columns(const BoundTree& condition, StatementContext& context) {
    for (const SystemColumn& column : kSystemColumns) {
        if (column.number == kCtidColumn || column.number == kTableOidColumn ||
            !reads_system_column(&condition, column))
            continue;
        context.notice(Severity::kWarning,
                       "system column \"{}\" is {}, and does not identify a transaction or command",
                       column.name, column.number == kXminColumn ? "a checksum of the row" : "0");
    }
}

}  // namespace aerolith
