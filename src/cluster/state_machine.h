#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <span>

#include "cluster/applied_state.h"
#include "cluster/apply_hooks.h"
#include "cluster/commit_decision.h"
#include "cluster/part_ingester.h"
#include "cluster/signing/signing_guards.h"
#include "common/assert.h"
#include "storage/log_store.h"
#include "storage/mvcc_store.h"

namespace aerolith {

class ApplyContext;
class OriginRegistry;
class Placement;

/// What is to be done about digests of rows (commands/digests.h).
struct DigestHooks {
    std::function<void(RaftIndex index, Timestamp commit)> taken;
    std::function<void()> changed;
};

/// From so much on a transaction is applied part by part, so that it needs not be in memory at
/// once.
inline constexpr std::uint64_t kLargeTransaction = 16u << 20;

/// A group's entries made effects in the node's store, each once and in order. One thread applies;
/// what is const comes from any.
class StateMachine {
  public:
    /// `scheduler`: see PartIngester.
    StateMachine(std::uint64_t group, MvccStore& store, SigningGuards guards = {},
                 Scheduler* scheduler = nullptr)
        : group_(group), store_(store), guards_(guards), ingester_(store, scheduler) {}

    /// What the store holds already. REQUIRES: first, and whenever it was replaced.
    Status load();
    /// As a crash now would leave it.
    Result<AppliedState> durable() const;

    /// Nothing is visible until the next load().
    void hide() {
        visible_.store(0);
        told_.store(0);
    }

    /// Goes on from there: what the state lacks has come by another way. Durable.
    Status adopt(AppliedState state);

    const AppliedState& applied() const { return applied_; }
    Timestamp visible() const { return {visible_.load()}; }

    /// REQUIRES: they follow on what was applied.
    /// `head_of`: of the chain behind an entry, in a signed group.
    using HeadOf = std::function<Digest(RaftIndex)>;
    Status apply(std::span<const LogRecord> entries, const HeadOf& head_of = {});
    /// The entries have happened: a full disk only delays them. Whatever else goes wrong ends the
    /// node, for a restart with its replay is the way out.
    void apply_or_stop(std::span<const LogRecord> entries, const HeadOf& head_of = {});

    /// Returns, in log order, the checked commits that were rejected since the last call.
    std::vector<CommitDecision> take_rejections() { return std::exchange(rejections_, {}); }

    /// Called, by the applying thread or at once, when every commit at or below it is visible and
    /// the node's sessions have been told what it notifies of.
    void when_visible(Timestamp timestamp, std::function<void()> then);
    /// REQUIRES: before the first entry is applied.
    void set_catalog_hooks(CatalogHooks hooks) {
        DEBUG_ASSERT(!has_applied_);
        catalog_hooks_ = std::move(hooks);
    }
    /// REQUIRES: before the first entry is applied.
    void set_notified(OnNotified notified) {
        DEBUG_ASSERT(!has_applied_);
        notified_ = std::move(notified);
    }
    /// Told, on the thread that applies, that there is another shard map.
    /// REQUIRES: before the first entry is applied.
    void set_on_shard_map(std::function<void()> told) {
        DEBUG_ASSERT(!has_applied_);
        on_shard_map_ = std::move(told);
    }
    /// Called now and then, by the applying thread, while a transaction of so many bytes is
    /// applied. REQUIRES: before the first entry is applied.
    void set_on_progress(std::uint64_t large_bytes, std::function<void()> told) {
        DEBUG_ASSERT(!has_applied_);
        large_bytes_ = large_bytes;
        on_progress_ = std::move(told);
    }
    /// `taken`: told where an entry is that asks for digests, and of the newest commit up to it,
    /// before anything else is applied. `changed`: digests have been put into the state. Both on
    /// the thread that applies. REQUIRES: before the first entry is applied.
    void set_digest_hooks(DigestHooks hooks) {
        DEBUG_ASSERT(!has_applied_);
        digest_hooks_ = std::move(hooks);
    }
    /// Which rows the node has; without it, all. REQUIRES: before load().
    void set_placement(Placement* placement) {
        DEBUG_ASSERT(applied_.index == 0);
        placement_ = placement;
    }
    /// See Replica::is_preparing(). Thread-safe.
    bool is_preparing(const PartName& first) { return ingester_.is_busy(first); }
    /// Ends the background work. REQUIRES: nothing is applied afterwards.
    void stop() { ingester_.stop(); }
    /// See Replica::set_origins.
    void set_origins(OriginRegistry* origins) { origins_ = origins; }

  private:
    Result<AppliedState> read(bool durable) const;
    bool is_large(const LogRecord& entry) const;
    Status apply_batch(std::span<const LogRecord> entries, const Digest& head);
    Status begin_groups(std::string_view map, RaftIndex made_at, const RaftConfiguration& members,
                        ApplyBatch& batch, std::set<std::uint64_t>& begun);
    void report_decisions(const std::vector<CommitDecision>& decisions);
    void call_waiters();
    void tell_of_digests(const ApplyContext& context);
    void show(Timestamp timestamp, const std::vector<std::string>* catalog_keys,
              const std::vector<std::string_view>& notifications = {});

    std::uint64_t group_;
    MvccStore& store_;
    SigningGuards guards_;
    PartIngester ingester_;
    AppliedState applied_;
    std::vector<CommitDecision> rejections_;
    bool has_applied_ = false;  // any entry since construction
    OriginRegistry* origins_ = nullptr;
    Placement* placement_ = nullptr;
    CatalogHooks catalog_hooks_;
    OnNotified notified_;
    DigestHooks digest_hooks_;
    std::function<void()> on_shard_map_;
    std::uint64_t large_bytes_ = kLargeTransaction;
    std::function<void()> on_progress_;
    std::atomic<std::uint64_t> visible_{0};
    std::atomic<std::uint64_t> told_{0};  // of what is visible
    std::atomic<std::uint64_t> waiting_{0};
    std::mutex waiters_mutex_;
    std::multimap<Timestamp, std::function<void()>> waiters_;
};

}  // namespace aerolith
