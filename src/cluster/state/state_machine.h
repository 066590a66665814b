#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <span>

#include "cluster/signing/signing_member.h"
#include "cluster/state/applied_state.h"
#include "cluster/state/apply_hooks.h"
#include "cluster/state/commit_decision.h"
#include "cluster/state/part_ingester.h"
#include "common/assert.h"
#include "storage/log/log_store.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

class ApplyContext;
class OriginRegistry;

/// Callbacks for row digest commands (commands/digests.h); see StateMachine::set_digest_hooks().
struct DigestHooks {
    std::function<void(RaftIndex index, Timestamp commit)> taken;
    std::function<void()> changed;
};

/// Applies a Raft group's log entries to the node's store, in order and exactly once. One thread applies entries; const
/// methods may be called from any thread.
class StateMachine {
  public:
    /// `scheduler` runs the background work of the PartIngester and may be nullptr. `signing` must have the cluster's
    /// name and `signatures` if the log can contain a CheckedCommit.
    StateMachine(std::uint64_t group, MvccStore& store, SigningOptions signing = {},
                 Scheduler* scheduler = nullptr)
        : group_(group), store_(store), signing_(std::move(signing)), ingester_(store, scheduler) {}

    /// Reads the applied state from the store. Call before applying entries, and again after a snapshot installation.
    Status load();
    /// Returns the applied state that would survive a crash.
    Result<AppliedState> durable() const;

    /// Resets visible() to 0, so that no commit is visible until the next load().
    void hide() { visible_.store(0); }

    /// Durably advances the applied state to `state`. The effects of the skipped entries must already be in the store.
    Status adopt(AppliedState state);
    const AppliedState& applied() const { return applied_; }
    Timestamp visible() const { return {visible_.load()}; }

    /// Returns the hash chain head at a log index. Used only in signed groups.
    using HeadOf = std::function<Digest(RaftIndex)>;
    /// Applies the entries. In the system group's checked log, skips those that check_system_entry() does not accept.
    /// REQUIRES: they are consecutive and directly follow the applied index.
    Status apply(std::span<const LogRecord> entries, const HeadOf& head_of = {});
    /// Like apply(), for committed entries that cannot be rejected. Retries while the disk is full. Any other error
    /// stops the node, which recovers by replaying the log at its restart.
    void apply_or_stop(std::span<const LogRecord> entries, const HeadOf& head_of = {});

    /// Starts to write the table files that the next entry ingests, unless they were announced. Returns whether the entry
    /// can be applied without waiting for them, which would hold up the node's other groups.
    bool prepare_files(std::string_view entry);
    /// Returns whether the last call of prepare_files() would still return false.
    bool awaits_files();

    /// Returns, in log order, the entries that have failed their checks or conditions since the last call.
    std::vector<CommitDecision> take_rejections() { return std::exchange(rejections_, {}); }

    /// Calls `then` once every commit at or below `timestamp` is visible. Runs it immediately or on the applying thread.
    void when_visible(Timestamp timestamp, std::function<void()> then);
    /// REQUIRES: no entry has been applied yet.
    void set_catalog_hooks(CatalogHooks hooks) {
        DEBUG_ASSERT(!has_applied_);
        catalog_hooks_ = std::move(hooks);
        if (catalog_hooks_.make_authority) authority_ = catalog_hooks_.make_authority(store_);
    }
    /// REQUIRES: no entry has been applied yet.
    void set_notified(OnNotified notified) {
        DEBUG_ASSERT(!has_applied_);
        notified_ = std::move(notified);
    }
    /// Sets a callback that runs on the applying thread after the shard map has changed.
    /// REQUIRES: no entry has been applied yet.
    void set_on_shard_map(std::function<void()> told) {
        DEBUG_ASSERT(!has_applied_);
        on_shard_map_ = std::move(told);
    }
    /// Sets a callback that the applying thread runs periodically while it applies a large transaction.
    /// REQUIRES: no entry has been applied yet.
    void set_on_progress(std::function<void()> told) {
        DEBUG_ASSERT(!has_applied_);
        on_progress_ = std::move(told);
    }
    /// Sets callbacks that run on the applying thread. `taken` receives the index of a TakeDigests entry and the newest
    /// commit timestamp at that index, before any later entry is applied. `changed` runs after digests have been
    /// stored. REQUIRES: no entry has been applied yet.
    void set_digest_hooks(DigestHooks hooks) {
        DEBUG_ASSERT(!has_applied_);
        digest_hooks_ = std::move(hooks);
    }
    /// Returns whether table files are still being written for the large transaction whose first transaction part is
    /// `first`. Thread-safe.
    bool is_preparing(const std::string& first) { return ingester_.is_busy(first); }
    /// Ends the background work. REQUIRES: nothing is applied afterwards.
    void stop() { ingester_.stop(); }
    /// Sets the registry to notify when a log entry with an Origin becomes visible.
    void set_origins(OriginRegistry* origins) { origins_ = origins; }

  private:
    Result<AppliedState> read(bool durable) const;
    /// Applies the entry without its effects unless check_system_entry() accepts it. Returns whether it has done so.
    Result<bool> skip_if_invalid(const LogRecord& entry, const HeadOf& head_of);
    /// Applies the entries, or those up to the first that creates a clone. Returns their number.
    Result<std::size_t> apply_batch(std::span<const LogRecord> entries, const HeadOf& head_of);
    Status begin_groups(const std::set<std::uint64_t>& groups, const LogRecord& entry,
                        const RaftConfiguration& members, ApplyBatch& batch);
    void report_decisions(const std::vector<CommitDecision>& decisions);
    void call_waiters();
    void report_digests(const ApplyContext& context);
    void show(Timestamp timestamp, const std::vector<std::string>* catalog_keys);

    std::uint64_t group_;
    MvccStore& store_;
    const SigningOptions signing_;
    PartIngester ingester_;
    std::string
        awaited_files_;  // the first part of the entry for which prepare_files() has returned false
    AppliedState applied_;
    std::optional<std::uint64_t> epoch_;  // read_checked_epoch() at the applied index
    std::vector<CommitDecision> rejections_;
    bool has_applied_ = false;  // whether any entry has been applied since construction
    OriginRegistry* origins_ = nullptr;
    CatalogHooks catalog_hooks_;
    std::unique_ptr<CommitAuthority> authority_;
    OnNotified notified_;
    DigestHooks digest_hooks_;
    std::function<void()> on_shard_map_;
    std::function<void()> on_progress_;
    std::atomic<std::uint64_t> visible_{0};
    std::atomic<std::uint64_t> waiting_{0};
    std::mutex waiters_mutex_;
    std::multimap<Timestamp, std::function<void()>> waiters_;
};

}  // namespace aerolith
