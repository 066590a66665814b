#include "planner/bind/catalog_update.h"

#include <list>

#include "catalog/updatable_catalogs.h"
#include "parser/ast/dml.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/statement.h"

namespace aerolith {
namespace {

/// The syntax tree of aerolith.update_catalog('column', table.key, value::type). Its nodes point to each other.
struct CatalogUpdateCall {
    CatalogUpdateCall(const UpdatableCatalogColumn& column, std::string_view alias,
                      const ast::Expr* assigned)
        : key_name{alias.empty() ? column.table : alias, column.key},
          type_name{"pg_catalog", column.type} {
        name.type = ast::Constant::Type::kString;
        name.text = column.name;
        key.parts = key_name;
        type.name.parts = type_name;
        value.operand = assigned;
        value.type = &type;
        call.name.parts = kFunction;
        call.arguments = arguments;
        call.sql_syntax = true;
    }
    CatalogUpdateCall(const CatalogUpdateCall&) = delete;

    static constexpr std::string_view kFunction[] = {"aerolith", "update_catalog"};
    const std::string_view key_name[2], type_name[2];
    ast::Constant name;
    ast::ColumnRef key;
    ast::TypeName type;
    ast::TypeCast value;
    const ast::FunctionArgument arguments[3] = {{&name, {}}, {&key, {}}, {&value, {}}};
    ast::FunctionCall call;
};

const UpdatableCatalogColumn* updatable_catalog_column(std::string_view table,
                                                       const ast::Assignment& assignment) {
    if (!assignment.target.steps.empty() || assignment.value->kind == ast::ExprKind::kMultiAssign ||
        assignment.value->kind == ast::ExprKind::kSetToDefault)
        return nullptr;
    for (const UpdatableCatalogColumn& column : kUpdatableCatalogColumns)
        if (column.table == table && column.name == assignment.target.column) return &column;
    return nullptr;
}

/// Turns a query into an UPDATE that returns no rows, and reports their number.
BoundStatement as_counted_update(BoundStatement query) {
    auto commands = std::make_unique<LogicalCommands>();
    commands->counted = 0;
    commands->children.push_back(std::move(query.plan));
    query.plan = std::move(commands);
    query.kind = ast::StatementKind::kUpdate;
    query.fields.clear();
    query.returns_rows = false;
    return query;
}

}  // namespace

Result<std::optional<BoundStatement>> bind_catalog_update(BindContext& context,
                                                          const ast::Statement& statement) {
    const auto* update = statement.try_as<ast::UpdateStatement>();
    if (!update || !update->returning.targets.empty()) return std::optional<BoundStatement>();
    const ast::RelationName& table = update->relation->name;
    std::list<CatalogUpdateCall> calls;
    std::vector<ast::Target> targets;
    for (const ast::Assignment& assignment : update->assignments) {
        const UpdatableCatalogColumn* column = updatable_catalog_column(table.name, assignment);
        if (!column) return std::optional<BoundStatement>();
        targets.push_back(
            {&calls.emplace_back(*column, update->relation->alias.name, assignment.value).call,
             {}});
    }
    const auto [relation, system] = TRY(context.names.find_source(table));
    if (!system) return std::optional<BoundStatement>();
    context.uses.access(system->oid).needed |= privilege::kUpdate;

    std::vector<const ast::TableRef*> from{update->relation};
    from.insert(from.end(), update->from.begin(), update->from.end());
    ast::SelectStatement query;
    query.with = update->with;
    query.targets = targets;
    query.from = from;
    query.where = update->where;
    return std::optional(as_counted_update(TRY(bind_top_level(context, query))));
}

}  // namespace aerolith
