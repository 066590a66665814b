#include "storage/log/log_writer.h"

#include <thread>

#include "common/assert.h"
#include "common/fast_paths.h"
#include "common/unmetered.h"

namespace aerolith {

static constexpr int kPollsPerDelay = 3;

LogWriter::LogWriter(LogStore& log, LogGroup& group, std::uint64_t group_id,
                     std::uint64_t last_index, Runtime& runtime, std::chrono::microseconds poll)
    : log_(log),
      group_(group),
      clock_(runtime.clock),
      group_id_(group_id),
      last_index_(last_index),
      delay_(std::chrono::nanoseconds(kPollsPerDelay * poll).count()) {
    service_ = runtime.scheduler.start_service({"log", poll, kAsynchronousDelay},
                                               [this] { return step(); });
}

LogWriter::~LogWriter() {
    service_.reset();
    while (step()) {
    }
}

void LogWriter::enqueue(LogItem item) {
    std::lock_guard lock(mutex_);
    queued_bytes_ += item.data.size();
    queue_.push_back(std::move(item));
}

void LogWriter::write_inline() {
    const Unmetered unmetered;
    std::unique_lock lock(mutex_);
    if (is_writing_) return;  // the current writer rechecks the queue
    if (slow_writes_ < kSlowWrites && queued_bytes_ <= kQuickBytes) {
        count_hit(FastPath::kInlineCommit);
        if (!write_queued(lock)) return;
    }
    lock.unlock();
    wake();
}

bool LogWriter::step() {
    std::unique_lock lock(mutex_);
    if (is_writing_) return false;
    const bool has_work = !queue_.empty();
    if (has_work && is_enabled(FastPath::kCommitDelay)) await_more(lock);
    return write_queued(lock) || has_work;
}

/// Spins, because the delay is shorter than any sleep.
void LogWriter::await_more(std::unique_lock<std::mutex>& lock) {
    DEBUG_ASSERT(lock.owns_lock() && !is_writing_);
    const std::size_t queued = queue_.size(), wanted = delay_.wanted(queued);
    is_writing_ = true;
    while (queue_.size() < wanted && clock_.monotonic_nanos() < delay_.deadline()) {
        lock.unlock();
        std::this_thread::yield();
        delay_.note_wait(clock_.monotonic_nanos());
        lock.lock();
    }
    if (queue_.size() > queued) count_hit(FastPath::kCommitDelay);
}

bool LogWriter::write_queued(std::unique_lock<std::mutex>& lock) {
    DEBUG_ASSERT(lock.owns_lock() && lock.mutex() == &mutex_);
    DEBUG_ASSERT(taken_.empty());
    is_writing_ = true;
    std::swap(queue_, taken_);
    queued_bytes_ = 0;
    lock.unlock();
    const std::int64_t began = clock_.monotonic_nanos();
    std::span<LogItem> rest(taken_);
    while (!rest.empty()) {
        std::size_t count = 1, bytes = rest[0].data.size();
        while (count < rest.size() && bytes + rest[count].data.size() <= kMaxBatchBytes)
            bytes += rest[count++].data.size();
        write(rest.first(count));
        rest = rest.subspan(count);
    }
    const bool has_written = !taken_.empty();
    const auto synced = static_cast<std::size_t>(std::ranges::count(taken_, true, &LogItem::sync));
    taken_.clear();
    sync_if_due();
    const std::chrono::nanoseconds took(clock_.monotonic_nanos() - began);
    if (has_written) delay_.note_batch(synced, began, began + took.count());
    lock.lock();
    if (has_written) slow_writes_ = took < kQuickTime ? 0 : std::min(slow_writes_ + 1, kSlowWrites);
    DEBUG_ASSERT(is_writing_);
    is_writing_ = false;
    return !queue_.empty();
}

void LogWriter::sync_if_due() {
    if (unsynced_since_ == 0) return;
    if (clock_.monotonic_nanos() - unsynced_since_ <
        std::chrono::nanoseconds(kAsynchronousDelay).count())
        return;
    unsynced_since_ = 0;
    (void)log_.sync();  // a failure stops the node
}

void LogWriter::write(std::span<LogItem> items) {
    records_.clear();
    bool sync = false;
    std::uint64_t index = last_index_;
    for (LogItem& item : items) {
        item.index = ++index;
        sync |= item.sync;
        records_.push_back({LogRecordKind::kEntry, group_id_, item.index, 1, item.data});
    }
    Status appended = log_.append(records_, sync);
    if (!appended.ok()) {
        group_.refused(items, appended.error());
        return;
    }
    last_index_ = index;
    if (sync) {
        unsynced_since_ = 0;
    } else if (unsynced_since_ == 0) {
        unsynced_since_ = clock_.monotonic_nanos();
    }
    group_.logged(items);
}

}  // namespace aerolith
