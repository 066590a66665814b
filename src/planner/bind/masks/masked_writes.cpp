#include "planner/bind/masks/masked_writes.h"

#include "catalog/inheritance.h"
#include "catalog/row_security.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/masks/search_paths.h"

namespace aerolith {
namespace {

using NamedRowExpressions = std::multimap<std::string_view, StoredTree>;

/// Returns the expressions that maintain the indexes of `table`, by the name of the index. Some are null.
NamedRowExpressions index_row_expressions(const RelationDescriptor& table) {
    NamedRowExpressions all;
    for (const IndexDescriptor& index : table.indexes) {
        all.emplace(index.name, index.predicate);
        for (const IndexColumn& key : index.columns) all.emplace(index.name, key.expression);
    }
    return all;
}

/// Like index_row_expressions(), for all expressions that check, complete or place a written row.
NamedRowExpressions written_row_expressions(const RelationDescriptor& table,
                                            const Catalog& catalog) {
    NamedRowExpressions all = index_row_expressions(table);
    for (const ConstraintDescriptor& constraint : table.constraints)
        if (!constraint.not_enforced) all.emplace(constraint.name, constraint.check);
    for (const ColumnDescriptor& column : table.columns)
        if (!column.dropped && column.generated) all.emplace(column.name, column.default_value);
    for (const RelationPtr& parent : all_ancestors(table, catalog))
        if (parent->partition_key)
            for (const IndexColumn& key : parent->partition_key->columns)
                all.emplace(parent->name, renumbered(key.expression, *parent, table));
    return all;
}

/// Maps the name of each expression that the table evaluates for a row to the columns that it reads. A mask has the name
/// of its column.
std::multimap<std::string_view, std::vector<std::int16_t>> inputs_of_row_expressions(
    const BindContext& context, const RelationDescriptor& table, const MaskedColumns& masks) {
    std::multimap<std::string_view, std::vector<std::int16_t>> all;
    const AccessChecker authority(context.environment.catalog, context.environment.database_oid);
    for (const auto& [name, tree] : written_row_expressions(table, authority.catalog()))
        all.emplace(name, own_columns(tree));
    for (const auto& [column, mask] : masks)
        all.emplace(table.column(column).name, own_columns(mask));
    if (const Oid role = context.uses.reader(); has_row_security(table, role, authority)) {
        const auto add = [&](const PolicyDescriptor* policy) {
            all.emplace(policy->name, own_columns(policy->visible));
            all.emplace(policy->name, own_columns(policy->writable));
        };
        for (const char command : {'r', 'w', 'd'}) {
            const Policies policies = policies_for(table, command, role, authority);
            std::ranges::for_each(policies.permissive, add);
            std::ranges::for_each(policies.restrictive, add);
        }
    }
    for (auto& [name, inputs] : all) {
        for (const std::int16_t input : std::exchange(inputs, {})) {
            if (input <= 0) continue;
            if (const ColumnDescriptor& column = table.column(input); column.generated)
                std::ranges::copy(own_columns(column.default_value), std::back_inserter(inputs));
            else
                inputs.push_back(input);
        }
    }
    return all;
}

/// With CHECK (bonus < salary), a few updates of `bonus` would find a masked salary by binary search.
Status check_no_masked_comparison(const BindContext& context, const RelationDescriptor& table,
                                  const std::set<std::string>& assigned) {
    const MaskedColumns masks = context.masks.masks_of(table);
    for (auto& [name, inputs] : inputs_of_row_expressions(context, table, masks)) {
        const auto is_assigned = [&](std::int16_t input) {
            return assigned.contains(table.column(input).name);
        };
        if (std::erase_if(inputs, is_assigned) == 0) continue;
        if (const std::int16_t masked = first_masked(inputs, masks))
            return mask_forbids("update", table, masked)
                .detail(fmt::format(
                    "The expression of \"{}\" combines the column with an assigned one.", name));
    }
    return {};
}

Status check_masked_assignments(const BindContext& context, const RelationDescriptor& table,
                                const std::vector<AssignmentTarget>& assignments,
                                const std::vector<ScanColumn>& old_row) {
    if (assignments.empty()) return {};
    std::set<std::string> assigned;
    for (const AssignmentTarget& assignment : assignments) {
        const ScanColumn& old = *std::ranges::find(old_row, assignment.number, &ScanColumn::number);
        assigned.insert(old.name);
        std::set<ColumnId> read;
        collect_columns(*assignment.expr, read);
        if (context.masks.contains(old.id) && read.contains(old.id))
            return mask_forbids("update", table, old.number)
                .detail(
                    "The new value would be computed from the mask instead of the stored value.");
    }
    TRY(check_no_masked_comparison(context, table, assigned));
    for (const RelationPtr& child : descendants_of(table.oid, context.environment.catalog))
        TRY(check_no_masked_comparison(context, *child, assigned));
    return {};
}

bool trigger_receives_rows(const TriggerDescriptor& trigger) {
    return trigger.enabled != 'D' && (trigger.each_row || trigger.has_transition_table());
}

/// Returns the trigger events by which `change` processes existing rows.
unsigned events_on_stored_rows(const LogicalModify& change) {
    bool updates = change.kind == LogicalKind::kUpdate,
         deletes = change.kind == LogicalKind::kDelete;
    if (change.kind == LogicalKind::kInsert)
        updates = static_cast<const LogicalInsert&>(change).conflict.action ==
                  ConflictClause::Action::kUpdate;
    if (change.kind == LogicalKind::kMerge)
        for (const MergeAction& action : static_cast<const LogicalMerge&>(change).actions) {
            updates |= action.kind == MergeAction::Kind::kUpdate;
            deletes |= action.kind == MergeAction::Kind::kDelete;
        }
    unsigned events = 0;
    if (updates) events |= TriggerDescriptor::kUpdate;
    if (deletes) events |= TriggerDescriptor::kDelete;
    // A row that moves to another partition is deleted and inserted.
    if (updates && change.table->partition_key)
        events |= TriggerDescriptor::kDelete | TriggerDescriptor::kInsert;
    return events;
}

/// Checks the functions to which `events` pass the stored rows of `table`.
Status check_stored_row_functions(const BindContext& context, const RelationDescriptor& table,
                                  unsigned events) {
    const MaskedColumns masks = context.masks.masks_of(table);
    if (masks.empty()) return {};
    const Catalog& catalog = context.environment.catalog;
    std::vector<ObjectUse> uses;
    const auto add = [&](const StoredTree& tree) {
        // The columns of a tree omit whole-row references, so every expression counts.
        if (tree) uses.insert(uses.end(), tree->uses.begin(), tree->uses.end());
    };
    for (const TriggerDescriptor& trigger : table.triggers) {
        if (!(trigger.events & events) || !trigger_receives_rows(trigger)) continue;
        uses.push_back({trigger.function});
        add(trigger.when);
    }
    for (const auto& named : (events & TriggerDescriptor::kUpdate)
                                 ? written_row_expressions(table, catalog)
                                 : index_row_expressions(table))
        add(named.second);
    return require_fixed_paths(std::move(uses), table, masks.begin()->first, catalog);
}

/// DO UPDATE would show which row has a guessed value.
Status check_masked_arbiters(const LogicalInsert& insert, const MaskedColumns& masks) {
    if (insert.conflict.action != ConflictClause::Action::kUpdate) return {};
    for (const Oid arbiter : insert.conflict.arbiters) {
        const IndexDescriptor& index = *insert.table->find_index(arbiter);
        for (const auto& columns : {columns_in_key(index.columns), own_columns(index.predicate)})
            if (const std::int16_t masked = first_masked(columns, masks))
                return mask_forbids("update the conflicting row of", *insert.table, masked);
    }
    return {};
}

Status check_masked_trigger(const RelationDescriptor& table, const TriggerDescriptor& trigger,
                            const AccessChecker& authority) {
    if (!trigger_receives_rows(trigger)) return {};
    const auto check = [&](Oid function) -> Status {
        const RoutinePtr routine = authority.catalog().routines().find(function);
        if (!routine) return {};
        const MaskedColumns masks = masked_columns(table, routine->descriptor.owner, authority);
        if (masks.empty()) return {};
        return mask_forbids(fmt::format("fire trigger \"{}\" of", trigger.name), table,
                            masks.begin()->first)
            .detail(fmt::format("The mask applies to the owner of function {}.",
                                routine->descriptor.name))
            .hint("Drop the trigger, or review the function and give it to the table's owner.");
    };
    if (trigger.when)
        for (const ObjectUse& use : trigger.when->uses) TRY(check(use.object));
    return check(trigger.function);
}

Status check_masked_reference(const RelationDescriptor& table, const ConstraintDescriptor& key,
                              const AccessChecker& authority) {
    if (key.kind != 'f' || key.not_enforced) return {};
    const RelationPtr referenced = authority.catalog().relation(key.referenced_table);
    if (!referenced) return {};
    const std::int16_t masked =
        first_masked(key.referenced_columns, masked_columns(*referenced, table.owner, authority));
    if (masked == 0) return {};
    return mask_forbids("reference", *referenced, masked)
        .detail(fmt::format("The mask applies to the owner of table \"{}\".", table.name))
        .hint(fmt::format("Drop constraint \"{}\", or change the table's owner.", key.name));
}

}  // namespace

Status check_masked_change(const BindContext& context, const LogicalModify& change,
                           const std::vector<ScanColumn>& old_row) {
    if (const unsigned events = events_on_stored_rows(change)) {
        TRY(check_stored_row_functions(context, *change.table, events));
        for (const RelationPtr& child :
             descendants_of(change.table->oid, context.environment.catalog))
            TRY(check_stored_row_functions(context, *child, events));
    }
    const auto check = [&](const std::vector<AssignmentTarget>& assignments) {
        return check_masked_assignments(context, *change.table, assignments, old_row);
    };
    if (change.kind == LogicalKind::kUpdate)
        return check(static_cast<const LogicalUpdate&>(change).assignments);
    if (change.kind == LogicalKind::kInsert) {
        const auto& insert = static_cast<const LogicalInsert&>(change);
        TRY(check_masked_arbiters(insert, context.masks.masks_of(*change.table)));
        return check(insert.conflict.assignments);
    }
    if (change.kind == LogicalKind::kMerge)
        for (const MergeAction& action : static_cast<const LogicalMerge&>(change).actions)
            if (action.kind == MergeAction::Kind::kUpdate) TRY(check(action.values));
    return {};
}

Status check_masked_rule(const BindContext& context, const RelationDescriptor& table,
                         const RuleDescriptor& rule) {
    const MaskedColumns masks = context.masks.masks_of(table);
    if (masks.empty() || rule.event == TriggerDescriptor::kInsert) return {};
    std::vector<StoredTree> trees = rule.actions;
    trees.push_back(rule.condition);
    for (const StoredTree& tree : trees)
        if (const std::int16_t masked = first_masked(own_columns(tree), masks))
            return mask_forbids(fmt::format("apply rule \"{}\" of", rule.name), table, masked);
    return {};
}

Status check_masked_observers(const BindContext& context) {
    if (!context.uses.is_executable()) return {};
    const AccessChecker authority(context.environment.catalog, context.environment.database_oid);
    for (const TableUse& use : context.uses.tables()) {
        if (use.access != TableAccess::kWrite) continue;
        for (const TriggerDescriptor& trigger : use.table->triggers)
            TRY(check_masked_trigger(*use.table, trigger, authority));
        for (const ConstraintDescriptor& constraint : use.table->constraints)
            TRY(check_masked_reference(*use.table, constraint, authority));
    }
    return {};
}

}  // namespace aerolith
