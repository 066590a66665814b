#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "common/result.h"
#include "runtime/scheduler.h"
#include "storage/log/commit_delay.h"
#include "storage/log/log_store.h"

namespace aerolith {

/// An entry queued for the log. If `sync` is false, it is an asynchronous commit.
struct LogItem {
    std::string data;
    bool sync = true;
    /// The log index, which the LogWriter assigns in order when it writes the item.
    std::uint64_t index = 0;
    /// Called by the LogGroup once the item's effects are visible or it has failed.
    std::function<void(const Status&)> done;
    /// If not null, receives the log index before `done` is called.
    std::uint64_t* place = nullptr;
};

/// Receives the results of log writes for one Raft group. Its methods are called on the thread that writes the log,
/// never concurrently.
class LogGroup {
  public:
    virtual ~LogGroup() = default;
    /// Reports that `items` have been written, and synced if one of them requested it. Items are reported in log order,
    /// without gaps.
    virtual void logged(std::span<LogItem> items) = 0;
    /// Reports that `items` could not be written. Their indexes will be reused.
    virtual void refused(std::span<LogItem> items, const Error& error) = 0;
};

/// Implements group commit: a log thread collects the items queued by all sessions and appends them with one write and
/// one sync.
class LogWriter {
  public:
    /// `last_index` is the index of the Raft group's last entry in the log. `poll` is the log thread's busy-polling
    /// period; 0 also disables the commit delay, as the simulator requires.
    LogWriter(LogStore& log, LogGroup& group, std::uint64_t group_id, std::uint64_t last_index,
              Runtime& runtime, std::chrono::microseconds poll);
    ~LogWriter();

    /// Queues `item`. Items are written in call order after the next wake() or write_inline(). Thread-safe.
    void enqueue(LogItem item);
    void wake() { service_->wake(); }
    /// Writes the queued items on the calling thread, which saves two thread switches, if the log thread is idle,
    /// little is queued and a recent write was fast. Otherwise leaves them to the log thread.
    void write_inline();

  private:
    static constexpr std::size_t kMaxBatchBytes = 16u << 20;

    /// Asynchronous commits are synced within about twice this delay.
    static constexpr std::chrono::milliseconds kAsynchronousDelay{200};

    /// Limits for write_inline(), chosen so that it takes about one fiber time slice.
    static constexpr std::size_t kQuickBytes = 32u << 10;
    static constexpr std::chrono::milliseconds kQuickTime{1};
    /// Consecutive slow writes that disable write_inline(). Even a fast disk stalls occasionally.
    static constexpr int kSlowWrites = 3;

    bool step();
    void await_more(std::unique_lock<std::mutex>& lock);
    /// Writes the queued items and returns whether more were queued meanwhile.
    /// REQUIRES: `lock` is held and no other thread is writing.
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
    int slow_writes_ = 0;  // consecutive, capped at kSlowWrites
    // Accessed only by the thread that is writing:
    std::uint64_t last_index_;
    CommitDelay delay_;
    std::vector<LogItem> taken_;
    std::vector<LogRecord> records_;
    /// Time at which the oldest unsynced item was written, or 0 if everything is synced.
    std::int64_t unsynced_since_ = 0;
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
