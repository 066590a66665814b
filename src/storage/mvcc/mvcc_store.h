#pragma once

#include <array>
#include <atomic>
#include <boost/unordered/unordered_flat_map.hpp>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/arena.h"
#include "common/result.h"
#include "storage/encoding/key_value.h"
#include "storage/mvcc/gc_horizon.h"
#include "storage/mvcc/mvcc_format.h"
#include "storage/ordered_store.h"
#include "storage/segments/row_change.h"
#include "storage/timestamp.h"

namespace aerolith {

// MVCC layout of the column families. This on-disk format must never change.
//   rows     key               -> commit timestamp (u64 LE) flags (u8) row
//                                 flags: 1 tombstone; 2 the same row as the previous version, with the same
//                                 unique keys. In a tombstone, `row` is the key that the row moved to, or empty
//   history  key ~ts (u64 BE)  -> timestamp of the next version (u64 LE) flags (u8, as in `rows`) row
//            key ~ts 0x00      -> a forwarding entry: a copy of the tombstone that superseded this version, if the row
//                                 moved. A later insert can overwrite the tombstone itself
//   state    name              -> value
// `rows` holds the newest version of every key, including tombstones; a superseded row moves to `history`. Tombstones
// are not moved, because each history version records when it was superseded. Keys are prefix-free within an index, as
// key_codec.h guarantees.

/// The kind of a row write.
/// kInsertNew: the key has no live row. The log entry records this so that applying it needs no read.
/// kMove: a deletion whose tombstone stores the row's new key, for transactions that waited for the row.
/// kReplaceKeepingKeys: an update under FOR NO KEY UPDATE, which does not conflict with FOR KEY SHARE locks.
/// kShare: the key and the row are a SharedSpan, whose rows are inserted without being copied.
enum class WriteEffect : std::uint8_t {
    kInsertNew = 0,
    kReplace = 1,
    kDelete = 2,
    kMove = 3,
    kReplaceKeepingKeys = 4,
    kShare = 5
};

class ChangeTracker;
class CloneStore;
class DeletedRanges;
class GarbageCollector;
class MvccStore;
class NewestWrites;
class RowCache;
class SegmentStore;
class StateCache;
class WriteFeed;
struct StagedCommit;

/// Collects the effects of log entries into one atomic write to the MvccStore. Keys and rows passed to it must stay
/// valid until commit().
class ApplyBatch {
  public:
    /// `several` must be true if the batch will contain more than one transaction, so that later transactions see the
    /// writes of earlier ones.
    ApplyBatch(MvccStore& store, bool several);
    ~ApplyBatch();

    /// Adds the table files of a large transaction to the store immediately, with the timestamp `commit`. They become
    /// durable before the rest of the batch.
    /// REQUIRES: the batch contains only this transaction, which is reapplied after a crash.
    Status ingest(const StagedCommit& staged, Timestamp commit);
    /// Adds a new version of `key` at timestamp `commit`, and moves the version that it supersedes to the history.
    Status write(WriteEffect effect, std::string_view key, std::string_view row, Timestamp commit);
    /// Turns off the assertion that the keys are prefix-free, because a Byzantine node may have chosen them.
    void allow_any_keys() { allows_any_keys_ = true; }
    /// Returns whether the batch has a WriteEffect::kShare. Its rows cannot be written again before commit().
    bool has_shares() const { return !shared_.empty(); }
    void put_state(std::string_view name, std::string_view value) {
        batch_->put(Family::kState, name, value);
    }
    /// Like put_state(), for an entry from which the StateCache can have an object.
    void put_cached_state(std::string_view name, std::string_view value) {
        put_state(name, value);
        changes_cached_state_ = true;
    }
    /// Like put_state(), and also records the change in the ChangeTracker for the commit archive.
    void put_watched_state(std::string_view name, std::string_view value, Timestamp after);
    void erase_state(std::string_view name) { batch_->erase(Family::kState, name); }
    /// Ensures that the disk space of erased metadata entries (Family::kState) is reclaimed soon, even if the node then
    /// becomes idle.
    void reclaim_erased_states() { garbage_expiry_ = {}; }
    void erase_states(std::string_view prefix) {
        batch_->erase_range(Family::kState, prefix, prefix_end(prefix));
        changes_cached_state_ = true;
    }
    /// Reads a metadata entry (Family::kState) from the store, ignoring the writes in this batch. Returns false if it
    /// does not exist.
    Result<bool> get_state(std::string_view name, std::string& value) const;
    MvccStore& store() const { return store_; }
    /// Removes every version of every row whose key begins with `prefix`. The prefix must never be used again.
    void drop_prefix(std::string_view prefix);
    /// Removes this node's copy of all row versions in `span`. Used for rows that remain stored on other nodes.
    void drop_span(const KeySpan& span);
    void drop_history(const KeySpan& span) {
        batch_->erase_range(Family::kHistory, span.start, span.end);
    }
    /// Adds an entry of the `rows` or `history` family as another store has it.
    /// REQUIRES: this batch has dropped the entries of the key, and no write() follows.
    Status copy_version(Family family, std::string_view key, std::string_view stored);
    /// Writes the batch atomically and resets it for reuse.
    Status commit();

  private:
    struct Version {
        VersionHead head;
        std::string_view row;
    };

    /// Moves the live version of `key` to the history. `moved_to` is empty unless the row moves to another key.
    Status supersede(std::string_view key, Timestamp commit, std::string_view moved_to);
    void move_to_history(std::string_view key, const Version& old, Timestamp superseded,
                         std::string_view moved_to);
    void put(Family family, std::string_view key, const Version& version);
    Status share(std::string_view key, std::string_view row, Timestamp commit);
    void erase_span(const KeySpan& span);
    void put_gathered();

    MvccStore& store_;
    std::unique_ptr<StoreBatch> batch_;
    bool several_;
    // Used only if `several_`: the newest versions, and the versions that they superseded. Both are written in key
    // order, which halves the insertion time in RocksDB's memtables.
    boost::unordered_flat_map<std::string_view, Version> pending_;
    std::vector<std::pair<std::string_view, Version>> superseded_;
    // `changes_` and `dropped_` are reported to the row cache and the columnar segment store.
    std::vector<RowChange> changes_;
    std::vector<KeySpan> dropped_;
    std::vector<KeySpan> dropped_for_good_;
    std::vector<std::pair<KeySpan, Timestamp>> shared_;
    Arena arena_;
    std::string old_value_;
    std::string history_key_;
    Timestamp garbage_expiry_{UINT64_MAX};  // timestamp of this batch's oldest garbage
    bool changes_cached_state_ = false;
    bool allows_any_keys_ = false;
};

/// Stores row versions by commit timestamp. A read at a timestamp is repeatable if all commits at or below it have been
/// applied and the GC horizon is not above it. Thread-safe, but each row may be written by only one thread at a time.
class MvccStore {
  public:
    /// `sync_log` must block until the log records of all applied writes are durable.
    explicit MvccStore(std::unique_ptr<OrderedStore> engine, std::function<void()> sync_log = {},
                       std::size_t row_cache_bytes = 0);
    ~MvccStore();

    struct Version {
        bool found = false;
        bool deleted = false;
        Timestamp commit;
    };

    /// Reads the version of `key` that is visible at `at` into `out`. Returns false if there is none. `next_keys` are
    /// the keys that the caller reads next; they affect only speed.
    Result<bool> get(std::string_view key, Timestamp at, RowBuffer& out,
                     std::span<const std::string_view> next_keys = {});
    /// Reads the newest version of `key` into `out`. For a tombstone, `out` holds the key that the row moved to, or is
    /// empty if the row was deleted.
    Result<Version> latest(std::string_view key, RowBuffer& out);
    /// Like latest(), but for the table row that had `key` at `since`. If that row has left the key, returns the
    /// tombstone of that commit, even if another row has the key now. REQUIRES: the GC horizon is not above `since`.
    Result<Version> follow(std::string_view key, Timestamp since, RowBuffer& out);
    /// Returns a cursor over the rows in `span` that are visible at `at`.
    std::unique_ptr<ScanCursor> scan(KeySpan span, Timestamp at, Direction direction);
    /// Receives a key and its row, or nullopt if the row is deleted. Returns false to stop the scan.
    using ChangeVisitor =
        std::function<bool(std::string_view key, std::optional<std::string_view> row)>;
    /// Calls `each` in key order for every key in `span` modified after `since`, with its value as of `at`. Reads only
    /// files that contain such keys. Returns false if the scan is incomplete: tombstones were already
    /// garbage-collected, or `each` returned false.
    /// REQUIRES: `span` is within one index; this store has been read at `since`, and rewrites() has not changed since
    /// then.
    Result<bool> scan_written(const KeySpan& span, Timestamp since, Timestamp at,
                              const ChangeVisitor& each);
    /// Returns false only if no commit after `snapshot` has written to the index that contains `key`. Performs no I/O.
    bool may_have_changed(std::string_view key, Timestamp snapshot) const;
    /// Declares that commit timestamps ascend only for each key. Call it before entries are applied concurrently.
    void expect_unordered_commits();
    /// Returns whether the row of `key` has existed continuously since `at` without a change to any unique key.
    /// REQUIRES: a version of the row is visible at `at`.
    Result<bool> keys_kept_since(std::string_view key, Timestamp at);
    /// Splits `span` into about `parts` consecutive spans of roughly equal size in bytes.
    Result<std::vector<KeySpan>> divide(const KeySpan& span, std::size_t parts);

    /// Blocks until the log records of all applied writes are durable.
    void sync_log() {
        if (sync_log_) sync_log_();
    }

    Result<bool> get_state(std::string_view name, std::string& value) {
        return engine_->get(Family::kState, name, value);
    }
    /// Reads a metadata entry (Family::kState) as of the last flush, which is the value that would survive a crash.
    Result<bool> get_durable_state(std::string_view name, std::string& value) {
        return engine_->get_durable(Family::kState, name, value);
    }
    std::unique_ptr<StoreIterator> iterate_state(std::string_view prefix) {
        return engine_->iterate(Family::kState, prefix, prefix_end(prefix));
    }

    /// Returns how many times a replacement of the store's entire content, as by a Raft snapshot, has begun. A read
    /// during which this number changes may be missing rows.
    std::uint64_t replacements() const { return replacements_.load(std::memory_order_acquire); }
    /// Returns a counter that increases whenever rows are added or removed other than by a commit: by installing a Raft
    /// snapshot, or by moving rows between nodes.
    std::uint64_t rewrites() const { return rewrites_.load() + replacements(); }
    /// Announces that the store's entire content is about to be replaced, by incrementing replacements(). Must be
    /// called before the first row is removed.
    void begin_replacement() { replacements_.fetch_add(1, std::memory_order_acq_rel); }

    /// Returns the mutex that a thread holds while it uses an ApplyBatch, because the caches allow only one writer.
    std::mutex& apply_mutex() { return apply_mutex_; }

    /// Raises the GC horizon: versions that no read at or above it needs may be removed. A lower value is ignored.
    void set_horizon(Timestamp horizon) { horizon_.raise_target(horizon); }
    GcHorizon& gc_horizon() { return horizon_; }
    /// Returns the oldest snapshot that can be read; see GcHorizon.
    Timestamp horizon() const { return horizon_.general(); }
    Timestamp horizon_of(std::uint32_t index) const { return horizon_.of(index); }
    Timestamp horizon_of(std::string_view key) const;
    /// Returns whether the key's index was deleted before the horizon had passed the snapshot.
    bool is_purged(std::string_view key, Timestamp snapshot) const {
        return horizon_.is_purged(key, snapshot);
    }
    /// Compacts all keys that begin with `prefix` (all keys if it is empty), however little garbage they contain.
    /// Returns early if `cancelled` is set.
    Status collect_garbage(std::string_view prefix, std::atomic<bool>* cancelled = nullptr);
    /// Returns the collector that compacts only the ranges with much garbage.
    GarbageCollector& garbage() { return *garbage_; }
    DeletedRanges& deleted_ranges() { return *deleted_; }

    /// Returns the underlying store, wrapped so that direct writes to it invalidate the caches.
    OrderedStore& engine() { return *watched_; }
    CloneStore& clones();
    SegmentStore& segments() { return *segments_; }
    ChangeTracker& watch() { return *watch_; }
    WriteFeed& feed() { return *feed_; }
    StateCache& state_cache() { return *states_; }
    RowCache& row_cache() { return *rows_; }
    std::size_t row_cache_bytes() const;

  private:
    friend class ApplyBatch;

    /// Invalidates the caches for `span`, after rows in it were changed in bulk.
    void invalidate_rows(const KeySpan& span);
    bool is_garbage(Family family, std::string_view key, std::string_view value);
    /// Returns the timestamp of the newest garbage-collected tombstone in the key's index, or in another index that
    /// maps to the same element of `collected_`.
    std::atomic<std::uint64_t>& collected_of(std::string_view key);

    GcHorizon horizon_;
    std::array<std::atomic<std::uint64_t>, 1024> collected_{};
    std::mutex apply_mutex_;
    std::atomic<std::uint64_t> replacements_{0}, rewrites_{0};
    const std::function<void()> sync_log_;
    // Declared after the GC horizons, because the engine's compaction threads read them.
    std::unique_ptr<OrderedStore> engine_;
    std::unique_ptr<RowCache> rows_;
    std::unique_ptr<SegmentStore> segments_;
    std::unique_ptr<DeletedRanges> deleted_;
    std::unique_ptr<NewestWrites> newest_writes_;
    std::unique_ptr<GarbageCollector> garbage_;
    std::unique_ptr<StateCache> states_;
    std::unique_ptr<OrderedStore> watched_;
    std::unique_ptr<ChangeTracker> watch_;
    std::unique_ptr<WriteFeed> feed_;
};

}  // namespace aerolith
