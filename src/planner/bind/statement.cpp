#include "planner/bind/statement.h"

#include "planner/bind/catalog_update.h"
#include "planner/bind/change/change.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/query.h"
#include "planner/bind/settings_update.h"

namespace aerolith {

Result<BoundStatement> bind_top_level(BindContext& context, const ast::Statement& statement) {
    if (auto query = TRY(bind_settings_update(context, statement))) return std::move(*query);
    if (auto update = TRY(bind_catalog_update(context, statement))) return std::move(*update);
    const auto deferred = context.uses.defer_checks();
    BoundStatement bound;
    if (const auto* select = statement.try_as<ast::SelectStatement>()) {
        const auto afresh = context.ctes.clear_top_level();
        context.ctes.set_top_level_if_unset(select->with);
        bound.is_for_cursor = context.environment.is_for_cursor;
        if (bound.is_for_cursor) context.top.cursor_query = select;
        if (context.environment.as_of_mode == AsOfMode::kStatement)
            context.top.as_of_query = select;
        SelectOutput output = TRY(bind_select(context, *select, nullptr, true));
        bound.plan = std::move(output.plan);
        output.columns.resize(output.columns.size() - context.top.positioned.size());
        bound.positioned = context.top.positioned;
        bound.fields = context.uses.fields_of(output.columns);
        bound.returns_rows = true;
    } else {
        bound = TRY(bind_change(context, statement));
    }
    if (Collations::are_needed(context)) {
        Collations collations(context);
        TRY(collations.apply(bound.plan));
        for (ResultField& field : bound.fields)
            field.collation = collations.name_of(field.id, field.type);
    }
    if (bound.plan) TRY(context.masks.apply(*bound.plan));
    if (bound.plan) TRY(context.virtual_columns.expand(context, *bound.plan));
    bound.kind = statement.kind;
    add_uses(context, bound);
    return bound;
}

void add_uses(BindContext& context, BoundStatement& bound) {
    bound.tables = context.uses.tables();
    bound.accesses = context.uses.accesses();
    bound.objects = context.uses.objects();
    bound.is_executable = context.uses.is_executable();
    bound.routines = context.uses.routines();
    bound.as_of = std::move(context.top.as_of);
    bound.reads_transition_table = context.reads_transition_table;
    bound.next_column = context.next_column();
}

}  // namespace aerolith
