#include "session/feature.h"
#include "features/subscriptions/subscription_job.h"
#include "session/monitor/node_metrics.h"

namespace aerolith {

std::span<const FunctionSpec> origin_calls();
Result<std::string> execute_subscription(const ast::Statement& statement, std::string_view text,
                                         SessionContext& session, SessionTransaction& transaction,
                                         SessionFeatures& features);
/// If the session has an origin, tags its transaction with it and advances the origin atomically with the commit. With
/// `prepares`, fails with 0A000 if the origin would advance.
Status record_origin(CatalogView& session, ReplayState& replay, bool prepares);

namespace {

class SubscriptionScheduler final : public NodeHooks {
  public:
    explicit SubscriptionScheduler(Instance::Parts& node) : node_(node) {}
    Status add_due_jobs(std::span<const StoredJob> stored,
                        std::vector<std::unique_ptr<DurableJob>>& due, CancelToken&) override {
        return add_subscription_jobs(stored, node_, due);
    }
    void add_metrics(MetricList& list) override {
        const auto lags = subscription_lags(node_.storage->transactions());
        if (!lags.ok()) return;
        for (const auto& [oid, micros] : *lags)
            list.add("subscription_lag", static_cast<std::uint64_t>(micros / 1'000'000), "s",
                     "Time by which an enabled subscription is behind its publisher.",
                     fmt::format("subscription {}", oid));
    }

  private:
    Instance::Parts& node_;
};

class OriginHooks final : public SessionHooks {
  public:
    explicit OriginHooks(SessionContext& session, ReplayState& replay)
        : session_(session), replay_(replay) {}
    bool has_state() const override { return replay_.claim != nullptr; }
    Status before_commit(bool prepares) override {
        return record_origin(session_, replay_, prepares);
    }

  private:
    SessionContext& session_;
    ReplayState& replay_;
};

}  // namespace

Feature subscriptions_feature() {
    using enum ast::StatementKind;
    const auto statement = [](ast::StatementKind kind) -> FeatureStatement {
        return {.kind = kind, .handler = with_components<execute_subscription>, .is_ddl = true};
    };
    return {.functions = {origin_calls()},
            .statements = {statement(kCreateSubscription), statement(kAlterSubscription),
                           statement(kDropSubscription)},
            .jobs = {{kSubscriptionJob, with_components<resume_subscription>}},
            .node_hooks = make_node_hooks<SubscriptionScheduler>,
            .session_hooks = make_session_hooks<OriginHooks, SessionContext, ReplayState>};
}

}  // namespace aerolith
