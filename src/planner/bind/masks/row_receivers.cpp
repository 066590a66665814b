#include "planner/bind/masks/row_receivers.h"

#include "catalog/exits.h"
#include "catalog/inheritance.h"
#include "functions/registry.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/masks/masked_writes.h"
#include "planner/bind/masks/row_inputs.h"
#include "planner/bind/masks/search_paths.h"

namespace aerolith {
namespace {

bool calls_volatile_built_in(const BoundTree& tree) {
    return std::ranges::any_of(tree.objects, [](const auto& object) {
        const ScalarFunction* function =
            object.second < kFirstUserOid ? Registry::instance().scalar(object.second) : nullptr;
        return function && function->spec->volatility == Volatility::kVolatile;
    });
}

/// Applies the masks of the functions' owners to `columns`. `action` words the error for a trigger, and is otherwise empty.
Result<PassedValues> pass_columns(const RelationPtr& table, const RowInputs::Columns& columns,
                                  const std::vector<RoutinePtr>& functions, std::string_view action,
                                  const BindEnvironment& environment) {
    const AccessChecker authority(environment.catalog, environment.database_oid);
    PassedValues passed{{columns.begin(), columns.end()}};
    for (const RoutinePtr& routine : functions) {
        const FunctionDescriptor& function = routine->descriptor;
        Disclosure arguments{ValueExit::kFunction, table, passed.columns};
        if (Result<bool> leaves = apply_masks(arguments, {&function.owner, 1}, authority, action);
            !leaves.ok())
            return leaves.take_error()
                .detail(fmt::format("The mask applies to the owner of function {}.", function.name))
                .hint(fmt::format("{}, or review the function and give it to the table's owner.",
                                  action.empty() ? "Stop using the function" : "Drop the trigger"));
        passed.reach_other_role |=
            function.owner != environment.role && !authority.owns(function.owner, table->owner);
    }
    return passed;
}

Result<PassedValues> pass_to_trigger(const RelationPtr& table, const TriggerDescriptor& trigger,
                                     const BindEnvironment& environment) {
    std::vector<ObjectUse> uses{{trigger.function}};
    if (trigger.when) std::ranges::copy(trigger.when->uses, std::back_inserter(uses));
    const std::vector<RoutinePtr> functions =
        called_functions(std::move(uses), environment.catalog);
    // A condition can pass on values, or quote them in an error, without a user-defined function.
    if (functions.empty() && !trigger.when) return PassedValues();
    RowInputs::Columns all;
    for (const ColumnDescriptor& column : table->columns)
        if (!column.dropped) all.push_back(column.number);
    return pass_columns(table, all, functions, fmt::format("fire trigger \"{}\" of", trigger.name),
                        environment);
}

/// Returns the trigger events by which the statement changes stored rows of `table`. A partition has no access of its own.
unsigned stored_row_events(const RelationDescriptor& table, const StatementUses& uses) {
    unsigned events = 0;
    for (const RelationAccess& access : uses.accesses()) {
        if (access.relation != table.oid && table.parents.empty()) continue;
        if (access.needed & privilege::kDelete) events |= TriggerDescriptor::kDelete;
        if (access.updated.empty()) continue;
        events |= TriggerDescriptor::kUpdate;
        // A row can move to another partition.
        if (table.partition_bound)
            events |= TriggerDescriptor::kDelete | TriggerDescriptor::kInsert;
    }
    return events;
}

Status pass_rows_of(const RelationPtr& table, BindContext& context) {
    const BindEnvironment& environment = context.environment;
    const unsigned events = stored_row_events(*table, context.uses);
    std::set<std::int16_t> disclosed;
    // Inserted values come from the client, so they leave only if they reach a third role.
    const auto add = [&](PassedValues passed, bool has_stored_values) {
        if (has_stored_values || passed.reach_other_role) disclosed.merge(passed.columns);
    };
    for (const TriggerDescriptor& trigger : table->triggers)
        if (trigger_receives_rows(trigger))
            add(TRY(pass_to_trigger(table, trigger, environment)), (trigger.events & events) != 0);
    for (const auto& [name, tree] : written_row_expressions(*table, environment.catalog)) {
        if (!tree) continue;
        const bool is_of_index =
            tree->kind == BoundTree::Kind::kKey || tree->kind == BoundTree::Kind::kIndexPredicate;
        add(TRY(pass_to_functions(table, *tree, environment)),
            is_of_index ? events != 0 : (events & TriggerDescriptor::kUpdate) != 0);
    }
    for (const ColumnDescriptor& column : table->columns)
        if (!column.dropped && column.type.oid >= kFirstUserOid)
            add(TRY(pass_columns(table, {column.number},
                                 called_functions({{column.type.oid}}, environment.catalog), {},
                                 environment)),
                false);
    if (!disclosed.empty())
        context.uses.access(table->oid).disclosed[ValueExit::kFunction].merge(disclosed);
    return {};
}

}  // namespace

NamedRowExpressions index_row_expressions(const IndexDescriptor& index) {
    NamedRowExpressions all;
    if (index.predicate) all.emplace(index.name, index.predicate);
    for (const IndexColumn& key : index.columns)
        if (key.expression) all.emplace(index.name, key.expression);
    return all;
}

NamedRowExpressions index_row_expressions(const RelationDescriptor& table) {
    NamedRowExpressions all;
    for (const IndexDescriptor& index : table.indexes) all.merge(index_row_expressions(index));
    return all;
}

NamedRowExpressions written_row_expressions(const RelationDescriptor& table,
                                            const Catalog& catalog) {
    NamedRowExpressions all = index_row_expressions(table);
    for (const ConstraintDescriptor& constraint : table.constraints)
        if (constraint.check && !constraint.not_enforced)
            all.emplace(constraint.name, constraint.check);
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped && column.generated) all.emplace(column.name, column.default_value);
    all.merge(partition_row_expressions(table, table, catalog));
    return all;
}

NamedRowExpressions partition_row_expressions(const RelationDescriptor& partition,
                                              const RelationDescriptor& table,
                                              const Catalog& catalog) {
    NamedRowExpressions all;
    const auto add = [&](const RelationDescriptor& holder) {
        if (!holder.partition_key) return;
        for (const IndexColumn& key : holder.partition_key->columns)
            if (key.expression) all.emplace(table.name, renumbered(key.expression, holder, table));
    };
    add(partition);
    if (partition.partition_bound)
        for (const RelationPtr& ancestor : all_ancestors(partition, catalog)) add(*ancestor);
    return all;
}

bool can_keep_values(const BoundTree& tree, const Catalog& catalog) {
    return calls_volatile_built_in(tree) || !called_functions(tree.uses, catalog).empty();
}

Result<PassedValues> pass_to_functions(const RelationPtr& table, const BoundTree& tree,
                                       const BindEnvironment& environment) {
    std::vector<ObjectUse> uses = tree.uses;
    uses.push_back({tree.target});  // the domain of a generated column
    std::erase_if(uses, [&](const ObjectUse& use) {
        const RoutinePtr routine = environment.catalog.routines().find(use.object);
        return routine && routine->descriptor.parameters.empty();
    });
    const std::vector<RoutinePtr> functions =
        called_functions(std::move(uses), environment.catalog);
    if (functions.empty() && !calls_volatile_built_in(tree)) return PassedValues();
    return pass_columns(table, RowInputs(*table, environment).of(tree), functions, {}, environment);
}

Status pass_written_rows(BindContext& context) {
    if (!context.uses.is_executable()) return {};
    for (const TableUse& use : context.uses.tables())
        if (use.access == TableAccess::kWrite && use.table->has_rows())
            TRY(pass_rows_of(use.table, context));
    return {};
}

Status pass_to_policy(BindContext& context, const RelationDescriptor& table,
                      const BoundTree& tree) {
    const RelationPtr shared = context.environment.catalog.relation(table.oid);
    if (!shared || !context.uses.is_executable()) return {};
    std::set<std::int16_t> columns =
        TRY(pass_to_functions(shared, tree, context.environment)).columns;
    if (columns.empty())
        for (const std::int16_t column : RowInputs(table, context.environment).of(tree))
            columns.insert(column);
    if (!columns.empty())
        context.uses.access(table.oid).disclosed[ValueExit::kPolicy].merge(columns);
    return {};
}

}  // namespace aerolith
