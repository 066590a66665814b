#pragma once

#include "features/quotas/storage_usage.h"
#include "runtime/fiber_mutex.h"
#include "runtime/scheduler.h"
#include "session/feature.h"

namespace aerolith {

/// The room under one quota that a node has claimed, in bytes.
struct QuotaClaim {
    std::int64_t open = 0;        ///< reserved by running transactions
    std::int64_t committing = 0;  ///< reserved by commits, whose rows may already be visible
    std::int64_t credit = 0;      ///< may be reserved without asking the other nodes
    std::int64_t temporary = 0;   ///< the size of the node's temporary tables
    void fields(auto& archive) { archive(open, committing, credit, temporary); }
};

/// A node's claim under one quota. Thread-safe.
class QuotaAccount {
  public:
    explicit QuotaAccount(Oid holder) : holder_(holder) {}
    Oid holder() const { return holder_; }

    /// Reserves `bytes` from the credit, if that suffices. `version` is the commit timestamp of the holder's descriptor:
    /// credit from another version is void.
    bool take(std::int64_t bytes, Timestamp version);
    /// Returns a reservation that is not needed to the credit.
    void give_back(std::int64_t bytes, Timestamp version);
    void begin_commit(std::int64_t bytes);
    void end_commit(std::int64_t bytes);
    /// Returns whether the last renewal is so old that another one is worth its cost for the credit alone.
    bool is_renewal_due();

  private:
    friend class NodeQuotas;

    const Oid holder_;
    FiberMutex renewal_;
    std::mutex mutex_;
    QuotaClaim claim_;
    std::int64_t wanted_ = 0;  // the credit that the running renewal has announced
    std::int64_t room_ = 0;    // at the last renewal
    Timestamp version_;
    std::int64_t renewed_at_ = 0;  // monotonic nanoseconds
};
using QuotaAccountPtr = std::shared_ptr<QuotaAccount>;

/// Enforces the storage quotas on one node, with an escrow protocol that has no coordinator.
///
/// A transaction reserves its growth from the node's credit. When that is used up, the node *renews* it: it announces its
/// new claim, collects the claims of the other nodes, and then measures the committed data. It keeps the claim if the
/// sum fits. Of two nodes that renew at once, at least one sees the other's claim, and a transaction that ends in
/// between is in the measurement.
class NodeQuotas final : public NodeHooks {
  public:
    explicit NodeQuotas(Instance::Parts& node);
    ~NodeQuotas() override { stop(); }

    StorageUsage& usage() { return usage_; }
    QuotaAccountPtr account(Oid holder);
    /// Reserves `bytes` after QuotaAccount::take() has failed. Fails with 53100 if the quota has no room for them.
    Status reserve(QuotaAccount& account, std::int64_t bytes, Timestamp version,
                   CancelToken& cancel);
    /// Measures roles and databases, including their temporary tables on all reachable nodes.
    Result<StorageUsage::Measurement> measure(const std::vector<Oid>& objects, CancelToken& cancel);

    /// Returns the claims of this node to another one.
    static Result<std::string> serve(std::uint64_t caller, std::string_view request,
                                     Instance::Parts& node);
    void add_metrics(MetricList& list) override;
    void add_tenant_metrics(MetricList& list) override;
    void stop() override;

  private:
    struct Request;
    /// The result of the last periodic measurement of a quota.
    struct Sample {
        std::string label;
        std::int64_t limit = 0, used = 0;
    };

    Result<std::vector<QuotaClaim>> own_claims(const Request& request, bool is_for_peer,
                                               CancelToken& cancel);
    /// Returns the sums over all reachable nodes.
    Result<std::vector<QuotaClaim>> all_claims(const Request& request, CancelToken& cancel);
    /// Returns the room that the announced claim leaves.
    Result<std::int64_t> verify_claim(QuotaAccount& account, std::int64_t bytes,
                                      CancelToken& cancel);
    /// Measures all quotas now and then, for the metrics, and so that a renewal finds few changes to read.
    Status sample();

    Instance::Parts& node_;
    StorageUsage usage_;
    CancelToken stop_;
    std::atomic<int> serving_{0};
    std::atomic<std::uint64_t> renewals_{0}, rejections_{0};

    std::mutex mutex_;
    std::map<Oid, QuotaAccountPtr> accounts_;
    std::map<Oid, Sample> samples_;

    // Used by sample() only.
    std::uint64_t catalog_generation_ = 0;
    std::map<Oid, std::int64_t> limits_;
    std::int64_t next_sample_ = 0;
    std::unique_ptr<Service> sampler_;
};

inline constexpr NodeService kQuotaClaims{"quota_claims", NodeQuotas::serve};

}  // namespace aerolith
