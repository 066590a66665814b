#include "session/run/view_plan.h"

#include "catalog/authority.h"
#include "ddl/access/authorize.h"
#include "planner/bind/partition_choice.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/incremental/incremental_query.h"
#include "planner/incremental/match_view.h"
#include "planner/logical/parameters.h"
#include "replication/stream/slot_reader.h"
#include "replication/stream/slot_rows.h"
#include "session/state/session_context.h"

namespace aerolith {
namespace {

bool shares_table(const RelationDescriptor& view, const Prepared& prepared) {
    return !kept_rows(view) && std::ranges::any_of(prepared.tables, [&](const TableUse& use) {
        return std::ranges::count(view.query->uses, use.table->oid, &ObjectUse::object) > 0;
    });
}

bool has_unexpanded_scan(const LogicalOp& op, const Catalog& catalog) {
    const auto* scan = op.try_as<LogicalScan>();
    bool found = scan && scan->table->partition_key && !catalog.children(scan->table->oid).empty();
    for_each_subquery(
        op, [&](const LogicalOp& inner) { found |= has_unexpanded_scan(inner, catalog); });
    for (const LogicalPtr& child : op.children) found |= has_unexpanded_scan(*child, catalog);
    return found;
}

/// The role's masks and policies must not change the query, because they have not changed the view's rows.
Result<BoundStatement> bind_as_owner(const RelationDescriptor& view, PartitionChoice* partitions,
                                     SessionContext& session) {
    BindEnvironment environment = session.bind_environment();
    environment.role = view.owner;
    environment.partitions = partitions;
    return bind_stored_statement(*view.query, environment);
}

bool is_trusted_view(const RelationDescriptor& view, const BoundStatement& definition,
                     SessionContext& session) {
    const AccessChecker authority = authority_of(session);
    return (authority.on(session.current_role(), view) & privilege::kSelect) &&
           (view.owner == session.current_role() ||
            std::ranges::all_of(definition.tables, [&](const TableUse& use) {
                return authority.owns(view.owner, use.table->owner);
            }));
}

Result<std::optional<ViewPlan>> try_view(const RelationPtr& view, BoundStatement query,
                                         const Prepared& prepared, SessionContext& session) {
    PartitionChoice unexpanded;
    const BoundStatement definition = TRY(bind_as_owner(*view, &unexpanded, session));
    if (!is_trusted_view(*view, definition, session) ||
        std::ranges::any_of(view->indexes, has_expressions))
        return std::optional<ViewPlan>();
    const BindEnvironment environment = session.bind_environment();
    LogicalScan scan;
    scan.table = view;
    scan.alias = view->name;
    scan.statistics = environment.catalog.statistics(view->oid);
    if (!scan.statistics && environment.stored_bytes)
        scan.stored_bytes = environment.stored_bytes(*view);
    scan.segment_bytes = environment.segment_bytes;
    const std::optional<ViewMatch> match = read_from_view(query, definition, scan);
    if (!match || has_unexpanded_scan(*query.plan, environment.catalog))
        return std::optional<ViewPlan>();
    BoundStatement expanded = TRY(bind_as_owner(*view, nullptr, session));
    const IncrementalQuery maintained = TRY(analyze_incremental_query(expanded));
    // A function of the owner's can depend on the role, whatever its volatility claims.
    if (maintained.can_keep_rows) return std::optional<ViewPlan>();
    if (!prepared.known_values.empty()) substitute_parameters(*query.plan, prepared.known_values);
    query.tables.push_back({view});
    ViewPlan plan{view,
                  plan_statement(query, session.eval()),
                  query.routines,
                  view_definition(*view, expanded, maintained, environment.catalog),
                  match->is_exact,
                  maintained.uses_time_zone};
    // An index of the tables may serve the further conditions better.
    if (plan.plan->constant_error ||
        (match->is_filtered && plan.plan->cost > prepared.plan->cost + kPlanningCost))
        return std::optional<ViewPlan>();
    return std::optional(std::move(plan));
}

/// Returns whether a source of the view may have changed after its header, up to `limit`.
Result<bool> has_later_changes(const ViewHeader& header, Timestamp limit, SessionContext& session) {
    // Reading more changes of other tables could take longer than the query.
    constexpr int kMaxChanges = 2000, kMaxWaits = 5;
    TransactionManager& transactions = session.storage().transactions();
    const SlotState slot = TRY(read_slot(transactions.store(), job_slot_name(header.job)));
    if (slot.consistent > header.exact_at) return true;
    const auto reader =
        TRY(open_slot_reader(transactions, slot, std::make_shared<ReadProgress>(header.exact_at),
                             session.cancel_token()));
    for (int changes = 0, waits = 0; waits < kMaxWaits; ++waits) {
        while (TRY(reader->next_transaction(limit))) {
            while (const StreamChange* change = TRY(reader->next_change())) {
                if (change->kind == StreamChange::Kind::kMessage) continue;
                if (++changes > kMaxChanges || change->kind == StreamChange::Kind::kTruncate ||
                    slot.definition.tables.contains(change->table->oid))
                    return true;
            }
        }
        if (reader->resolved() >= limit) return false;
        TRY(reader->wait(std::chrono::milliseconds(2)));
    }
    return true;
}

}  // namespace

bool has_view_candidate(const Prepared& prepared, const LogicalOp& plan, const Catalog& catalog) {
    const auto& views = catalog.incremental_views();
    return prepared.kind == ast::StatementKind::kSelect && !prepared.as_of &&
           !prepared.is_for_cursor && prepared.generated.tables.empty() &&
           prepared.wanted.oid == kInvalidOid &&
           std::ranges::any_of(
               views, [&](const auto& view) { return shares_table(*view.second, prepared); }) &&
           !deeper_than(plan, kMaxPlanDepth) &&
           contains_operator(plan, {LogicalKind::kAggregate, LogicalKind::kJoin});
}

std::shared_ptr<const ViewPlan> plan_from_view(
    const Prepared& prepared, BindEnvironment environment,
    const std::function<Result<BoundStatement>(BindEnvironment&)>& bind, SessionContext& session) {
    if (!prepared.plan->read_only || prepared.plan->constant_error) return nullptr;
    std::shared_ptr<const ViewPlan> best;
    // Binding can call a function that loads a newer catalog.
    const CatalogPtr catalog = session.catalog_state().current();
    environment.literals = nullptr;
    for (const auto& [oid, view] : catalog->incremental_views()) {
        if (!shares_table(*view, prepared)) continue;
        PartitionChoice unexpanded;
        environment.partitions = &unexpanded;
        Result<BoundStatement> query = bind(environment);
        if (!query.ok()) return nullptr;
        // The query does not depend on a view whose definition has become invalid.
        Result<std::optional<ViewPlan>> found =
            try_view(view, std::move(*query), prepared, session);
        if (found.ok() && *found && (!best || (*found)->plan->cost < best->plan->cost))
            best = std::make_shared<const ViewPlan>(std::move(**found));
    }
    return best;
}

Result<bool> is_view_fresh(const ViewPlan& plan, const Snapshot& snapshot,
                           SessionContext& session) {
    const std::int64_t staleness = session.settings().integer("aerolith.view_staleness");
    Transaction& transaction = session.transaction();
    // The view has no uncommitted rows, and a serializable transaction must be known to have read the tables.
    if (staleness < (plan.is_exact ? 0 : 1) || transaction.has_writes() ||
        transaction.isolation() == IsolationLevel::kSerializable || plan.view->too_new ||
        (plan.uses_time_zone &&
         plan.view->option(kViewTimeZoneOption) != session.format().time_zone_name))
        return false;
    if (TRY(transaction.lock_relation(plan.view->oid, RelationLockMode::kAccessShare,
                                      WaitPolicy::kSkipLocked)) == LockOutcome::kNotAvailable ||
        !session.catalog_state().is_newest())
        return false;
    const ViewHeader header = TRY(read_view_header(*plan.view, transaction, snapshot));
    if (header.definition.digest != plan.definition.digest) return false;
    if (staleness > 0 &&
        snapshot.timestamp.wall_micros() - header.exact_at.wall_micros() <= staleness * 1000)
        return true;
    if (header.definition != plan.definition) return false;
    // The job may have replaced or advanced its slot.
    const Result<bool> has_changes = has_later_changes(header, snapshot.timestamp, session);
    TRY(session.cancel_token().check());
    return has_changes.ok() && !*has_changes;
}

}  // namespace aerolith
