#pragma once

#include <rocksdb/compaction_filter.h>
#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <array>
#include <atomic>
#include <mutex>

#include "runtime/background_work.h"
#include "runtime/failpoint.h"
#include "runtime/wait.h"
#include "storage/local_corruption.h"
#include "storage/ordered_store.h"
#include "storage/rocksdb/memtable_sample.h"
#include "storage/rocksdb/rocks_stamps.h"

namespace aerolith {

inline constexpr std::array<const char*, kFamilyCount> kFamilyNames = {"rows", "history", "intents",
                                                                       "state"};

inline rocksdb::Slice slice(std::string_view bytes) {
    return {bytes.data(), bytes.size()};
}
inline std::string_view view(const rocksdb::Slice& bytes) {
    return {bytes.data(), bytes.size()};
}
inline std::size_t number(Family family) {
    return static_cast<std::size_t>(family);
}

/// Converts a RocksDB status to kDiskFull, kDataCorrupted or kIoError. Also records corruption in LocalCorruption.
inline Status from_rocks(const rocksdb::Status& status) {
    if (status.ok()) return {};
    SqlState state = SqlState::kIoError;
    if (status.IsNoSpace() || status.IsCompactionTooLarge()) state = SqlState::kDiskFull;
    if (status.IsCorruption()) state = SqlState::kDataCorrupted;
    Error failure = error(state, "storage engine: {}", status.ToString());
    if (status.IsCorruption()) LocalCorruption::note(failure);
    return failure;
}

/// A compaction filter that drops the entries selected by StoreHooks::is_garbage and resolves placeholder timestamps.
class GarbageFilter final : public rocksdb::CompactionFilter {
  public:
    GarbageFilter(Family family, const std::atomic<const StoreHooks*>& hooks,
                  const StagedStamps& stamps)
        : family_(family), hooks_(hooks), stamps_(stamps) {}
    bool Filter(int, const rocksdb::Slice& key, const rocksdb::Slice& stored,
                std::string* new_value, bool* value_changed) const override {
        BackgroundWork::maybe_yield();
        const StoreHooks* hooks = hooks_.load(std::memory_order_acquire);
        std::string_view value = view(stored);
        if (StagedStamps::has_placeholder(value)) {
            stamps_.resolve(new_value->assign(value));
            value = *new_value;
            *value_changed = true;
        }
        return hooks && hooks->is_garbage && hooks->is_garbage(family_, view(key), value);
    }
    const char* Name() const override { return "aerolith.garbage"; }

  private:
    Family family_;
    const std::atomic<const StoreHooks*>& hooks_;
    const StagedStamps& stamps_;
};

/// A RocksDB event listener that runs the StoreHooks and tracks background errors. It lives as long as RocksDB may call
/// it.
class RocksEventListener final : public rocksdb::EventListener {
  public:
    void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override {
        const StoreHooks* set = hooks.load(std::memory_order_acquire);
        if (set && set->before_flush) set->before_flush();
    }
    void OnFlushCompleted(rocksdb::DB*, const rocksdb::FlushJobInfo& flushed) override {
        if (flushed.cf_name == kFamilyNames[number(Family::kRows)])
            sample.drop(flushed.largest_seqno);
    }
    void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
        CancelToken never;
        (void)failpoint("store.compaction_started", never);
    }
    void OnStallConditionsChanged(const rocksdb::WriteStallInfo& change) override {
        if (change.condition.prev == rocksdb::WriteStallCondition::kNormal) ++stalls;
    }
    void OnBackgroundError(rocksdb::BackgroundErrorReason reason,
                           rocksdb::Status* status) override {
        std::lock_guard lock(mutex_);
        if (reason == rocksdb::BackgroundErrorReason::kCompaction && status->IsCorruption()) {
            // The failed compaction has changed nothing. RocksDB would reject all writes from now on, but a replica must
            // keep applying the log to learn that a quorum can repair it.
            corruption_ = std::exchange(*status, rocksdb::Status::OK());
            is_corrupt_.store(true);
            return;
        }
        if (reason == rocksdb::BackgroundErrorReason::kCompaction && status->IsNoSpace()) {
            // RocksDB would stay in its error state until the whole input fits, and refuse the compactions that free space.
            *status = rocksdb::Status::OK();
            compaction_lacked_space.store(true);
            return;
        }
        error_ = *status;
        failed_.store(true);
    }
    void OnErrorRecoveryCompleted(rocksdb::Status old_error) override {
        old_error.PermitUncheckedError();
        failed_.store(false);
    }
    bool failed() const { return failed_.load(std::memory_order_relaxed); }
    Status health() {
        if (!failed() && !is_corrupt_.load(std::memory_order_relaxed)) return {};
        std::lock_guard lock(mutex_);
        return from_rocks(is_corrupt_ ? corruption_ : error_);
    }
    void recovered() { failed_.store(false); }

    /// Atomic because RocksDB's threads are already running when the hooks are installed.
    std::atomic<const StoreHooks*> hooks{nullptr};
    std::atomic<bool> compaction_lacked_space{false};
    std::atomic<std::uint64_t> stalls{0};
    MemtableSample sample;  // samples the rows family
    StagedStamps stamps;

  private:
    std::mutex mutex_;
    rocksdb::Status error_, corruption_;
    std::atomic<bool> failed_{false}, is_corrupt_{false};
};

}  // namespace aerolith
