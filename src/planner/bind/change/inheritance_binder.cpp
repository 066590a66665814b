#include "planner/bind/change/inheritance_binder.h"

#include <map>
#include <vector>

#include "catalog/inheritance.h"
#include "catalog/partitions.h"
#include "catalog/system_columns.h"
#include "planner/bind/change/row_checks.h"
#include "planner/bind/change/target.h"
#include "planner/bind/change/update_delete.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/foreign_source.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/partition_choice.h"
#include "planner/bind/query/current_of.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/stored/partition_conditions.h"
#include "planner/bind/views/simple_view.h"
#include "planner/logical/make.h"
#include "planner/logical/operators.h"

namespace aerolith {
namespace {

/// An UPDATE or DELETE of a table with children is bound once per table. This class turns its volatile or locking
/// subqueries and FROM items into WITH queries, so that all tables see the result of a single evaluation.
class SharedSubqueries {
  public:
    explicit SharedSubqueries(BindContext& context) : context_(context) {}

    /// Replaces the volatile or locking subqueries in `change`, the UPDATE or DELETE of one table, with scans of shared
    /// WITH queries. Skips those without a position in the statement's text, because they cannot be matched between the
    /// tables.
    void share(LogicalOp& change);
    /// Returns `plan` wrapped in the definitions of the shared WITH queries.
    LogicalPtr around(LogicalPtr plan) &&;

  private:
    /// Returns a scan of the WITH query for `key`, which the first call defines as `query`.
    LogicalPtr shared_scan(int key, const LogicalOp& query, std::vector<OutputColumn> columns);

    BindContext& context_;
    /// The shared WITH queries. The key is a subquery's position in the statement's text, or -1, -2, ... for FROM
    /// items.
    std::map<int, std::unique_ptr<LogicalCte>> definitions_;
};

/// Returns the columns that the subquery yields, or nullopt if its node does not show their types.
std::optional<std::vector<OutputColumn>> typed_columns(const Expr& subquery) {
    const auto& call = subquery.get<SubqueryCall>();
    std::vector<OutputColumn> columns;
    if (call.kind == SubqueryKind::kExists) return columns;
    for (ColumnId id : call.columns) {
        std::optional<Type> type;
        if (call.kind == SubqueryKind::kScalar && call.columns.size() == 1) type = subquery.type;
        if (call.comparison)
            walk(*call.comparison, [&](const Expr& node) {
                if (node.kind == ExprKind::kColumn && node.column() == id) type = node.type;
            });
        if (!type) return std::nullopt;
        columns.push_back({id, "", *type});
    }
    return columns;
}

bool needs_sharing(const LogicalOp& query) {
    return !is_repeatable(query) && free_columns(query).empty();
}

void SharedSubqueries::share(LogicalOp& change) {
    int from_item = 0;
    for (LogicalOp* op = &change; op->kind != LogicalKind::kScan; op = &op->child()) {
        for_each_expr(*op, [&](ExprPtr& expr) {
            rewrite(expr, [&](ExprPtr& node) {
                if (node->kind != ExprKind::kSubquery || node->location < 0) return;
                auto& call = node->get<SubqueryCall>();
                if (!needs_sharing(*call.plan)) return;
                if (std::optional<std::vector<OutputColumn>> columns = typed_columns(*node))
                    call.plan = shared_scan(node->location, *call.plan, *std::move(columns));
            });
        });
        if (op->kind == LogicalKind::kJoin && needs_sharing(op->child(1)))
            op->children[1] =
                shared_scan(--from_item, op->child(1), typed_output_columns(op->child(1)));
    }
}

LogicalPtr SharedSubqueries::shared_scan(int key, const LogicalOp& query,
                                         std::vector<OutputColumn> columns) {
    std::unique_ptr<LogicalCte>& definition = definitions_[key];
    if (!definition) {
        definition = std::make_unique<LogicalCte>();
        definition->cte = context_.ctes.new_id();
        definition->name = "subquery";
        definition->materialized = true;
        for (const OutputColumn& column : columns) definition->columns.push_back(column.id);
        definition->children.push_back(query.clone());
    }
    auto scan = std::make_unique<LogicalCteScan>();
    scan->cte = definition->cte;
    scan->alias = definition->name;
    scan->columns = std::move(columns);
    return scan;
}

LogicalPtr SharedSubqueries::around(LogicalPtr plan) && {
    for (auto& [key, definition] : definitions_) {
        definition->children.push_back(std::move(plan));
        plan = std::move(definition);
    }
    return plan;
}

RowMark& mark_of(LogicalModify& change) {
    return change.kind == LogicalKind::kUpdate ? change.as<LogicalUpdate>().mark
                                               : change.as<LogicalDelete>().mark;
}

/// Returns the scan of the target table, which is always the leftmost leaf.
LogicalScan& scan_of(LogicalOp& change) {
    LogicalOp* op = &change;
    while (op->kind != LogicalKind::kScan) op = &op->child();
    return op->as<LogicalScan>();
}

/// Returns whether an UPDATE of a partitioned table can move a row of `members` to another partition.
bool may_move_rows(const LogicalModify& change, const std::vector<RelationPtr>& members,
                   const Catalog& catalog) {
    const auto is_given = [&](const IndexColumn& key, const RelationDescriptor& of) {
        return key.number == 0 ||
               std::ranges::count(
                   change.given, change.table->find_column(of.column(key.number).name)->number) > 0;
    };
    const auto decides = [&](const RelationPtr& table) {
        return std::ranges::count(table->triggers, 'b', &TriggerDescriptor::timing) > 0 ||
               (table->partition_key &&
                std::ranges::any_of(table->partition_key->columns,
                                    [&](const IndexColumn& key) { return is_given(key, *table); }));
    };
    return change.kind == LogicalKind::kUpdate && change.table->partition_key &&
           std::ranges::any_of(members, [&](const RelationPtr& member) {
               for (const RelationPtr& table : partition_ancestors(member, catalog)) {
                   if (decides(table)) return true;
                   if (table->oid == change.table->oid) break;
               }
               return false;
           });
}

bool follows_statements(const TriggerDescriptor& trigger) {
    return !trigger.each_row && trigger.timing == 'a';
}

void keep_triggers(LogicalModify& change, const auto& is_kept) {
    auto table = std::make_shared<RelationDescriptor>(*change.table);
    std::erase_if(table->triggers, std::not_fn(is_kept));
    change.table = mark_of(change).table = std::move(table);
}

/// Returns whether the other inputs of `change` could yield different results for each member table.
bool reads_volatile(const LogicalOp& change) {
    bool found = false;
    for (const LogicalOp* op = &change; op->kind != LogicalKind::kScan; op = &op->child()) {
        if (op->kind == LogicalKind::kJoin) found |= !is_repeatable(op->child(1));
        for_each_subquery(*op, [&](const LogicalOp& query) {
            found |= free_columns(query).empty() && !is_repeatable(query);
        });
    }
    return found;
}

bool has_current_of(const ast::Statement& statement) {
    const ast::Expr* where = statement.kind == ast::StatementKind::kUpdate
                                 ? statement.as<ast::UpdateStatement>().where
                                 : statement.as<ast::DeleteStatement>().where;
    return where && where->kind == ast::ExprKind::kCurrentOf;
}

/// If the statement's target is a view, switches to the role that accesses the table below it, whose user mapping applies.
Status pass_through_views(BindContext& context, const ast::Statement& statement) {
    const ast::RelationRef& target = statement.kind == ast::StatementKind::kUpdate
                                         ? *statement.as<ast::UpdateStatement>().relation
                                         : *statement.as<ast::DeleteStatement>().relation;
    for (RelationPtr level = TRY(context.names.find_relation(target.name));
         level->kind == RelationKind::kView;) {
        context.uses.pass_to(view_access_role(*level));
        level = TRY(SimpleView::of(*level, context.environment)).base;
    }
    return {};
}

Status check_supported(const LogicalModify& change) {
    if (reads_volatile(change))
        return not_supported(
                   "a volatile or locking subquery in UPDATE or DELETE of a table with children")
            .hint("Move the subquery into a WITH query, which is evaluated only once.");
    return {};
}

}  // namespace

std::vector<RelationPtr> InheritanceBinder::descendants(const RelationDescriptor& parent) const {
    std::vector<RelationPtr> all =
        descendants_of(parent.oid, context_.environment.catalog, context_.environment.detaching);
    std::erase_if(all, [&](const RelationPtr& table) {
        return table->partition_key ||
               (table->temporary &&
                context_.names.schema_name(*table) != context_.environment.temporary_schema);
    });
    return all;
}

bool InheritanceBinder::defers(const RelationDescriptor& table) const {
    const PartitionChoice* choice = context_.environment.partitions;
    if (!choice || !choice->is_first_pass || !table.partition_key) return false;
    const Catalog& catalog = context_.environment.catalog;
    const std::span<const Oid> children = catalog.children(table.oid);
    return children.size() > 1 || std::ranges::any_of(children, [&](Oid child) {
               return !catalog.children(child).empty();
           });
}

std::vector<RelationPtr> InheritanceBinder::scanned_members(
    const RelationDescriptor& parent) const {
    const PartitionChoice* choice = context_.environment.partitions;
    if (defers(parent)) return {};
    if (!choice || !choice->scanned.contains(parent.oid)) return descendants(parent);
    // Use the same order as descendants(): by depth, then by OID.
    const std::set<Oid>& chosen = choice->scanned.at(parent.oid);
    std::vector<RelationPtr> tables;
    const auto add_children = [&](Oid table) {
        for (const Oid oid : chosen)
            if (RelationPtr child = context_.environment.catalog.relation(oid);
                child->parents[0] == table && is_included(*child, context_.environment.detaching))
                tables.push_back(std::move(child));
    };
    add_children(parent.oid);
    for (std::size_t i = 0; i < tables.size(); ++i)
        if (tables[i]->partition_key) add_children(tables[i]->oid);
    std::erase_if(tables,
                  [](const RelationPtr& table) { return table->partition_key.has_value(); });
    return tables;
}

void InheritanceBinder::move_columns(std::vector<ScanColumn>& columns,
                                     const RelationDescriptor& child) {
    std::vector<ScanColumn> moved = row_columns(context_, child);
    for (const ScanColumn& column : columns) {
        if (column.number <= 0)
            moved.push_back(column);
        else
            std::ranges::find(moved, column.name, &ScanColumn::name)->id = column.id;
    }
    columns = std::move(moved);
}

Status InheritanceBinder::note_bound(LogicalScan& scan) {
    scan.partition_condition = TRY(bind_partition_condition(context_, *scan.table, scan.columns));
    return {};
}

Status InheritanceBinder::move_scan(LogicalScan& scan, const RelationPtr& child) {
    Scope unused;
    const LogicalPtr own = scan_table(context_, child, scan.alias, unused);
    scan.table = unused.tables.front().scan->table;
    scan.statistics = unused.tables.front().scan->statistics;
    scan.stored_bytes = unused.tables.front().scan->stored_bytes;
    scan.segment_bytes = unused.tables.front().scan->segment_bytes;
    scan.foreign = unused.tables.front().scan->foreign;
    move_columns(scan.columns, *child);
    scan.index_expressions.clear();
    bind_scan_indexes(context_, scan);
    return note_bound(scan);
}

Status InheritanceBinder::add_arm(const RelationPtr& member, const ScopeTable& parent,
                                  LogicalSetOperation& all) {
    TRY(check_foreign_scan(context_, *member));
    context_.uses.use_table(member, TableAccess::kRead);
    Scope own;
    auto arm = make_above<LogicalProject>(scan_table(context_, member, parent.alias, own));
    LogicalScan& scan = *own.tables.front().scan;
    std::vector<ColumnId>& inputs = all.inputs.emplace_back();
    const auto add = [&](ExprPtr value) {
        const OutputColumn column =
            context_.new_output(all.columns[inputs.size()].name, value->type);
        inputs.push_back(column.id);
        arm->items.push_back({column, std::move(value)});
    };
    std::vector<ScanColumn> columns = parent.family->columns;
    for (ScanColumn& column : columns) {
        if (column.number < 0)
            scan.columns.push_back(
                {column.number, context_.new_column(), column.name, column.type});
        const ScanColumn& read = *std::ranges::find(scan.columns, column.name, &ScanColumn::name);
        column.number = read.number;
        // A virtual column is computed above the union, so that it follows a row that is locked and read again.
        context_.virtual_columns.leave_unexpanded(read.id);
        add(make_column(read.id, read.type));
    }
    // The row marks of the other members get a NULL key, as for the unmatched side of an outer join.
    for (RowMark& mark : parent.family->marks) {
        const Type key{type_oid::kBytea};
        add(mark.table == member ? make_column(row_key_of(context_, scan), key)
                                 : make_constant(Value::null(key)));
        for (const ScanColumn& own : mark.columns) {
            if (std::ranges::count(columns, own.id, &ScanColumn::id) > 0) continue;
            if (mark.table != member) {
                add(make_constant(Value::null(own.type)));
                continue;
            }
            const ScanColumn& read = *std::ranges::find(scan.columns, own.name, &ScanColumn::name);
            context_.virtual_columns.leave_unexpanded(read.id);
            add(make_column(read.id, read.type));
        }
        if (mark.table == member)
            mark.columns.insert(mark.columns.begin(), columns.begin(), columns.end());
    }
    all.children.push_back(std::move(arm));
    return note_bound(scan);
}

Result<LogicalPtr> InheritanceBinder::scan(const RelationPtr& parent, std::string_view alias,
                                           Scope& scope, bool is_target) {
    std::vector<RelationPtr> members = is_target ? descendants(*parent) : scanned_members(*parent);
    if (!parent->partition_key || members.empty() || is_target)
        members.insert(members.begin(), parent);
    const bool locks = is_target || !locks_on(alias, scope).empty();
    ScopeTable& entry = scope.tables.emplace_back();
    entry.alias = alias;
    entry.relation = parent;
    entry.source = parent->oid;
    entry.family = std::make_shared<ScopeTable::Family>();
    entry.system = &entry.family->columns;
    *entry.system = row_columns(context_, *parent);
    for (const SystemColumn& column : kSystemColumns)
        entry.system->push_back(
            {column.number, context_.new_column(), std::string(column.name), {column.type}});
    context_.virtual_columns.add_row(*parent, *entry.system);
    auto all = std::make_unique<LogicalSetOperation>();
    all->all = true;
    for (const ScanColumn& column : entry.family->columns) {
        all->columns.push_back({column.id, column.name, column.type});
        if (column.number > 0) entry.columns.push_back({column.name, column.id, column.type, 0});
        context_.uses.remember_source(column.id, parent->oid, column.number);
    }
    for (std::size_t i = 0; locks && i < members.size(); ++i) {
        all->columns.push_back(context_.new_output("ctid", {type_oid::kBytea}));
        RowMark& mark = entry.family->marks.emplace_back(
            RowMark{members[i], entry.alias, all->columns.back().id});
        // MERGE writes whole rows, so it also reads the columns that only this member has.
        for (const ColumnDescriptor& column : members[i]->columns) {
            if (!is_target || column.dropped || parent->find_column(column.name)) continue;
            all->columns.push_back(context_.new_output(column.name, column.type));
            mark.columns.push_back(
                {column.number, all->columns.back().id, column.name, column.type});
        }
    }
    for (const RelationPtr& member : members) TRY(add_arm(member, entry, *all));
    if (!is_target && defers(*parent))
        context_.environment.partitions->deferred_scans.emplace(scan_of(*all).columns[0].id,
                                                                parent->oid);
    return LogicalPtr(std::move(all));
}

Status InheritanceBinder::move_change(LogicalModify& change, const RelationPtr& child) {
    const RelationPtr parent = std::exchange(change.table, child);
    TRY(check_foreign_target(context_, change));
    TRY(check_publishable_change(context_, *child, change.kind == LogicalKind::kDelete));
    context_.uses.use_table(child, TableAccess::kWrite);
    LogicalScan& scan = scan_of(change);
    TRY(move_scan(scan, child));
    RowMark& mark = mark_of(change);
    mark.table = child;
    complete_mark(mark, {.scan = &scan});
    change.references.clear();
    change.referenced_by.clear();
    if (change.kind == LogicalKind::kDelete) {
        change.row = mark.columns;
        std::erase_if(change.row, [](const ScanColumn& column) { return column.number < 0; });
        bind_foreign_keys(context_, change);
        return bind_foreign_change(context_, change);
    }
    const auto move_number = [&](std::int16_t& number) {
        number = child->find_column(parent->column(number).name)->number;
    };
    std::ranges::for_each(change.given, move_number);
    for (AssignmentTarget& target : change.as<LogicalUpdate>().assignments)
        move_number(target.number);
    const bool changes_key = std::ranges::any_of(
        change.given, [&](std::int16_t column) { return is_key_column(*child, column); });
    mark.strength = changes_key ? RowLockStrength::kUpdate : RowLockStrength::kNoKeyUpdate;
    move_columns(change.row, *child);
    change.generated.clear();
    std::erase_if(change.checks, [](const RowCheck& check) {
        return check.kind == RowCheck::Kind::kConstraint ||
               check.kind == RowCheck::Kind::kNotNull || check.kind == RowCheck::Kind::kPartition;
    });
    return bind_checks(context_, change);
}

Result<BoundStatement> InheritanceBinder::bind_for_target(const ast::Statement& statement) {
    return statement.kind == ast::StatementKind::kUpdate
               ? bind_update(context_, statement.as<ast::UpdateStatement>())
               : bind_delete(context_, statement.as<ast::DeleteStatement>());
}

Result<BoundStatement> InheritanceBinder::bind_change(const ast::Statement& statement) {
    BoundStatement bound = TRY(bind_for_target(statement));
    auto& first = bound.plan->as<LogicalModify>();
    const RelationPtr parent = first.table;
    if (first.only || context_.rules->is_replaced()) return bound;
    if (defers(*parent))
        context_.environment.partitions->deferred_scans.emplace(scan_of(first).columns[0].id,
                                                                parent->oid);
    const std::vector<RelationPtr> children = scanned_members(*parent);
    if (children.empty()) return bound;
    SharedSubqueries subqueries(context_);
    subqueries.share(first);
    TRY(check_supported(first));
    context_.rules->keep_actions();
    std::shared_ptr<const Route> route;
    if (may_move_rows(first, children, context_.environment.catalog))
        route = TRY(route_from(parent, row_columns(context_, *parent), {}));
    auto all = std::make_unique<LogicalSetOperation>();
    all->all = true;
    const auto add = [&](BoundStatement& part) -> LogicalModify& {
        subqueries.share(*part.plan);
        part.plan->as<LogicalModify>().root = parent;
        std::vector<ColumnId>& columns = all->inputs.emplace_back();
        for (const ResultField& field : part.fields) columns.push_back(field.id);
        return static_cast<LogicalModify&>(*all->children.emplace_back(std::move(part.plan)));
    };
    // Only the parent's statement-level triggers fire: BEFORE triggers ahead of all rows, AFTER triggers at the end.
    keep_triggers(add(bound), std::not_fn(follows_statements));
    for (const RelationPtr& child : children) {
        BoundStatement part = TRY(bind_for_target(statement));
        LogicalModify& change = add(part);
        const auto reader = context_.uses.keep_reader();
        if (child->server) TRY(pass_through_views(context_, statement));
        TRY(move_change(change, child));
        if (child->server && has_current_of(statement))
            return not_supported("WHERE CURRENT OF on a foreign table");
        if (has_current_of(statement)) retarget_current_of(change, child->oid);
        change.route = route;
        keep_triggers(change, [](const TriggerDescriptor& trigger) { return trigger.each_row; });
    }
    if (std::ranges::any_of(parent->triggers, follows_statements)) {
        BoundStatement part = TRY(bind_for_target(statement));
        LogicalModify& last = add(part);
        keep_triggers(last, follows_statements);
        auto no_rows = std::make_unique<LogicalLimit>();
        no_rows->limit = make_constant(Value::int8(0));
        no_rows->children = std::exchange(last.children, {});
        last.children.push_back(std::move(no_rows));
    }
    for (ResultField& field : bound.fields)
        field.id = all->columns.emplace_back(context_.new_output(field.name, field.type)).id;
    bound.plan = std::move(subqueries).around(std::move(all));
    return bound;
}

}  // namespace aerolith
