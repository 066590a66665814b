#include "planner/bind/settings_update.h"

#include "parser/ast/dml.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/statement.h"

namespace aerolith {

Result<std::optional<BoundStatement>> bind_settings_update(BindContext& context,
                                                           const ast::Statement& statement) {
    const auto* update = statement.try_as<ast::UpdateStatement>();
    if (!update) return std::optional<BoundStatement>();
    const ast::RelationName& table = update->relation->name;
    if (table.name != "pg_settings" || !(table.schema.empty() || table.schema == "pg_catalog"))
        return std::optional<BoundStatement>();
    if (!update->returning.targets.empty())
        return Error(SqlState::kFeatureNotSupported,
                     "cannot perform UPDATE RETURNING on relation \"pg_settings\"");
    const ast::Assignment& assignment = update->assignments[0];
    if (update->assignments.size() > 1 || assignment.target.column != "setting" ||
        !assignment.target.steps.empty() || assignment.value->kind == ast::ExprKind::kMultiAssign ||
        assignment.value->kind == ast::ExprKind::kSetToDefault)
        return not_supported("UPDATE of pg_settings other than SET setting = expression",
                             assignment.target.location);

    context.uses.access(VirtualTables::find("pg_catalog", table.name)->oid).needed |=
        privilege::kUpdate;

    const std::string_view alias = update->relation->alias.name;
    const std::string_view column[] = {alias.empty() ? table.name : alias, "name"};
    ast::ColumnRef name;
    name.parts = column;
    const std::shared_ptr<const ast::TypeName> text =
        TRY(Parser().parse_type_name("pg_catalog.text"));
    ast::TypeCast value;
    value.operand = assignment.value;
    value.type = text.get();
    ast::Constant is_local;
    is_local.type = ast::Constant::Type::kBoolean;
    const std::string_view function[] = {"pg_catalog", "set_config"};
    const ast::FunctionArgument arguments[] = {{&name, {}}, {&value, {}}, {&is_local, {}}};
    ast::FunctionCall call;
    call.name.parts = function;
    call.arguments = arguments;
    const ast::Target targets[] = {{&call, {}}};
    std::vector<const ast::TableRef*> from{update->relation};
    from.insert(from.end(), update->from.begin(), update->from.end());
    ast::SelectStatement query;
    query.with = update->with;
    query.targets = targets;
    query.from = from;
    query.where = update->where;
    return std::optional(TRY(bind_top_level(context, query)));
}

}  // namespace aerolith
