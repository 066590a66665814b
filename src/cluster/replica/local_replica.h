#pragma once

#include <memory>
#include <span>

#include "cluster/replica/stored_replica.h"
#include "cluster/state/state_machine.h"
#include "storage/log/log_writer.h"

namespace aerolith {

/// The replica of a standalone node: an entry is committed once it is in the local log. It is applied and
/// acknowledged only after the log has been synced, unless it is an asynchronous commit.
class LocalReplica final : public StoredReplica, public LogGroup {
  public:
    LocalReplica(std::uint64_t group, MvccStore& store, LogStore& log, Runtime& runtime)
        : group_(group), machine_(group, store), store_(store), log_(log), runtime_(runtime) {}

    /// Replays the log entries that the store has not applied. REQUIRES: start() has not been called.
    Status recover();
    void start(std::chrono::microseconds log_poll);
    void stop() override { writer_.reset(); }

    void propose(std::string entry, ProposeOptions options, OnApplied on_applied) override;
    void lend_thread() override { writer_->write_inline(); }
    Timestamp visible() const override { return machine_.visible(); }
    void when_visible(Timestamp timestamp, std::function<void()> then) override {
        machine_.when_visible(timestamp, std::move(then));
    }
    void set_notified(OnNotified notified) { machine_.set_notified(std::move(notified)); }
    void set_catalog_hooks(CatalogHooks hooks) { machine_.set_catalog_hooks(std::move(hooks)); }
    void set_digest_hooks(DigestHooks hooks) { machine_.set_digest_hooks(std::move(hooks)); }
    void set_origins(OriginRegistry* origins) override { machine_.set_origins(origins); }

    std::uint64_t replayed_entries() const override { return replayed_; }
    Result<std::uint64_t> droppable_index() override;

  private:
    static constexpr std::size_t kApplyBytes = 1u << 20;
    static constexpr std::size_t kReplayBytes = 4u << 20;

    void logged(std::span<LogItem> items) override;
    void refused(std::span<LogItem> items, const Error& error) override;

    std::uint64_t group_;
    StateMachine machine_;
    MvccStore& store_;
    LogStore& log_;
    Runtime& runtime_;
    std::uint64_t last_index_ = 0;
    std::uint64_t replayed_ = 0;
    std::unique_ptr<LogWriter> writer_;
};

}  // namespace aerolith
