#include "planner/bind/from/function_ref.h"

#include "catalog/column_type.h"
#include "functions/registry.h"
#include "planner/bind/call/arguments.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/call/inline_call.h"
#include "planner/bind/call/named_notation.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/column_names.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/rows.h"
#include "planner/bind/from/from.h"
#include "planner/bind/resolve.h"
#include "planner/call_macro.h"
#include "planner/logical/make.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

const Routine* routine_of(const SetFunctionItem& item) {
    if (item.function) return item.function->routine;
    return item.scalar && item.scalar->kind == ExprKind::kFunction
               ? item.scalar->call().function->routine
               : nullptr;
}

/// Returns the set-returning form of `function`, which yields separate columns, or null if there is none.
const SetFunction* as_rows(const ScalarFunction& function) {
    if (function.routine) return &function.routine->set;
    if (const SetFunction* row = Registry::instance().set(function.spec->oid)) return row;
    for (const SetFunction* rows : Registry::instance().sets(function.signature.name))
        if (rows->spec->takes_definitions) return rows;
    return nullptr;
}

/// Returns the name of the only OUT parameter, which names the result column; otherwise an empty string.
std::string output_name(const Routine* routine) {
    if (!routine) return {};
    const std::vector<FunctionParameter> outputs = routine->descriptor.outputs();
    return outputs.size() == 1 ? outputs[0].name : std::string();
}

/// unnest(a, b, ...) is equivalent to ROWS FROM (unnest(a), unnest(b), ...).
Result<std::vector<SetFunctionItem>> bind_many_unnest(BindContext& context,
                                                      const ast::FunctionCall& call, Scope& scope) {
    std::vector<SetFunctionItem> items;
    for (const ast::FunctionArgument& argument : call.arguments) {
        std::vector<ExprPtr> one;
        one.push_back(TRY(bind_expr(context, *argument.value, scope, ExprPlace::kFunctionInFrom)));
        ResolvedCall resolved = TRY(
            resolve_function("pg_catalog", "unnest", one, false, context.coercer, call.location));
        TRY(context.uses.use_function(resolved.oid()));
        SetFunctionItem item;
        item.function = resolved.set;
        item.arguments = TRY(convert_arguments(context, resolved, std::move(one)));
        item.columns.push_back(context.new_output("unnest", {resolved.result}));
        items.push_back(std::move(item));
    }
    return items;
}

/// Applies a column definition list, AS t(a int, b text), which is required if the function returns an anonymous
/// record.
Status define_columns(BindContext& context, SetFunctionItem& item, Oid result,
                      ast::List<ast::ColumnDefinitionItem> definitions, int location) {
    auto refuse = [&](std::string_view why) {
        return error(SqlState::kSyntaxError, "a column definition list is {}", why)
            .at(definitions.empty() ? location : definitions[0].location);
    };
    const bool has_outputs = item.function && !item.function->spec->columns.empty();
    if (definitions.empty()) {
        if (result != type_oid::kRecord || has_outputs) return {};
        return refuse("required for functions returning \"record\"");
    }
    if (context.row_types.has_columns(result))
        return refuse("redundant for a function returning a named composite type");
    if (result != type_oid::kRecord)
        return refuse("only allowed for functions returning \"record\"");
    if (has_outputs) return refuse("redundant for a function with OUT parameters");

    for (const ast::ColumnDefinitionItem& definition : definitions) {
        stop_point();
        if (std::ranges::count(definitions, definition.name, &ast::ColumnDefinitionItem::name) > 1)
            return error(SqlState::kDuplicateColumn, "column name \"{}\" specified more than once",
                         definition.name);
        const Type type = TRY(context.names.bind_type_name(*definition.type));
        if (type.oid != type_oid::kRecord && type_info(type.oid).element != type_oid::kRecord)
            TRY(check_column_type(definition.name, type));
        item.columns.push_back(context.new_output(definition.name, type));
    }
    item.is_defined = true;
    return {};
}

/// Returns the columns of a definition list with their collations.
Result<std::vector<RowField>> defined_fields(BindContext& context, const SetFunctionItem& item,
                                             ast::List<ast::ColumnDefinitionItem> definitions) {
    std::vector<RowField> fields;
    for (std::size_t i = 0; i < definitions.size(); ++i) {
        RowField& field = fields.emplace_back(RowField{item.columns[i].name, item.columns[i].type});
        if (definitions[i].collation.empty()) continue;
        field.collation = TRY(context.names.bind_collation(definitions[i].collation, field.type,
                                                           definitions[i].location));
        context.uses.note_collation();
    }
    return fields;
}

/// Sets `row_type` if the columns are the fields of that type.
Result<SetFunctionItem> bind_from_function(BindContext& context, const ast::Expr& call,
                                           ast::List<ast::ColumnDefinitionItem> definitions,
                                           Scope& scope, Oid& row_type) {
    SetFunctionItem item;
    const auto* function = call.try_as<ast::FunctionCall>();
    // A macro returns one value, and its arguments need not fit any function.
    for (const CallMacro& macro : call_macros())
        if (function && macro.name == function->name.base() &&
            TRY(macro.bind(context, *function, scope, ExprPlace::kFunctionInFrom)))
            function = nullptr;
    if (function && !function->over && !function->filter) {
        if (const auto kept = context.parameters.without_void(function->arguments);
            kept.size() < function->arguments.size()) {
            ast::FunctionCall shorter = *function;
            shorter.arguments = kept;
            return bind_from_function(context, shorter, definitions, scope, row_type);
        }
        std::vector<ExprPtr> arguments;
        for (const ast::FunctionArgument& argument : function->arguments)
            arguments.push_back(
                TRY(bind_expr(context, *argument.value, scope, ExprPlace::kFunctionInFrom)));
        ResolvedCall resolved = TRY(resolve_call(context, *function, arguments));
        // In FROM, a function that returns a single row is read as a set, so that its fields become columns.
        const Routine* routine = resolved.routine();
        if (const SetFunction* rows =
                resolved.kind == CallKind::kScalar ? as_rows(*resolved.scalar) : nullptr;
            rows && (resolved.result == type_oid::kRecord ||
                     (routine && context.row_types.has_columns(resolved.result))))
            item.function = rows;
        if (resolved.kind == CallKind::kSet) item.function = resolved.set;
        // A procedure falls through to bind_expr(), which reports the usual error.
        if (item.function && !(routine && routine->is_procedure())) {
            item.arguments = TRY(convert_arguments(context, resolved, std::move(arguments)));
            resolved.set = item.function;
            TRY(define_columns(context, item, resolved.result, definitions, call.location));
            if (item.is_defined) return item;
            const std::vector<RowField> fields =
                context.row_types.fields_of_type(base_type({resolved.result}).oid);
            if (routine && resolved.set->spec->columns.empty() && !fields.empty()) {
                for (const RowField& field : fields)
                    item.columns.push_back(context.new_output(field.name, field.type));
                row_type = resolved.result;
                return item;
            }
            if (resolved.set->spec->columns.empty()) {
                const std::string output = output_name(resolved.set->routine);
                item.columns.push_back(context.new_output(
                    output.empty() ? function->name.base() : std::string_view(output),
                    {resolved.result}));
            }
            for (const auto& [name, type] : resolved.set->spec->columns) {
                item.columns.push_back(context.new_output(
                    name, set_column_type(type, resolved.set->signature, item.arguments)));
            }
            return item;
        }
    }

    item.scalar = TRY(context.coercer.resolve_unknown(
        TRY(bind_expr(context, call, scope, ExprPlace::kFunctionInFrom))));
    if (!definitions.empty())
        TRY(define_columns(context, item, item.scalar->type.oid, definitions, call.location));
    if (item.is_defined) return item;
    const std::string output = output_name(routine_of(item));
    item.columns.push_back(
        context.new_output(output.empty() ? column_name_of(call) : output, item.scalar->type));
    return item;
}

}  // namespace

Result<LogicalPtr> bind_function_ref(BindContext& context, const ast::FunctionRef& ref,
                                     Scope& scope) {
    const auto defined = ref.columns.empty() ? ref.functions[0].columns : ref.columns;
    if (ref.with_ordinality && !ref.columns.empty()) {
        return Error(SqlState::kSyntaxError,
                     "WITH ORDINALITY cannot be used with a column definition list")
            .hint("Put the column definition list inside ROWS FROM().")
            .at(ref.columns[0].location);
    }
    auto op = std::make_unique<LogicalSetFunction>();
    ScopeTable entry;
    entry.is_function = true;
    std::vector<Oid> row_types;  // of each item; see bind_from_function()
    std::vector<ast::List<ast::ColumnDefinitionItem>> definition_lists;
    for (const ast::TableFunction& function : ref.functions) {
        // Functions in FROM see the items to their left without LATERAL being written.
        const auto* call = function.call->try_as<ast::FunctionCall>();
        if (call && call->name.base() == "unnest" && call->arguments.size() > 1 &&
            !has_named_arguments(*call)) {
            for (SetFunctionItem& item : TRY(bind_many_unnest(context, *call, scope)))
                op->items.push_back(std::move(item));
            row_types.resize(op->items.size());
            continue;
        }
        const auto columns = ref.columns.empty() ? function.columns : ref.columns;
        op->items.push_back(TRY(
            bind_from_function(context, *function.call, columns, scope, row_types.emplace_back())));
        if (op->items.back().is_defined) definition_lists.push_back(columns);
    }
    bool one = op->items.size() == 1;
    entry.alias = !ref.alias.name.empty() ? std::string(ref.alias.name)
                                          : column_name_of(*ref.functions[0].call);
    op->alias = entry.alias;
    if (const SetFunctionItem& item = op->items[0];
        one && !ref.with_ordinality && !item.is_defined) {
        const Oid result = item.function && item.function->routine ? item.function->signature.result
                                                                   : item.columns[0].type.oid;
        if (type_info(result).kind == 'c') entry.row_type = result;
    }
    std::vector<ProjectItem> columns;
    // True if the output needs a projection, e.g. to expand composite values
    bool has_rows = false;
    auto row_type = row_types.begin();
    auto definitions = definition_lists.begin();
    for (SetFunctionItem& item : op->items) {
        const std::size_t first_of_item = entry.columns.size();
        const std::vector<RowField> declared =
            item.is_defined ? TRY(defined_fields(context, item, *definitions++))
                            : context.row_types.fields_of_type(*row_type);
        for (OutputColumn& column : item.columns) {
            const bool is_whole = !item.is_defined && !(item.function && item.function->routine);
            const std::vector<RowField> fields = context.row_types.fields_of_type(
                is_whole ? base_type(column.type).oid : kInvalidOid);
            has_rows = has_rows || !fields.empty();
            for (std::size_t i = 0; i < fields.size(); ++i) {
                columns.push_back(
                    {context.new_output(fields[i].name, fields[i].type),
                     field_of(make_column(column.id, column.type), i, fields[i], ref.location)});
                entry.columns.push_back(
                    {fields[i].name, columns.back().column.id, fields[i].type, 0});
            }
            if (!fields.empty()) {
                context.symbols.name_fields(entry, column.type.oid,
                                            entry.columns.size() - fields.size());
                continue;
            }
            columns.push_back(pass_through(column));
            const auto position = static_cast<std::size_t>(&column - item.columns.data());
            if (position < declared.size() && declared[position].collation &&
                !context.recorder.is_on()) {
                ProjectItem& collated = columns.back();
                collated = {
                    context.new_output(column.name, column.type),
                    with_collation(std::move(collated.expr), *declared[position].collation)};
                has_rows = true;
            }
            // The single column of a scalar function takes the name of the table alias.
            bool renamed =
                one && item.columns.size() == 1 && !ref.alias.name.empty() && defined.empty() &&
                output_name(routine_of(item)).empty() &&
                (!item.function || item.function->spec->columns.empty()) &&
                (!item.function || !context.row_types.has_columns(item.function->signature.result));
            if (renamed) column.name = entry.alias;
            entry.columns.push_back({column.name, columns.back().column.id, column.type, 0});
        }
        context.symbols.name_fields(entry, *row_type++, first_of_item);
    }
    if (ref.with_ordinality) {
        op->ordinality = context.new_output("ordinality", {type_oid::kInt8});
        entry.columns.push_back({"ordinality", op->ordinality->id, {type_oid::kInt8}, 0});
        columns.push_back(pass_through(*op->ordinality));
    }
    TRY(add_table(std::move(entry), ref.alias, scope));
    context.recorder.record_table(ref, scope);
    if (QueryRecord* record = context.recorder.current()) {
        for (const SetFunctionItem& item : op->items)
            record->tables[&ref].functions.push_back(item.clone());
    }
    LogicalPtr rows = one && !ref.with_ordinality
                          ? inline_set_call(context, op->items[0], ref.location)
                          : nullptr;
    if (!rows) rows = std::move(op);
    if (!has_rows) return rows;
    return project_above(std::move(rows), std::move(columns));
}

}  // namespace aerolith
