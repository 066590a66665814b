#include "planner/bind/masks/masked_writes.h"

#include "catalog/inheritance.h"
#include "catalog/row_security.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/masks/key_probes.h"
#include "planner/bind/masks/row_inputs.h"
#include "planner/bind/masks/row_receivers.h"
#include "planner/bind/masks/search_paths.h"

namespace aerolith {
namespace {

/// Like written_row_expressions(), with the expressions that decide what `role` sees of a row. A mask has the name of
/// its column.
NamedRowExpressions observable_row_expressions(const RelationDescriptor& table,
                                               const MaskedColumns& masks, Oid role,
                                               const AccessChecker& authority) {
    NamedRowExpressions all = written_row_expressions(table, authority.catalog());
    all.emplace("ttl_expiration_expression", table.expiry);
    for (const auto& [column, mask] : masks) all.emplace(table.column(column).name, mask);
    if (!has_row_security(table, role, authority)) return all;
    const auto add = [&](const PolicyDescriptor* policy) {
        all.emplace(policy->name, policy->visible);
        all.emplace(policy->name, policy->writable);
    };
    for (const char command : {'r', 'w', 'd'}) {
        const Policies policies = policies_for(table, command, role, authority);
        std::ranges::for_each(policies.permissive, add);
        std::ranges::for_each(policies.restrictive, add);
    }
    return all;
}

Status check_masked_assignments(const BindContext& context, const RelationDescriptor& table,
                                const std::vector<AssignmentTarget>& assignments,
                                const std::vector<ScanColumn>& old_row) {
    if (assignments.empty()) return {};
    std::set<std::string> assigned;
    for (const AssignmentTarget& assignment : assignments) {
        const ScanColumn& old = *std::ranges::find(old_row, assignment.number, &ScanColumn::number);
        assigned.insert(old.name);
        std::set<ColumnId> read = columns_read_by(*assignment.expr);
        if (context.masks.contains(old.id) && read.contains(old.id))
            return mask_forbids("update", table, old.number)
                .detail(
                    "The new value would be computed from the mask instead of the stored value.");
    }
    const auto check = [&](const RelationDescriptor& each) {
        return check_no_masked_comparison(each, context.masks.masks_of(each), assigned,
                                          context.uses.reader(), context.environment);
    };
    TRY(check(table));
    for (const RelationPtr& child : descendants_of(table.oid, context.environment.catalog))
        TRY(check(*child));
    return {};
}

/// Returns the trigger events by which `change` processes existing rows.
unsigned events_on_stored_rows(const LogicalModify& change) {
    bool updates = change.kind == LogicalKind::kUpdate,
         deletes = change.kind == LogicalKind::kDelete;
    if (change.kind == LogicalKind::kInsert)
        updates = change.as<LogicalInsert>().conflict.action == ConflictClause::Action::kUpdate;
    if (change.kind == LogicalKind::kMerge)
        for (const MergeAction& action : change.as<LogicalMerge>().actions) {
            updates |= action.kind == MergeAction::Kind::kUpdate;
            deletes |= action.kind == MergeAction::Kind::kDelete;
        }
    unsigned events = 0;
    if (updates) events |= TriggerDescriptor::kUpdate;
    if (deletes) events |= TriggerDescriptor::kDelete;
    return events;
}

/// Checks the functions to which the expressions of `table` pass masked values during `events`.
Status check_stored_row_functions(const BindContext& context, const RelationDescriptor& table,
                                  unsigned events) {
    const MaskedColumns masks = context.masks.masks_of(table);
    if (masks.empty()) return {};
    for (const auto& [name, tree] :
         (events & TriggerDescriptor::kUpdate)
             ? written_row_expressions(table, context.environment.catalog)
             : index_row_expressions(table)) {
        const std::int16_t masked =
            first_masked(RowInputs(table, context.environment).of(tree), masks);
        if (masked == 0) continue;
        std::vector<ObjectUse> uses = tree->uses;
        uses.push_back({tree->target});  // the domain of a generated column
        TRY(require_fixed_paths(std::move(uses), table, masked, context.environment));
    }
    return {};
}

/// DO UPDATE would show which row has the value, even if that is only the default.
Status check_masked_arbiters(const BindContext& context, const LogicalInsert& insert) {
    if (insert.conflict.action != ConflictClause::Action::kUpdate) return {};
    const RelationDescriptor& table = *insert.table;
    for (const Oid arbiter : insert.conflict.arbiters) {
        const auto columns = RowInputs(table, context.environment).of(*table.find_index(arbiter));
        if (const std::int16_t masked = first_masked(columns, context.masks.masks_of(table)))
            return mask_forbids("update the conflicting row of", table, masked);
    }
    return {};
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

bool changes_stored_rows(const LogicalOp& plan) {
    return (is_modify(plan.kind) && events_on_stored_rows(plan.as<LogicalModify>())) ||
           std::ranges::any_of(plan.children,
                               [](const LogicalPtr& child) { return changes_stored_rows(*child); });
}

Status check_no_masked_comparison(const RelationDescriptor& table, const MaskedColumns& masks,
                                  const std::set<std::string>& assigned, Oid role,
                                  const BindEnvironment& environment) {
    if (masks.empty()) return {};
    const AccessChecker authority(environment.catalog, environment.database_oid);
    const auto is_generated = [&](std::int16_t input) { return table.column(input).generated; };
    const auto is_assigned = [&](std::int16_t input) {
        return assigned.contains(table.column(input).name);
    };
    for (const auto& [name, tree] : observable_row_expressions(table, masks, role, authority)) {
        RowInputs::Columns inputs = RowInputs(table, environment).of(tree);
        std::erase_if(inputs, is_generated);
        if (std::erase_if(inputs, is_assigned) == 0) continue;
        if (const std::int16_t masked = first_masked(inputs, masks))
            return mask_forbids("update", table, masked)
                .detail(fmt::format(
                    "The expression of \"{}\" combines the column with an assigned one.", name));
    }
    return {};
}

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
    if (change.kind == LogicalKind::kUpdate) return check(change.as<LogicalUpdate>().assignments);
    if (change.kind == LogicalKind::kInsert) {
        const auto& insert = change.as<LogicalInsert>();
        TRY(check_masked_arbiters(context, insert));
        return check(insert.conflict.assignments);
    }
    if (change.kind == LogicalKind::kMerge)
        for (const MergeAction& action : change.as<LogicalMerge>().actions)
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
        for (const ConstraintDescriptor& constraint : use.table->constraints)
            TRY(check_masked_reference(*use.table, constraint, authority));
    }
    return check_masked_probes(context);
}

}  // namespace aerolith
