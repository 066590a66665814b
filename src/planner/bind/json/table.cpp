#include "functions/json/query_options.h"
#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/json/json_binder.h"
#include "planner/from_item.h"

// JSON_TABLE: a single set-returning function yields the items of all paths (functions/json/path/rows.cpp). Each column
// applies JSON_VALUE, JSON_QUERY or JSON_EXISTS to those items.
namespace aerolith {

struct JsonBinder::Table {
    SetFunctionItem rows;
    std::vector<OutputColumn> passed;
    std::vector<ProjectItem> columns;
};

Status JsonBinder::add_path(const ast::JsonTablePath& path, std::int32_t parent, Table& table) {
    const auto number = static_cast<std::int32_t>(table.rows.columns.size() / 2);
    const OutputColumn item = context_.new_output("item", {type_oid::kJsonb}),
                       ordinal = context_.new_output("ordinality", {type_oid::kInt4});
    table.rows.columns.insert(table.rows.columns.end(), {item, ordinal});
    table.rows.arguments.push_back(TRY(bind_path(*path.path)));
    table.rows.arguments.push_back(make_constant(Value::int4(parent)));
    for (const ast::JsonQuery* column : path.columns) {
        Input input{make_column(item.id, item.type)};
        for (const OutputColumn& passed : table.passed) {
            input.names.push_back(passed.name);
            input.passed.push_back(make_column(passed.id, passed.type));
        }
        ExprPtr value = make_column(ordinal.id, ordinal.type);
        ast::JsonQuery query = *column;
        query.returning.format = {};  // FORMAT JSON only selected the function
        if (query.path) value = TRY(bind_query(query, std::move(input)));
        table.columns.push_back(
            {context_.new_output(column->column, value->type), std::move(value)});
    }
    for (const ast::JsonTablePath* nested : path.nested) TRY(add_path(*nested, number, table));
    return {};
}

Result<LogicalPtr> JsonBinder::bind(const ast::JsonTable& syntax, Scope& scope) {
    Input input = TRY(bind_input(*syntax.document, syntax.passing));
    JsonQueryOptions options{.names = input.names};
    if (syntax.reports_errors) options.on_error = JsonQueryOptions::Behavior::kError;
    Table table;
    table.rows.function = Registry::instance().set(json_function::kTable);
    table.rows.arguments.push_back(std::move(input.document));
    table.rows.arguments.push_back(make_constant(Value::text(options.text())));
    for (std::size_t i = 0; i < input.passed.size(); ++i) {
        table.passed.push_back(context_.new_output(input.names[i], input.passed[i]->type));
        table.rows.arguments.push_back(std::move(input.passed[i]));
    }
    TRY(add_path(*syntax.rows, -1, table));
    std::ranges::copy(table.passed, std::back_inserter(table.rows.columns));
    if (syntax.alias.columns.size() > table.columns.size())
        return error(SqlState::kInvalidColumnReference,
                     "JSON_TABLE function has {} columns available but {} columns specified",
                     table.columns.size(), syntax.alias.columns.size());

    TableRecord written;
    if (context_.recorder.is_on()) {
        written.functions.push_back(table.rows.clone());
        for (const ProjectItem& column : table.columns)
            written.values.push_back(column.expr->clone());
    }
    auto rows = std::make_unique<LogicalSetFunction>();
    rows->alias = from_item_alias(syntax);
    rows->items.push_back(std::move(table.rows));
    return add_from_item(context_, syntax, std::move(rows), std::move(table.columns),
                         std::move(written), scope);
}

Result<LogicalPtr> bind_json_table(BindContext& context, const ast::TableRef& ref, Scope& scope) {
    return JsonBinder(context, scope, ExprPlace::kFunctionInFrom)
        .bind(ref.as<ast::JsonTable>(), scope);
}

}  // namespace aerolith
