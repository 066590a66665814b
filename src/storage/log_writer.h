#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "common/result.h"
#include "runtime/scheduler.h"
#include "storage/commit_delay.h"
#include "storage/log_store.h"

namespace aerolith {

struct LogItem {
    std::string data;
    bool sync = true;
    /// Given by the writer, in order, when the item is written.
    std::uint64_t index = 0;
    /// The group calls it once the item's effects are visible or it has failed.
    std::function<void(const Status&)> done;
    /// Takes the index, before `done`.
    std::uint64_t* place = nullptr;
};

/// A group's side of the log. Both are called by who writes it, one at a time.
class LogGroup {
  public:
    virtual ~LogGroup() = default;
    /// Written; in order, nothing left out. `is_syncing`: one of them has asked for a sync, and the
    /// disk is at it. The group may work meanwhile, and has to sync the log before it tells of any.
    virtual void logged(std::span<LogItem> items, bool is_syncing) = 0;
    /// Not in the log; their indexes will be given again.
    virtual void refused(std::span<LogItem> items, const Error& error) = 0;
};

/// The log thread: gathers what all sessions have queued, one write and one sync for all of it.
class LogWriter {
  public:
    /// `last_index`: of the group's last entry in the log. `poll` 0: commits never wait for each other, as a simulator needs it.
    LogWriter(LogStore& log, LogGroup& group, std::uint64_t group_id, std::uint64_t last_index,
              Runtime& runtime, std::chrono::microseconds poll);
    ~LogWriter();

    /// Thread-safe; items are written in the order of the calls, after wake() or write_here().
    void enqueue(LogItem item);
    void wake() { service_->wake(); }
    /// Spares the way to the log thread and back, where that is at rest, little is queued and one
    /// of the last writes was quick; else it is wake().
    void write_here();
    std::uint64_t batches() const { return batches_.load(std::memory_order_relaxed); }

  private:
    static constexpr std::size_t kMaxBatchBytes = 16u << 20;

    /// Commits that did not ask for a sync get theirs within about twice this.
    static constexpr std::chrono::milliseconds kAsynchronousDelay{200};

    /// What write_here() takes on: about a fiber's slice.
    static constexpr std::size_t kQuickBytes = 32u << 10;
    static constexpr std::chrono::milliseconds kQuickTime{1};
    /// A quick disk stalls now and then, too.
    static constexpr int kSlowWrites = 3;

    bool step();
    void await_more(std::unique_lock<std::mutex>& lock);
    /// REQUIRES: the lock is held, and nobody writes. Gives whether more has been queued meanwhile.
    bool write_queued(std::unique_lock<std::mutex>& lock);
    void sync_if_due();
    void write(std::span<LogItem> items);

    LogStore& log_;
    LogGroup& group_;
    Clock& clock_;
    std::uint64_t group_id_;
    std::mutex mutex_;
    std::vector<LogItem> queue_;
    std::size_t queued_bytes_ = 0;
    bool is_writing_ = false;
    int slow_writes_ = 0;  // in a row, up to kSlowWrites
    // Of who writes:
    std::uint64_t last_index_;
    CommitDelay delay_;
    std::vector<LogItem> taken_;
    std::vector<LogRecord> records_;
    /// When the oldest unsynced item was written; 0: everything is synced.
    std::int64_t unsynced_since_ = 0;
    std::atomic<std::uint64_t> batches_{0};
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
