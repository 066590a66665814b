#pragma once

#include "ddl/statement_context.h"
#include "parser/ast/option.h"

namespace aerolith {

/// Returns whether the option is TimescaleDB's name for `incremental`.
inline bool is_continuous_option(const ast::Option& option) {
    return option.name_space == "timescaledb" && option.name == "continuous";
}

/// Applies the options `incremental` and `timezone` if `changed` names one: checks the view's query, and allocates or
/// drops its maintenance state. REQUIRES: `relation` already has its query and its new `options`.
Status change_incremental_options(ast::List<ast::Option> changed, RelationDescriptor& relation,
                                  StatementContext& context);

/// Sets the view's time zone, if it has one. REQUIRES: a ScopedRoleSwitch is active, which restores the setting.
Status use_view_time_zone(const RelationDescriptor& view, StatementContext& context);

/// Fails with 55000 if the view has kept_rows(), which its query can no longer compute.
Status check_has_no_kept_rows(const RelationDescriptor& view);
/// Makes the job of an incremental view rebuild it, because the caller replaces its rows. Ignores other relations.
Status invalidate_view_state(const RelationDescriptor& view, StatementContext& context);

}  // namespace aerolith
