#include "planner/bind/from/row_security.h"

#include "catalog/authority.h"
#include "catalog/row_security.h"
#include "common/scoped_value.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/masks/row_receivers.h"
#include "planner/bind/stored/row_system_columns.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

using CheckKind = RowCheck::Kind;

std::vector<ExprPtr>& recheck_of(LogicalModify& modify) {
    if (modify.kind == LogicalKind::kUpdate) return modify.as<LogicalUpdate>().recheck;
    if (modify.kind == LogicalKind::kDelete) return modify.as<LogicalDelete>().recheck;
    return modify.as<LogicalMerge>().recheck;
}

bool is_true(const ExprPtr& condition) {
    return condition->is_non_null_constant() && condition->value().as<bool>();
}

/// Removes the privilege requirements that were added since `before` was copied.
void restore_accesses(const std::vector<RelationAccess>& before, StatementUses& uses) {
    for (std::size_t i = 0; i < uses.accesses().size(); ++i) {
        const Oid relation = uses.accesses()[i].relation, role = uses.accesses()[i].role;
        const auto as_role = uses.read_as(role);
        uses.access(relation) = i < before.size() ? before[i] : RelationAccess{relation, role};
    }
}

/// Appends to `row` the system columns that it lacks and that a policy of `table` reads.
void add_policy_columns(BindContext& context, const RelationDescriptor& table,
                        std::vector<ScanColumn>& row) {
    for (const SystemColumn& column : kSystemColumns) {
        const auto reads = [&](const PolicyDescriptor& policy) {
            return reads_system_column(policy.visible.get(), column) ||
                   reads_system_column(policy.writable.get(), column);
        };
        if (std::ranges::none_of(table.policies, reads) ||
            std::ranges::count(row, column.number, &ScanColumn::number) > 0)
            continue;
        row.push_back(
            {column.number, context.new_column(), std::string(column.name), {column.type}});
        context.uses.remember_source(row.back().id, table.oid, column.number);
    }
}

}  // namespace

Result<bool> RowSecurity::is_secured(const RelationDescriptor& table) const {
    if (!table.row_security || !context_.uses.is_executable() ||
        context_.uses.is_constrained(table))
        return false;
    const AccessChecker authority(context_.environment.catalog, context_.environment.database_oid);
    if (!has_row_security(table, context_.uses.reader(), authority)) return false;
    if (TRY(context_.environment.eval.setting("row_security", true)) == "on") return true;
    Error refused =
        error(SqlState::kInsufficientPrivilege,
              "query would be affected by row-level security policy for table \"{}\"", table.name);
    if (!authority.acts_as(context_.uses.reader(), table.owner)) return refused;
    return std::move(refused).hint(
        "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW LEVEL "
        "SECURITY.");
}

/// Binds a policy condition over `row`. The user needs no privileges on the table columns that it reads.
Result<ExprPtr> RowSecurity::bind_policy(const BoundTree& tree, const RelationDescriptor& table,
                                         const std::vector<ScanColumn>& row) {
    const auto recursion = [&] {
        return error(SqlState::kInvalidObjectDefinition,
                     "infinite recursion detected in policy for relation \"{}\"", table.name);
    };
    const std::pair entry(table.oid, &tree);
    if (std::ranges::count(active_, entry) > 0) return recursion();
    const bool is_nested =
        std::ranges::count(active_, table.oid, &decltype(active_)::value_type::first) > 0;
    const ScopedValue restored(active_);
    active_.push_back(entry);
    const std::set<std::int16_t> selected = context_.uses.access(table.oid).selected;
    const InsideDefinition inside(context_);
    ExprPtr condition = TRY(bind_stored(context_, tree, &table, row));
    context_.uses.access(table.oid).selected = selected;
    // The author of a policy does not expect that xmin, which is a checksum here, reveals the other columns.
    if (reads_system_column(&tree, system_column(kXminColumn))) {
        TRY(require_unmasked_xmin(context_, table.oid));
        context_.uses.access(table.oid).selected.insert(kXminColumn);
    }
    // A policy may read its own table if the policies for that read have no subquery.
    if (is_nested && contains_kind(*condition, ExprKind::kSubquery)) return recursion();
    TRY(context_.masks.read_stored(condition, tree, row));
    return condition;
}

/// Returns the checks that a row must pass for `command`: the OR of the permissive policies, and each restrictive
/// policy. If `is_write`, uses WITH CHECK where a policy has it, and otherwise USING.
Result<std::vector<RowCheck>> RowSecurity::policy_checks(const RelationDescriptor& table,
                                                         char command,
                                                         const std::vector<ScanColumn>& row,
                                                         bool is_write) {
    const Policies policies = policies_for(
        table, command, context_.uses.reader(),
        AccessChecker(context_.environment.catalog, context_.environment.database_oid));
    const auto bind = [&](const BoundTree& tree) -> Result<ExprPtr> {
        ExprPtr condition = TRY(bind_policy(tree, table, row));
        // The row of an INSERT comes from the client.
        if (command != 'a') TRY(pass_to_policy(context_, table, tree));
        return condition;
    };
    auto tree_of = [&](const PolicyDescriptor& policy) -> const StoredTree& {
        return is_write && policy.writable ? policy.writable : policy.visible;
    };
    std::vector<ExprPtr> permitted;
    const std::vector<RelationAccess> before = context_.uses.accesses();
    for (const PolicyDescriptor* policy : policies.permissive)
        if (tree_of(*policy)) permitted.push_back(TRY(bind(*tree_of(*policy))));
    // As in PostgreSQL, USING (true) removes the need for privileges on objects that other permissive policies read.
    if (permitted.size() > 1 && std::ranges::any_of(permitted, is_true)) {
        std::erase_if(permitted, std::not_fn(is_true));
        restore_accesses(before, context_.uses);
    }
    std::vector<RowCheck> checks;
    if (permitted.empty()) {
        checks.push_back({CheckKind::kPolicy, "", make_constant(Value::boolean(false))});
        return checks;
    }
    checks.push_back(
        {CheckKind::kPolicy, "", make_connective(ExprKind::kOr, std::move(permitted))});
    for (const PolicyDescriptor* policy : policies.restrictive)
        if (tree_of(*policy))
            checks.push_back({CheckKind::kPolicy, policy->name, TRY(bind(*tree_of(*policy)))});
    return checks;
}

Status RowSecurity::hide_rows(const ScopeTable& table, char command) {
    if (!table.barrier) return {};
    std::vector<ExprPtr>& conditions = table.barrier->conditions;
    for (RowCheck& check :
         TRY(policy_checks(*table.relation, command, table.stored_columns(), false))) {
        auto is_known = [&](const ExprPtr& other) { return same_expr(*other, *check.condition); };
        if (std::ranges::none_of(conditions, is_known))
            conditions.push_back(std::move(check.condition));
    }
    return {};
}

Status RowSecurity::secure_scan(LogicalPtr& scan, ScopeTable& table, bool is_target) {
    context_.masks.add_scan(table);
    if (!TRY(is_secured(*table.relation))) return {};
    if (table.scan) add_policy_columns(context_, *table.relation, table.scan->columns);
    scan = filter_above(std::move(scan), {});
    table.barrier = &scan->as<LogicalFilter>();
    table.barrier->is_barrier = true;
    // Whether the statement also reads its target is known only later, in secure_change().
    return is_target ? Status() : hide_rows(table, 'r');
}

Status RowSecurity::secure_change(LogicalModify& modify, const ScopeTable* target, bool reads) {
    TRY(context_.masks.add_change(modify, target));
    if (!TRY(is_secured(*modify.table))) return {};
    if (modify.kind != LogicalKind::kDelete)
        add_policy_columns(context_, *modify.table, modify.system);
    // The members have just been created, and are not shared with a copy of the plan yet.
    if (modify.kind == LogicalKind::kMerge)
        for (const auto& member : modify.as<LogicalMerge>().members)
            std::const_pointer_cast<LogicalMerge>(member)->system = modify.system;
    std::vector<ScanColumn> row = modify.row;
    row.insert(row.end(), modify.system.begin(), modify.system.end());
    auto add = [&](char command, std::uint8_t operation, CheckKind kind, bool is_write) -> Status {
        for (RowCheck& check : TRY(policy_checks(*modify.table, command, row, is_write))) {
            check.kind = kind;
            check.policy_table = modify.table->name;
            check.operations = operation;
            auto is_known = [&](const RowCheck& other) {
                return other.kind == kind && other.operations == operation &&
                       same_expr(*other.condition, *check.condition);
            };
            if (std::ranges::none_of(modify.checks, is_known))
                modify.checks.push_back(std::move(check));
        }
        return {};
    };
    const bool is_insert = modify.kind == LogicalKind::kInsert;
    const bool is_merge = modify.kind == LogicalKind::kMerge;
    const bool resolves =
        is_insert && modify.as<LogicalInsert>().conflict.action == ConflictClause::Action::kUpdate;
    constexpr std::uint8_t kInsert = TriggerDescriptor::kInsert,
                           kUpdate = TriggerDescriptor::kUpdate,
                           kDelete = TriggerDescriptor::kDelete;
    if (is_insert || is_merge) TRY(add('a', kInsert, CheckKind::kPolicy, true));
    if ((is_insert || (is_merge && modify.returning.present)) && reads)
        TRY(add('r', kInsert, CheckKind::kPolicy, false));
    // In ON CONFLICT DO UPDATE and MERGE, an existing row that fails a policy is an error. A plain UPDATE skips it
    // silently.
    if (resolves || is_merge) TRY(add('w', kUpdate, CheckKind::kPolicyOfOldRow, false));
    if (resolves && reads) TRY(add('r', kUpdate, CheckKind::kPolicyOfOldRow, false));
    if (is_merge) TRY(add('d', kDelete, CheckKind::kPolicyOfOldRow, false));
    if (resolves || is_merge || modify.kind == LogicalKind::kUpdate) {
        TRY(add('w', kUpdate, CheckKind::kPolicy, true));
        if (reads) TRY(add('r', kUpdate, CheckKind::kPolicy, false));
    }
    if (!target) return {};
    if (reads) TRY(hide_rows(*target, 'r'));
    if (!is_merge) TRY(hide_rows(*target, modify.kind == LogicalKind::kUpdate ? 'w' : 'd'));
    // Policies go first, so that the statement's own conditions never see a newer row version that is hidden.
    std::vector<ExprPtr>& recheck = recheck_of(modify);
    for (const ExprPtr& condition : target->barrier->conditions)
        recheck.insert(recheck.begin(), condition->clone());
    return {};
}

}  // namespace aerolith
