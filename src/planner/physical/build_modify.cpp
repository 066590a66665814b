#include "planner/logical/unread_columns.h"
#include "planner/physical/builder.h"

namespace aerolith {
namespace {

std::vector<ColumnId> ids_of(const std::vector<ScanColumn>& row) {
    std::vector<ColumnId> ids;
    ids.reserve(row.size());
    for (const ScanColumn& column : row) ids.push_back(column.id);
    return ids;
}

/// Returns the columns of a written row that RETURNING and policies can read.
std::vector<ColumnId> written_columns(const LogicalModify& op) {
    std::vector<ColumnId> ids = ids_of(op.row);
    for (const ScanColumn& column : op.system) ids.push_back(column.id);
    return ids;
}

std::size_t position_of(const std::vector<ScanColumn>& row, std::int16_t number) {
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (row[i].number == number) return i;
    }
    UNREACHABLE();
}

/// Returns the position in the row of `table` of the column that has attnum `number` in the statement's target table.
std::size_t position_in(const LogicalModify& table, const LogicalModify& op, std::int16_t number) {
    return position_of(table.row, table.table->find_column(op.table->column(number).name)->number);
}

/// Returns the attnums of the columns of `mark` whose large values are left as references. `named` is the mark of the
/// table that the statement names.
std::vector<std::int16_t> unread_in_mark(const RowMark& mark, const RowMark& named) {
    std::vector<std::int16_t> numbers;
    for (const ScanColumn& column : mark.columns)
        if (named.unread.contains(column.id)) numbers.push_back(column.number);
    return numbers;
}

}  // namespace

PhysicalRowMark PhysicalBuilder::resolve_mark(const RowMark& mark, const Slots& slots) {
    PhysicalRowMark resolved{
        mark.table, find_slot(slots, mark.row_key), {}, mark.strength, mark.wait};
    for (const ScanColumn& column : mark.columns)
        resolved.slots.push_back({find_slot(slots, column.id), column.number});
    return resolved;
}

void PhysicalBuilder::fill_modify(const LogicalModify& op, PhysicalModify& node,
                                  const Slots& returning_slots) {
    read_only_ = false;
    node.table = op.table;
    node.alias = op.alias;
    for (const ScanColumn& column : op.row) node.row.push_back(column.number);
    for (const ScanColumn& column : op.system) node.system.push_back(column.number);
    Slots row = ids_of(op.row);
    for (const RowCheck& check : op.checks)
        node.checks.push_back({check.kind, check.name,
                               resolve(*check.condition, written_columns(op)), check.operations,
                               check.denial, check.policy_table});
    node.given = op.given;
    for (const AssignmentTarget& target : op.generated)
        node.generated.push_back({position_of(op.row, target.number), resolve(*target.expr, row)});
    node.references = op.references;
    node.referenced_by = op.referenced_by;
    node.root = op.root;
    node.foreign = op.foreign;
    if (op.route) {
        std::shared_ptr<const PhysicalRoute>& built = routes_[op.route.get()];
        if (!built) built = std::make_shared<const PhysicalRoute>(build_route(*op.route, op));
        node.route = built;
    }
    node.has_returning = op.returning.present;
    for (const ProjectItem& item : op.returning.items) {
        node.returning.push_back(resolve(*item.expr, returning_slots));
        node.columns.push_back(item.column.id);
        node.types.push_back(item.expr->type);
    }
}

PhysicalRoute PhysicalBuilder::build_route(const Route& route, const LogicalModify& op) {
    const Slots row = ids_of(op.route->row);
    PhysicalRoute built{route.table, {}, resolve_all(route.key, row)};
    if (route.condition) built.condition.push_back(resolve(*route.condition, row));
    for (const Route& partition : route.partitions)
        built.partitions.push_back(build_route(partition, op));
    if (!route.insert) return built;
    auto insert = std::make_shared<PhysicalInsert>();
    fill_modify(*route.insert, *insert, {});
    insert->root = op.root;
    for (const ScanColumn& column : op.system) insert->system.push_back(column.number);
    if (op.kind == LogicalKind::kInsert)
        fill_conflict(op.as<LogicalInsert>(), *route.insert, *insert);
    built.insert = std::move(insert);
    return built;
}

void PhysicalBuilder::fill_conflict(const LogicalInsert& op, const LogicalInsert& table,
                                    PhysicalInsert& node) {
    node.conflict = op.conflict.action;
    node.arbiters = table.conflict.arbiters;
    if (op.conflict.action != ConflictClause::Action::kUpdate) return;
    Slots both = ids_of(table.row);
    for (const ScanColumn& column : table.row)
        both.push_back(std::ranges::find(op.conflict.excluded, column.name, &ScanColumn::name)->id);
    for (const AssignmentTarget& assignment : op.conflict.assignments)
        node.conflict_assignments.push_back(
            {position_in(table, op, assignment.number), resolve(*assignment.expr, both)});
    if (op.conflict.where) node.conflict_where = resolve(*op.conflict.where, both);
    node.unread = unread_on_conflict(op, table);
}

PhysicalPtr PhysicalBuilder::build_insert(const LogicalInsert& op) {
    PhysicalPtr child = build(op.child());
    auto insert = std::make_unique<PhysicalInsert>();
    for (const AssignmentTarget& value : op.values)
        insert->values.push_back(resolve(*value.expr, child->columns));
    Slots returning = written_columns(op);
    insert->returns_existing = op.returning.action != 0;
    for (const ScanColumn& column : op.returning.existing) returning.push_back(column.id);
    if (insert->returns_existing) returning.push_back(op.returning.action);
    fill_modify(op, *insert, returning);
    fill_conflict(op, op, *insert);
    return finish(std::move(insert), std::move(child));
}

PhysicalPtr PhysicalBuilder::build_update(const LogicalUpdate& op) {
    PhysicalPtr child = build(op.child());
    auto update = std::make_unique<PhysicalUpdate>();
    const Slots& slots = child->columns;
    Slots returning = written_columns(op);
    returning.insert(returning.end(), slots.begin(), slots.end());
    fill_modify(op, *update, returning);
    update->mark = resolve_mark(op.mark, slots);
    update->unread = update->mark.unread = unread_in_mark(op.mark, op.mark);
    for (const AssignmentTarget& assignment : op.assignments) {
        update->assignments.push_back(
            {position_of(op.row, assignment.number), resolve(*assignment.expr, slots)});
    }
    update->recheck = resolve_all(op.recheck, slots);
    return finish(std::move(update), std::move(child));
}

PhysicalPtr PhysicalBuilder::build_delete(const LogicalDelete& op) {
    PhysicalPtr child = build(op.child());
    auto erase = std::make_unique<PhysicalDelete>();
    const Slots& slots = child->columns;
    Slots returning = ids_of(op.row);
    returning.insert(returning.end(), slots.begin(), slots.end());
    fill_modify(op, *erase, returning);
    erase->mark = resolve_mark(op.mark, slots);
    erase->unread = erase->mark.unread = unread_in_mark(op.mark, op.mark);
    erase->recheck = resolve_all(op.recheck, slots);
    return finish(std::move(erase), std::move(child));
}

std::unique_ptr<PhysicalMerge> PhysicalBuilder::merge_into(const LogicalMerge& op,
                                                           const LogicalMerge& table,
                                                           const Slots& slots) {
    const bool is_member = &table != &op;
    auto merge = std::make_unique<PhysicalMerge>();
    Slots returning = written_columns(table);
    returning.insert(returning.end(), slots.begin(), slots.end());
    returning.push_back(op.returning.action);
    fill_modify(table, *merge, returning);
    merge->has_returning = op.returning.present;
    if (is_member)
        for (const ProjectItem& item : op.returning.items)
            merge->returning.push_back(resolve(*item.expr, returning));
    for (const RowCheck& check : op.checks)
        if (is_member && check.kind != RowCheck::Kind::kConstraint &&
            check.kind != RowCheck::Kind::kPartition)
            merge->checks.push_back({check.kind, check.name,
                                     resolve(*check.condition, written_columns(table)),
                                     check.operations, check.denial, check.policy_table});
    merge->mark = resolve_mark(table.mark, slots);
    merge->unread = merge->mark.unread = unread_in_mark(table.mark, op.mark);
    for (const MergeAction& action : op.actions) {
        if (is_member && !action.matched) continue;
        auto& resolved = merge->actions.emplace_back(action.kind, action.matched, action.by_source);
        if (action.condition) resolved.condition.push_back(resolve(*action.condition, slots));
        for (const AssignmentTarget& value : action.values)
            resolved.values.push_back(
                {position_in(table, op, value.number), resolve(*value.expr, slots)});
    }
    merge->recheck = resolve_all(op.recheck, slots);
    merge->has_source = resolve_all(op.has_source, slots);
    merge->rejoin = resolve_all(op.rejoin, slots);
    return merge;
}

PhysicalPtr PhysicalBuilder::build_merge(const LogicalMerge& op) {
    PhysicalPtr child = build(op.child());
    std::unique_ptr<PhysicalMerge> merge = merge_into(op, op, child->columns);
    for (const auto& member : op.members)
        merge->members.push_back(merge_into(op, *member, child->columns));
    return finish(std::move(merge), std::move(child));
}

PhysicalPtr PhysicalBuilder::build_commands(const LogicalCommands& op) {
    read_only_ = false;
    auto commands = std::make_unique<PhysicalCommands>();
    commands->counted = op.counted;
    commands->returning = op.returning;
    for (const LogicalPtr& child : op.children) {
        init_plans_.clear();  // each command sees the changes of those before it
        commands->children.push_back(build(*child));
    }
    return finish(std::move(commands));
}

PhysicalPtr PhysicalBuilder::lock_rows(const LogicalLockRows& op, PhysicalPtr child) {
    auto lock = std::make_unique<PhysicalLockRows>();
    for (const RowMark& mark : op.marks) lock->marks.push_back(resolve_mark(mark, child->columns));
    lock->recheck = resolve_all(op.recheck, child->columns);
    read_only_ = false;
    return finish(std::move(lock), std::move(child));
}

}  // namespace aerolith
