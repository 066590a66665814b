#include "planner/bind/from/sample_rows.h"

#include "planner/bind/call/calls.h"
#include "planner/bind/context/bind_context.h"
#include "planner/logical/make.h"

namespace aerolith {

bool has_system_rows(BindContext& context) {
    const DatabaseDescriptor* database =
        context.environment.catalog.find_database(context.environment.eval.current_database());
    return database && std::ranges::count(database->extensions, "tsm_system_rows",
                                          &ExtensionDescriptor::name) > 0;
}

Result<LogicalPtr> sample_rows(BindContext& context, LogicalPtr scan, ExprPtr count, int location) {
    auto shuffled = make_above<LogicalSort>(std::move(scan));
    shuffled->keys.push_back({TRY(call_builtin(context, "random", {}, location))});
    auto first = make_above<LogicalLimit>(std::move(shuffled));
    first->limit =
        TRY(call_builtin(context, "aerolith_sample_size", expr_list(std::move(count)), location));
    return LogicalPtr(std::move(first));
}

}  // namespace aerolith
