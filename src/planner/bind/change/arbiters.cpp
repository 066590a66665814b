#include "planner/bind/change/arbiters.h"

#include "catalog/built_in_classes.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/physical/implication.h"

namespace aerolith {
namespace {

/// Returns whether the index has each column for which the conflict target names a collation with that collation.
Result<bool> has_named_collations(BindContext& context, const ast::OnConflict& syntax,
                                  const IndexDescriptor& index, const RelationDescriptor& table) {
    for (const ast::IndexElement& element : syntax.arbiter) {
        if (element.collation.empty()) continue;
        const std::string& wanted = TRY(context.names.bind_collation(
                                            element.collation, {type_oid::kText}, element.location))
                                        ->name;
        const int number = element.expr ? 0 : table.find_column(element.column)->number;
        const auto matches = [&](const IndexColumn& column) {
            if (column.number != number) return false;
            const std::string& own = !column.collation.empty() ? column.collation
                                     : number > 0 ? table.column(column.number).collation
                                                  : column.sort_collation;
            return own == wanted || (wanted == "default" && (own.empty() || own[0] == ':'));
        };
        if (std::ranges::none_of(index.columns, matches)) return false;
    }
    return true;
}

/// Returns whether the index has the operator classes that the conflict target names. Built-in classes with the same
/// order are interchangeable.
bool has_named_classes(const ast::OnConflict& syntax, const IndexDescriptor& index,
                       const RelationDescriptor& table, const Catalog& catalog) {
    const auto& classes = catalog.objects<OperatorClassDescriptor>();
    return std::ranges::all_of(syntax.arbiter, [&](const ast::IndexElement& element) {
        if (element.operator_class.empty()) return true;
        const ast::ObjectName& name = element.operator_class;
        std::set<Oid> named;
        for (const auto& [oid, each] : classes)
            if (each->name == name.base() && each->method == "btree" &&
                (!name.qualified() ||
                 catalog.schema(each->schema)->name == name.parts[name.parts.size() - 2]))
                named.insert(oid);
        const auto* built_in = named.empty() ? built_in_class(name.base(), "btree") : nullptr;
        const int number = element.expr ? 0 : table.find_column(element.column)->number;
        return std::ranges::any_of(index.columns, [&](const IndexColumn& column) {
            if (column.number != number) return false;
            if (built_in && column.user_class == built_in->oid) return true;
            return column.user_class ? named.contains(column.user_class) : named.empty();
        });
    });
}

/// Selects the unique indexes on exactly the listed columns and expressions. A partial index qualifies only if the
/// conflict target implies its predicate.
Status infer_arbiters(BindContext& context, const ast::OnConflict& syntax, LogicalInsert& insert) {
    const RelationDescriptor& table = *insert.table;
    std::set<std::int16_t> wanted;
    std::vector<ExprPtr> exprs, conditions;
    TRY(bind_conflict_target(context, syntax, insert));
    const std::shared_ptr<LogicalFilter> target = std::move(insert.conflict.target);
    for (const ast::IndexElement& element : syntax.arbiter) {
        if (element.expr) {
            exprs.push_back(std::move(target->conditions[exprs.size()]));
            continue;
        }
        const ColumnDescriptor* column = table.find_column(element.column);
        if (!column)
            return error(SqlState::kUndefinedColumn, "column \"{}\" does not exist", element.column)
                .at(element.location);
        wanted.insert(column->number);
    }
    if (syntax.arbiter_where) split_conjunction(std::move(target->conditions.back()), conditions);
    const ConditionList given = condition_list(conditions);
    auto among = [](const std::vector<ExprPtr>& list, const Expr& expr) {
        return std::ranges::any_of(list,
                                   [&](const ExprPtr& known) { return same_expr(*known, expr); });
    };
    for (const IndexDescriptor& index : table.indexes) {
        if (!index.unique || !index.valid || table.excludes(index)) continue;
        if (!has_named_classes(syntax, index, table, context.environment.catalog)) continue;
        IndexExpressions bound = TRY(bind_index(context, table, index, insert.row));
        std::set<std::int16_t> has;
        bool fits = TRY(has_named_collations(context, syntax, index, table));
        for (std::size_t i = 0; i < index.columns.size(); ++i) {
            if (index.columns[i].number != 0)
                has.insert(index.columns[i].number);
            else
                fits = fits && among(exprs, *bound.columns[i]);
        }
        for (const ExprPtr& part : bound.predicate)
            fits = fits && (among(conditions, *part) || implies(given, *part));
        std::erase(bound.columns, nullptr);
        for (const ExprPtr& expr : exprs) fits = fits && among(bound.columns, *expr);
        if (fits && has == wanted) insert.conflict.arbiters.push_back(index.oid);
    }
    return {};
}

}  // namespace

const ConstraintDescriptor* find_arbiter_constraint(BindContext& context,
                                                    const ast::OnConflict& syntax,
                                                    const RelationDescriptor& table) {
    const std::string key =
        context.symbols.key(Symbols::Kind::kConstraint, {&syntax.constraint, 1});
    const auto known =
        std::ranges::find(table.constraints, context.symbols.find(key), &ConstraintDescriptor::oid);
    const ConstraintDescriptor* found =
        known != table.constraints.end() ? &*known : table.find_constraint(syntax.constraint);
    if (!found) return nullptr;
    context.symbols.note(key, found->oid);
    context.symbols.note_use({found->oid});
    return found;
}

Status bind_conflict_target(BindContext& context, const ast::OnConflict& syntax,
                            LogicalInsert& insert) {
    if (insert.conflict.target) return {};
    insert.conflict.target = std::make_shared<LogicalFilter>();
    std::vector<ExprPtr>& bound = insert.conflict.target->conditions;
    const RelationDescriptor& table = *insert.table;
    Scope scope;
    add_row_to_scope(context, insert.row, table.oid, insert.alias, true, scope);
    Collations collations(context);
    collations.learn(table, insert.row);
    for (const ast::IndexElement& element : syntax.arbiter)
        if (element.expr)
            bound.push_back(TRY(
                bind_in_row_scope(context, *element.expr, scope, collations, ExprPlace::kIndex)));
    if (syntax.arbiter_where)
        bound.push_back(TRY(bind_in_row_scope(context, *syntax.arbiter_where, scope, collations,
                                              ExprPlace::kIndexPredicate)));
    return {};
}

Status bind_arbiters(BindContext& context, const ast::OnConflict& syntax, LogicalInsert& insert) {
    const RelationDescriptor& table = *insert.table;

    if (!syntax.constraint.empty()) {
        const ConstraintDescriptor* constraint = find_arbiter_constraint(context, syntax, table);
        if (!constraint) {
            return error(SqlState::kUndefinedObject,
                         "constraint \"{}\" for table \"{}\" does not exist", syntax.constraint,
                         table.name)
                .at(syntax.location);
        }
        if (constraint->index == kInvalidOid)
            return error(SqlState::kWrongObjectType,
                         "constraint in ON CONFLICT clause has no associated index");
        if ((constraint->kind == 'x' || constraint->has_period) && syntax.do_update) {
            return error(SqlState::kWrongObjectType,
                         "ON CONFLICT DO UPDATE not supported with exclusion constraints");
        }
        insert.conflict.arbiters.push_back(constraint->index);
    } else if (!syntax.arbiter.empty()) {
        TRY(infer_arbiters(context, syntax, insert));
        // A dump creates functions before the indexes that their bodies need.
        if (insert.conflict.arbiters.empty() && !context.symbols.is_recording()) {
            return error(SqlState::kInvalidColumnReference,
                         "there is no unique or exclusion constraint matching the ON CONFLICT "
                         "specification");
        }
    } else if (syntax.do_update) {
        return error(SqlState::kSyntaxError,
                     "ON CONFLICT DO UPDATE requires inference specification or constraint name")
            .hint("For example, ON CONFLICT (column_name).")
            .at(syntax.location);
    }
    for (const ConstraintDescriptor& constraint : table.constraints)
        if (constraint.deferrable && constraint.kind != 'f' &&
            ((syntax.constraint.empty() && syntax.arbiter.empty()) ||
             std::ranges::count(insert.conflict.arbiters, constraint.index) > 0))
            return Error(SqlState::kObjectNotInPrerequisiteState,
                         "ON CONFLICT does not support deferrable unique constraints/exclusion "
                         "constraints as arbiters");
    // A conflict reveals the values of the key columns, so they require the SELECT privilege.
    for (Oid arbiter : insert.conflict.arbiters)
        for (const IndexColumn& column : table.find_index(arbiter)->columns)
            if (column.number > 0) context.uses.access(table.oid).selected.insert(column.number);
    return {};
}

}  // namespace aerolith
