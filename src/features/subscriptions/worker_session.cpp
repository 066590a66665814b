#include "features/subscriptions/worker_session.h"

#include "catalog/inheritance.h"
#include "catalog/row_security.h"
#include "common/metered.h"
#include "ddl/access/authorize.h"
#include "runtime/fiber.h"
#include "session/jobs/job_session.h"
#include "session/routines/routine_calls.h"

namespace aerolith {
namespace {

/// These override the stored settings of the database, which its owner controls.
constexpr std::pair<std::string_view, std::string_view> kSubscriptionWorkerSettings[] = {
    {"role", "none"},
    {"session_replication_role", "replica"},
    {"search_path", ""},
    {"default_transaction_read_only", "off"},
    {"read_from", "leader"},
    {"lock_timeout", "0"},
    // The publisher may discard a transaction as soon as its commit here is confirmed.
    {"synchronous_commit", "on"},
    // In a deadlock with an application, the worker should be the one that retries.
    {"deadlock_timeout", "50ms"},
    // Values arrive as text.
    {"client_encoding", "UTF8"},
    {"DateStyle", "ISO"},
    {"IntervalStyle", "postgres"},
    {"extra_float_digits", "3"},
    {"array_nulls", "on"},
    {"xmloption", "content"},
    // A plan that was made for an empty table must still find rows by key when the table has grown.
    {"plan_cache_mode", "force_generic_plan"},
    {"enable_seqscan", "off"},
    {"enable_hashjoin", "off"},
    {"enable_mergejoin", "off"},
};

Status run_subscription_work(const SubscriptionWorker::Work& work, Backend& session) {
    const SessionEval::Away away = session.away();
    const auto unattended = session.call_stack().allow_only_trusted_triggers();
    TRY(begin_worker_transaction(session, session.transaction_state()));  // loads the catalog
    TRY(session.transaction_state().commit());
    return work(session);
}

}  // namespace

Result<std::unique_ptr<SubscriptionWorker>> SubscriptionWorker::start(
    const SubscriptionRecord& subscription, std::uint64_t job, Oid table, Instance::Parts& node,
    Work work) {
    const CatalogPtr catalog = TRY(node.catalog(subscription.database));
    const auto database = catalog->databases().find(subscription.database);
    const RoleDescriptor* owner = catalog->role(subscription.owner);
    if (!owner || database == catalog->databases().end())
        return Error(SqlState::kUndefinedObject,
                     "the database or owner of the subscription has been dropped");
    auto worker = std::make_unique<SubscriptionWorker>();
    worker->table_ = table;
    worker->session_ = TRY(connect_job(*database->second, *owner, job, node));
    TRY(worker->session_->features().check(&SessionHooks::start, false));
    Backend& session = *worker->session_;
    for (const auto& [name, value] : kSubscriptionWorkerSettings)
        TRY(session.settings().set_initial(name, value, SettingSource::kRoleInDatabase));
    session.replay().origin = {subscription.origin, subscription_origin_name(subscription)};
    session.process().set_activity(
        "active", table ? "logical replication table synchronization" : "logical replication apply",
        0);
    Fiber::start(*node.workers, [&self = *worker, &session, work = std::move(work)] {
        self.outcome_ =
            metered(session.process().meter, [&] { return run_subscription_work(work, session); });
        session.transaction_state().rollback();
        self.ended_.set();
    });
    worker->has_started_ = true;
    return worker;
}

SubscriptionWorker::~SubscriptionWorker() {
    if (!has_started_ || ended_.is_set()) return;
    session_->cancel_token().cancel(CancelReason::kAdministrator);
    wait_uninterrupted(ended_);
}

Status begin_worker_transaction(StatementContext& session, SessionTransaction& transaction) {
    TRY(transaction.restart_in_job());
    return session.refresh_catalog();
}

Status hold_subscription(const SubscriptionRecord& subscription, CatalogView& session) {
    const auto now = TRY(SubscriptionStore(session.transaction())
                             .lock<SubscriptionRecord>(RowLockMode::kShare, subscription.oid));
    if (now && now->version == subscription.version) return {};
    return error(SqlState::kSerializationFailure, "subscription \"{}\" was changed concurrently",
                 subscription.name);
}

Result<RelationPtr> find_replication_target(std::string_view schema, std::string_view name,
                                            const Catalog& catalog) {
    const SchemaDescriptor* place = catalog.find_schema(schema);
    RelationPtr table = place ? catalog.find_relation(place->oid, name) : nullptr;
    if (!table)
        return error(SqlState::kUndefinedTable, "relation \"{}.{}\" does not exist", schema, name);
    if (table->kind == RelationKind::kTable && !table->temporary) return table;
    return error(SqlState::kWrongObjectType,
                 "cannot use relation \"{}.{}\" as logical replication target", schema, name);
}

Result<RelationPtr> lock_replication_target(Oid oid, SessionContext& session) {
    TRY(session.transaction().lock_relation(oid, RelationLockMode::kRowExclusive));
    TRY(session.transaction().begin_statement());
    TRY(session.refresh_catalog());
    RelationPtr table = session.catalog().relation(oid);
    if (!table)
        return error(SqlState::kSerializationFailure, "table {} was dropped concurrently", oid);
    const AccessChecker access = authority_of(session);
    if (!access.may_become(session.current_role(), table->owner))
        return error(SqlState::kInsufficientPrivilege, "role \"{}\" cannot SET ROLE to \"{}\"",
                     session.eval().current_user(), session.eval().role_name(table->owner));
    if (has_row_security(*table, table->owner, access) &&
        !access.bypasses_row_security(session.current_role()))
        return error(
            SqlState::kFeatureNotSupported,
            "user \"{}\" cannot replicate into relation with row-level security enabled: \"{}\"",
            session.eval().role_name(table->owner), table->name);
    if (!table->partition_key) return table;
    for (const RelationPtr& partition : descendants_of(oid, session.catalog())) {
        // A transaction is applied again after a failure, which would repeat its remote writes.
        if (partition->server)
            return error(SqlState::kWrongObjectType,
                         "cannot use relation \"{}\" as logical replication target",
                         partition->name)
                .detail("This operation is not supported for foreign tables.");
        if (!access.owns(partition->owner, table->owner))
            return error(
                SqlState::kInsufficientPrivilege,
                "cannot replicate into \"{}\" because its partition \"{}\" has another owner",
                table->name, partition->name);
    }
    return table;
}

}  // namespace aerolith
