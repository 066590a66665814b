// Statements whose target table is chosen per row at execution time: partition routing and MERGE.
#include "catalog/cold_rows.h"
#include "catalog/partitions.h"
#include "catalog/time_partitions.h"
#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/change/row_checks.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/partition_choice.h"
#include "planner/bind/stored/partition_conditions.h"

namespace aerolith {

Status InheritanceBinder::describe_member(LogicalModify& member, const RelationPtr& table,
                                          const std::vector<ScanColumn>& of) {
    context_.uses.use_table(table, TableAccess::kWrite);
    member.table = table;
    member.row = of;
    move_columns(member.row, *table);
    return bind_checks(context_, member);
}

Status InheritanceBinder::extend(Route& route, const std::vector<ScanColumn>& row,
                                 const ConflictClause& conflict) {
    const RelationDescriptor& table = *route.table;
    if (is_cold(table)) return {};
    if (!table.partition_key) {
        auto insert = std::make_shared<LogicalInsert>();
        insert->conflict.arbiters = conflict.arbiters;
        TRY(describe_member(*insert, route.table, row));
        // Only a trigger or DO UPDATE can make a routed row violate the partition constraint.
        if (table.triggers.empty() && conflict.action != ConflictClause::Action::kUpdate)
            std::erase_if(insert->checks, [](const RowCheck& check) {
                return check.kind == RowCheck::Kind::kPartition;
            });
        route.insert = std::move(insert);
        return {};
    }
    const Catalog& catalog = context_.environment.catalog;
    context_.uses.use_table(route.table, TableAccess::kWrite);
    for (const IndexColumn& column : table.partition_key->columns)
        route.key.push_back(TRY(bind_partition_key(context_, column, table, row)));
    const PartitionChoice* choice = context_.environment.partitions;
    const std::set<Oid>* chosen = routed_;
    if (!chosen && choice && has_partition_interval(table) && !default_partition(table, catalog))
        chosen = &choice->arrivals;
    for (Oid oid : catalog.children(table.oid)) {
        if (chosen && !chosen->contains(oid)) continue;
        if (!is_included(*catalog.relation(oid), context_.environment.detaching)) continue;
        Route& next = route.partitions.emplace_back(Route{catalog.relation(oid)});
        if (const PartitionBound& bound = *next.table->partition_bound; !bound.is_default)
            next.condition = TRY(bind_bound_condition(context_, bound, table, row));
        ConflictClause own{conflict.action};
        for (Oid arbiter : conflict.arbiters) {
            const IndexDescriptor* index = partition_of_index(*next.table, arbiter);
            if (!index)
                return error(SqlState::kObjectNotInPrerequisiteState,
                             "partition \"{}\" has no index for the ON CONFLICT specification",
                             next.table->name);
            own.arbiters.push_back(index->oid);
        }
        TRY(extend(next, row, own));
    }
    std::ranges::stable_partition(route.partitions,
                                  [](const Route& next) { return next.condition != nullptr; });
    return {};
}

Result<std::shared_ptr<const Route>> InheritanceBinder::route_from(const RelationPtr& table,
                                                                   std::vector<ScanColumn> row,
                                                                   const ConflictClause& conflict) {
    auto route = std::make_shared<Route>(Route{table, std::move(row)});
    route->condition = TRY(bind_partition_condition(context_, *table, route->row));
    TRY(extend(*route, route->row, conflict));
    return std::shared_ptr<const Route>(std::move(route));
}

Status InheritanceBinder::route_rows(LogicalModify& change) {
    if (!change.table->partition_key) return {};
    const ConflictClause none;
    change.root = change.table;
    if (PartitionChoice* choice = context_.environment.partitions;
        choice && change.kind == LogicalKind::kInsert) {
        if (defers(*change.table)) {
            choice->deferred_routes.emplace(change.row[0].id, change.table->oid);
            return {};
        }
        if (const auto chosen = choice->routed.find(change.table->oid);
            chosen != choice->routed.end())
            routed_ = &chosen->second;
    }
    change.route = TRY(route_from(
        change.table, change.row,
        change.kind == LogicalKind::kInsert ? change.as<LogicalInsert>().conflict : none));
    return {};
}

Result<LogicalPtr> InheritanceBinder::scan_target(const RelationPtr& parent,
                                                  const ast::RelationRef& ref, Scope& scope) {
    LogicalPtr rows =
        TRY(scan(parent, ref.alias.name.empty() ? ref.name.name : ref.alias.name, scope, true));
    TRY(context_.policies.secure_scan(rows, scope.tables.back(), true));
    TRY(name_last_table(context_, parent.get(), ref, scope));
    return rows;
}

Status InheritanceBinder::add_members(LogicalMerge& merge, const ScopeTable& target) {
    merge.root = merge.table;
    for (const RowMark& mark : std::span(target.family->marks).subspan(1)) {
        auto member = std::make_shared<LogicalMerge>();
        member->mark = mark;
        member->system = merge.system;
        member->route = merge.route;
        member->root = merge.root;
        TRY(describe_member(*member, mark.table, merge.row));
        merge.members.push_back(std::move(member));
    }
    return {};
}

}  // namespace aerolith
