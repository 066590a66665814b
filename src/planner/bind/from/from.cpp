#include "planner/bind/from/from.h"

#include "catalog/system_columns.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/from/changed_rows.h"
#include "planner/bind/from/function_ref.h"
#include "planner/bind/from/joins.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/from/system_time.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/query/query.h"
#include "planner/from_item.h"
#include "planner/logical/make.h"
#include "planner/logical/operators.h"
#include "runtime/stack_depth.h"

namespace aerolith {
namespace {

/// Returns whether tsm_system_rows, the extension that provides TABLESAMPLE SYSTEM_ROWS, is installed in the current
/// database.
bool has_system_rows(BindContext& context) {
    const DatabaseDescriptor* database =
        context.environment.catalog.find_database(context.environment.eval.current_database());
    return database && std::ranges::count(database->extensions, "tsm_system_rows",
                                          &ExtensionDescriptor::name) > 0;
}

/// Returns a plan for `count` rows of `scan`, chosen uniformly at random. `count` is of type bigint. The plan fails with
/// 2202H if `count` is NULL or negative.
Result<LogicalPtr> sample_rows(BindContext& context, LogicalPtr scan, ExprPtr count, int location) {
    auto shuffled = make_above<LogicalSort>(std::move(scan));
    shuffled->keys.push_back({TRY(call_builtin(context, "random", {}, location))});
    auto first = make_above<LogicalLimit>(std::move(shuffled));
    first->limit =
        TRY(call_builtin(context, "aerolith_sample_size", expr_list(std::move(count)), location));
    return LogicalPtr(std::move(first));
}

Result<LogicalPtr> bind_subquery_ref(BindContext& context, const ast::SubqueryRef& ref,
                                     Scope& scope) {
    const Scope* outer = &scope;
    if (!ref.lateral) {
        Scope& apart = context.new_scope(scope.parent);
        apart.beside = &scope;
        apart.lacks_lateral = true;
        outer = &apart;
    }
    SelectOutput output =
        TRY(bind_select(context, *ref.query, outer, true, locks_on(ref.alias.name, scope)));
    if (ref.is_one_column && output.columns.size() != 1)
        return Error(SqlState::kSyntaxError, "subquery must return only one column")
            .at(ref.location);
    ScopeTable entry;
    entry.alias = ref.alias.name;
    for (const OutputColumn& column : output.columns)
        entry.columns.push_back({column.name, column.id, column.type, 0});
    TRY(add_table(std::move(entry), ref.alias, scope));
    context.recorder.record_table(ref, scope, output.record);
    return std::move(output.plan);
}

/// Applies TABLESAMPLE to the most recently added table. With REPEATABLE, SYSTEM samples individual rows too, because
/// the boundaries of blocks differ between nodes and change without a write.
Result<LogicalPtr> bind_sample(BindContext& context, const ast::RelationRef& ref, LogicalPtr scan,
                               Scope& scope) {
    const ast::TableSample& sample = *ref.sample;
    const ScopeTable& table = scope.tables.back();
    if (!table.system)
        return Error(SqlState::kFeatureNotSupported,
                     "TABLESAMPLE clause can only be applied to tables and materialized views")
            .at(ref.location);
    const std::string_view method = sample.method.base();
    const bool counts_rows = method == "system_rows" && has_system_rows(context);
    if (counts_rows && sample.repeatable)
        return Error(SqlState::kFeatureNotSupported,
                     "tablesample method system_rows does not support REPEATABLE")
            .at(sample.method.location);
    if (method != "system" && method != "bernoulli" && !counts_rows)
        return error(SqlState::kUndefinedObject, "tablesample method {} does not exist", method)
            .at(sample.method.location);
    if (sample.arguments.size() != 1)
        return error(SqlState::kInvalidTablesampleArgument,
                     "tablesample method {} requires 1 argument, not {}", method,
                     sample.arguments.size())
            .at(sample.method.location);
    std::vector<ExprPtr> arguments;
    for (const auto& [syntax, type] :
         {std::pair(sample.arguments[0], counts_rows ? type_oid::kInt8 : type_oid::kFloat4),
          std::pair(sample.repeatable, type_oid::kFloat8)}) {
        if (!syntax) continue;
        ExprPtr value =
            TRY(bind_expr(context, *syntax, Scope(scope.parent), ExprPlace::kFunctionInFrom));
        arguments.push_back(
            TRY(context.coercer.coerce(std::move(value), {type}, CastContext::kAssignment)));
        if (QueryRecord* record = context.recorder.current())
            record->tables[&ref].values.push_back(arguments.back()->clone());
    }
    if (context.recorder.is_on()) return scan;
    if (counts_rows)
        return sample_rows(context, std::move(scan), std::move(arguments[0]), sample.location);
    const bool by_blocks = method == "system" && !sample.repeatable;
    if (!by_blocks)
        arguments.push_back(TRY(
            sample.repeatable
                ? bind_system_column(context, table, system_column(kCtidColumn), sample.location)
                : call_builtin(context, "random", {}, sample.location)));
    ExprPtr is_sampled =
        TRY(call_builtin(context, by_blocks ? "aerolith_is_block_sampled" : "aerolith_is_sampled",
                         std::move(arguments), sample.location));
    return filter_above(std::move(scan), expr_list(std::move(is_sampled)));
}

}  // namespace

Result<LogicalPtr> bind_from(BindContext& context, ast::List<const ast::TableRef*> from,
                             Scope& scope) {
    LogicalPtr plan;
    for (const ast::TableRef* ref : from) {
        LogicalPtr item = TRY(bind_table_ref(context, *ref, scope));
        plan =
            plan ? join_pair(JoinKind::kInner, std::move(plan), std::move(item)) : std::move(item);
    }
    return plan ? std::move(plan) : std::make_unique<LogicalEmpty>();
}

Result<LogicalPtr> bind_table_ref(BindContext& context, const ast::TableRef& ref, Scope& scope) {
    TRY(check_stack_depth());
    LogicalPtr plan;
    switch (ref.kind) {
        case ast::TableRefKind::kRelation:
            if (ref.as<ast::RelationRef>().has_system_time() ||
                reads_changed_rows(ref.as<ast::RelationRef>())) {
                plan = TRY(bind_system_time(context, ref.as<ast::RelationRef>(), scope));
                break;
            }
            plan = TRY(bind_relation_ref(context, ref.as<ast::RelationRef>(), scope));
            context.recorder.record_table(ref, scope);
            if (ref.as<ast::RelationRef>().sample)
                plan =
                    TRY(bind_sample(context, ref.as<ast::RelationRef>(), std::move(plan), scope));
            break;
        case ast::TableRefKind::kSubquery:
            plan = TRY(bind_subquery_ref(context, ref.as<ast::SubqueryRef>(), scope));
            break;
        case ast::TableRefKind::kJoin:
            return bind_join(context, ref.as<ast::JoinRef>(), scope);
        default:
            if (const FromItem* item = find_from_item(ref))
                plan = TRY(item->bind(context, ref, scope));
            else if (const auto* function = ref.try_as<ast::FunctionRef>())
                plan = TRY(bind_function_ref(context, *function, scope));
            else
                return not_supported("this item of FROM", ref.location);
    }
    scope.tables.back().plan = plan.get();
    return plan;
}

Status add_table(ScopeTable table, const ast::Alias& alias, Scope& scope) {
    for (std::size_t i = scope.first_conflicting_table; i < scope.tables.size(); ++i) {
        const ScopeTable& other = scope.tables[i];
        if (other.visible && !table.alias.empty() && other.alias == table.alias &&
            other.schema == table.schema) {
            return error(SqlState::kDuplicateAlias, "table name \"{}\" specified more than once",
                         table.alias);
        }
    }
    if (alias.columns.size() > table.columns.size() + table.dropped.size()) {
        return error(SqlState::kInvalidColumnReference,
                     "{} \"{}\" has {} columns available but {} columns specified",
                     table.is_join_alias ? "join expression" : "table", table.alias,
                     table.columns.size(), alias.columns.size());
    }
    std::size_t position = 0;  // in the list of aliases
    const auto skip_dropped = [&] {
        for (; table.dropped.contains(position); ++position)
            scope.visible.push_back({"", make_constant(Value::boolean(false)), false, true});
    };
    for (ScopeColumn& column : table.columns) {
        if (!column.is_added()) {
            skip_dropped();
            if (position < alias.columns.size()) {
                column.catalog_name = column.unaliased_name();
                column.name = alias.columns[position].name;
                column.is_aliased = true;
            }
            ++position;
        }
        column.table = scope.tables.size();
        scope.visible.push_back({column.name, column.reference(), column.in_star});
    }
    skip_dropped();
    scope.tables.push_back(std::move(table));
    return {};
}

}  // namespace aerolith
