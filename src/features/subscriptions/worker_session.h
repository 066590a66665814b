#pragma once

#include "ddl/subscriptions/subscription_store.h"
#include "session/backend/backend.h"

// The sessions in which a subscription copies tables and applies changes, and the checks that both kinds share.
namespace aerolith {

/// A session of the subscription's owner that runs one function on a fiber of its own. It has session_replication_role
/// = replica, an empty search path and the subscription's origin.
class SubscriptionWorker {
  public:
    using Work = std::function<Status(Backend&)>;

    /// Starts `work` without an open transaction. `table` is the table that it copies, if any.
    static Result<std::unique_ptr<SubscriptionWorker>> start(const SubscriptionRecord& subscription,
                                                             std::uint64_t job, Oid table,
                                                             Instance::Parts& node, Work work);
    /// Cancels the work and waits for its end.
    ~SubscriptionWorker();

    SubscriptionStatus::Worker identity() const { return {session_->process().id, table_}; }
    Event& ended() { return ended_; }
    /// REQUIRES: ended() is set.
    Status take_outcome() { return std::move(outcome_); }

  private:
    std::unique_ptr<Backend> session_;
    Oid table_ = kInvalidOid;
    bool has_started_ = false;
    Event ended_;
    Status outcome_;
};

/// Returns the name of the subscription's replication origin.
inline std::string subscription_origin_name(const SubscriptionRecord& subscription) {
    return fmt::format("pg_{}", subscription.oid);
}

/// Returns the role as which the subscription changes `table`.
inline Oid applying_role(const SubscriptionRecord& subscription, const RelationDescriptor& table) {
    return subscription.run_as_owner ? subscription.owner : table.owner;
}

/// Rolls back the open transaction, if any, and begins a READ COMMITTED one.
Status begin_worker_transaction(StatementContext& session, SessionTransaction& transaction);
/// Keeps the subscription from changing until the transaction ends. Fails with 40001 if it has changed already.
Status hold_subscription(const SubscriptionRecord& subscription, CatalogView& session);
/// Returns the local table for a published one. Fails with 42P01, or with 42809 for another kind of relation.
Result<RelationPtr> find_replication_target(std::string_view schema, std::string_view name,
                                            const Catalog& catalog);
/// Locks a table for writing and returns its definition. Changes use the rights of its owner, so this fails with 42501
/// unless the current role may become that owner, or if doing so would lend its privileges to a partition's owner.
Result<RelationPtr> lock_replication_target(Oid table, SessionContext& session);

}  // namespace aerolith
