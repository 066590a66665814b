#include "session/run/partition_arrivals.h"

#include "catalog/cold_rows.h"
#include "catalog/inheritance.h"
#include "catalog/partitions.h"
#include "catalog/time_partitions.h"
#include "ddl/inner_query.h"
#include "ddl/tables/time_partitioning.h"
#include "executor/rows/table_format.h"
#include "planner/physical/plan.h"
#include "security/secure_random.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace {

void collect_routes(const PhysicalNode& node, std::vector<const PhysicalRoute*>& routes) {
    if (const auto* change = dynamic_cast<const PhysicalModify*>(&node);
        change && change->route && std::ranges::count(routes, change->route.get()) == 0)
        routes.push_back(change->route.get());
    for (const PhysicalPtr& child : node.children) collect_routes(*child, routes);
}

const PhysicalRoute* route_to(const PhysicalRoute& route, Oid partition) {
    if (route.table->oid == partition) return &route;
    for (const PhysicalRoute& next : route.partitions)
        if (const PhysicalRoute* found = route_to(next, partition)) return found;
    return nullptr;
}

}  // namespace

Result<RelationPtr> PartitionArrivals::open_partition(const RelationDescriptor& table,
                                                      const Value* key) {
    for (;;) {
        TRY(session_.cancel_token().check());
        const RelationPtr partition = key ? TRY(ensure_time_partition(table.oid, *key, session_))
                                          : session_.catalog().relation(table.oid);
        if (!partition || partition->detach_pending) return RelationPtr();
        std::vector<Transaction::RelationToLock> family{
            {partition->oid, RelationLockMode::kRowExclusive}};
        for (const RelationPtr& each : descendants_of(partition->oid, session_.catalog()))
            family.push_back({each->oid, RelationLockMode::kRowExclusive});
        TRY(session_.transaction().hold_relations(family));
        const bool is_current = session_.catalog_state().is_newest();
        TRY(session_.catalog_state().load());
        if (!is_current) continue;
        TRY(check_readable({{partition}}));
        if (!is_cold(*partition)) return partition;
        TRY(thaw_partition(partition->oid, session_));
    }
}

Result<LateRoutes::Found> PartitionArrivals::find(const PhysicalRoute& root,
                                                  const RelationDescriptor& table,
                                                  const Value* key) {
    const RelationPtr partition = TRY(open_partition(table, key));
    if (!partition) return Found();
    std::set<Oid> arrivals;
    for (const auto& family : {partition_ancestors(partition, session_.catalog()),
                               descendants_of(partition->oid, session_.catalog())})
        for (const RelationPtr& each : family) arrivals.insert(each->oid);
    const PhysicalPlanPtr plan = TRY(planner_(partition->oid, std::move(arrivals)));
    plans_.push_back(plan);
    // A statement with WITH queries can route into one table in several ways, which both plans have in the same order.
    std::vector<const PhysicalRoute*> own, others;
    collect_routes(*plans_[0]->root, own);
    collect_routes(*plan->root, others);
    if (own.size() != others.size())
        return concurrent_update().detail(
            "The partitions of a table changed while the statement was running.");
    const auto position = static_cast<std::size_t>(std::ranges::find(own, &root) - own.begin());
    return Found{route_to(*others.at(position), partition->oid), plan->correlation_count};
}

Status declare_partition_access(std::span<const TableUse> tables, bool reads,
                                const Snapshot& snapshot, SessionContext& session) {
    Transaction& transaction = session.transaction();
    if (transaction.isolation() != IsolationLevel::kSerializable) return {};
    std::map<IndexId, bool> roots;  // with whether the statement writes
    for (const auto& [table, access] : tables) {
        if (!table->has_rows()) continue;
        const std::vector<RelationPtr> family = partition_ancestors(table, session.catalog());
        const auto changes = [](const RelationPtr& each) {
            return has_partition_interval(*each) || !each->option(kColdAfterOption).empty() ||
                   moved_at(*each) != 0;
        };
        if (std::ranges::any_of(family, changes))
            roots[family.back()->storage] |= access == TableAccess::kWrite;
    }
    for (const auto& [storage, writes] : roots) {
        KeyValueBatch none;
        if (reads)
            TRY(TRY(transaction.scan(snapshot, KeySpan::of_prefix(index_prefix(storage))))
                    ->next(none, 1));
        if (!writes) continue;
        const std::string key = index_prefix(storage) + secure_random_bytes(12);
        TRY(transaction.lock_row(key, RowLockMode::kUpdate));
        TRY(transaction.erase(key));
    }
    return {};
}

}  // namespace aerolith
