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
#include "storage/key_value.h"
#include "storage/mvcc_format.h"
#include "storage/ordered_store.h"
#include "storage/segments/row_change.h"
#include "storage/timestamp.h"

namespace aerolith {

// On disk: never change.
//   rows     key               -> commit timestamp (u64 LE) flags (u8) row
//                                 flags: 1 deleted; 2 the same row as in the version before it,
//                                 under the same unique keys. The bytes behind a deletion are the
//                                 key its row moved to, none when it is gone
//   history  key ~ts (u64 BE)  -> timestamp of the version after it (u64 LE) flags (u8) row; the
//                                 flags it had in `rows`
//   state    name              -> value
// `rows` holds the newest version of every key, deletions included; a row that is superseded moves
// to `history`. A deletion is not moved: a history version ends where the version after it began.
// Keys are prefix-free within an index, as key_codec.h guarantees.

/// kInsertNew: the key has no live row (the entry says so, so that applying needs no read).
/// kMove: a deletion that leaves the row's new key behind, for those who waited for the row.
/// kReplaceKeepingKeys: by who held no lock against those that share the row's keys.
enum class WriteEffect : std::uint8_t {
    kInsertNew = 0,
    kReplace = 1,
    kDelete = 2,
    kMove = 3,
    kReplaceKeepingKeys = 4
};

class ChangeWatch;
class DeletedRanges;
class GarbageCollector;
class MvccStore;
class NewestWrites;
class RowCache;
class SegmentStore;
struct StagedCommit;

/// Effects of log entries, gathered into one atomic write. Keys and rows given to it must stay
/// until commit.
class ApplyBatch {
  public:
    /// `several`: more than one transaction goes in, so later ones must see what earlier ones
    /// wrote.
    ApplyBatch(MvccStore& store, bool several);
    ~ApplyBatch();

    /// Adds the writes of a large transaction to the store at once. They are durable before the rest of the
    /// batch. REQUIRES: the batch is of this one transaction, which is applied again after a crash.
    Status ingest(const StagedCommit& staged, Timestamp commit);
    Status write(WriteEffect effect, std::string_view key, std::string_view row, Timestamp commit);
    void put_state(std::string_view name, std::string_view value) {
        batch_->put(Family::kState, name, value);
    }
    /// The same, of one that an archive needs: see ChangeWatch.
    void put_watched_state(std::string_view name, std::string_view value, Timestamp after);
    void erase_state(std::string_view name) { batch_->erase(Family::kState, name); }
    /// Has the disk space of the erased states freed soon, also if the node is idle afterwards.
    void reclaim_erased_states() { garbage_expiry_ = {}; }
    void erase_states(std::string_view prefix) {
        batch_->erase_range(Family::kState, prefix, prefix_end(prefix));
    }
    /// As it is without the batch.
    Result<bool> get_state(std::string_view name, std::string& value) const;
    /// Removes every version of every row whose key begins with the prefix, which is never used again.
    void drop_prefix(std::string_view prefix);
    /// The same of rows that live on at other nodes.
    void drop_span(const KeySpan& span);
    /// Ends with MvccStore::await_log(), and begins anew behind it.
    Status commit();

  private:
    struct Version {
        VersionHead head;
        std::string_view row;
    };

    Status supersede(std::string_view key, Timestamp commit);
    void move_to_history(std::string_view key, const Version& old, Timestamp superseded);
    void put(Family family, std::string_view key, const Version& version);
    void erase_span(const KeySpan& span);
    void put_gathered();

    MvccStore& store_;
    std::unique_ptr<StoreBatch> batch_;
    bool several_;
    // Of several: the last versions, and what they superseded. Both are put in the order of their
    // keys, which RocksDB's memtables take in half the time.
    boost::unordered_flat_map<std::string_view, Version> pending_;
    std::vector<std::pair<std::string_view, Version>> superseded_;
    std::vector<RowChange> changes_;  // these and the next: for cache and segments
    std::vector<KeySpan> dropped_;
    std::vector<KeySpan> dropped_for_good_;
    Arena arena_;
    std::string old_value_;
    std::string history_key_;
    Timestamp garbage_expiry_{UINT64_MAX};  // of the oldest garbage that the batch makes
};

/// Versions of rows by commit timestamp. Thread-safe; a row is written by one thread at a time.
/// A read at a timestamp is repeatable when everything at or below it has been applied and the
/// horizon is not above it.
class MvccStore {
  public:
    /// `sync_log`: returns when the log is durable that has what was applied.
    explicit MvccStore(std::unique_ptr<OrderedStore> engine, std::function<void()> sync_log = {},
                       std::size_t row_cache_bytes = 0);
    ~MvccStore();

    struct Version {
        bool found = false;
        bool deleted = false;
        Timestamp commit;
    };

    Result<bool> get(std::string_view key, Timestamp at, RowBuffer& out);
    /// The newest version; its row is in `out`, or the key it moved to (empty: none) when it is a
    /// deletion.
    Result<Version> latest(std::string_view key, RowBuffer& out);
    std::unique_ptr<ScanCursor> scan(KeySpan span, Timestamp at, Direction direction);
    /// No row: it is deleted. Gives whether it wants more.
    using ChangeVisitor =
        std::function<bool(std::string_view key, std::optional<std::string_view> row)>;
    /// What the keys of a span within one index are at `at` that were written after `since`, ascending; it
    /// reads only the files that have such. False: not all were told, as deletions of that time are gone or
    /// `each` wanted no more. REQUIRES: this store has once been read at `since`, and has had no rewrites() since.
    Result<bool> scan_written(const KeySpan& span, Timestamp since, Timestamp at,
                              const ChangeVisitor& each);
    /// See NewestWrites::may_have_changed().
    bool may_have_changed(std::string_view key, Timestamp snapshot) const;
    /// Must be called when the node starts to keep rows whose writes it has skipped so far.
    void note_new_placement();
    /// Whether the row of the key has lived on since then, without a change of any unique key.
    /// REQUIRES: it has a version visible at `at`.
    Result<bool> keys_kept_since(std::string_view key, Timestamp at);
    /// Spans that make up this one, with about equal bytes each.
    Result<std::vector<KeySpan>> divide(const KeySpan& span, std::size_t parts);

    /// By who applies: versions above `shown` come while the log that has them is still being synced.
    /// latest() tells of none before it is, and no snapshot may before await_log().
    void run_ahead_of_log(Timestamp shown) { ahead_above_.store(shown.value); }
    void await_log();

    Result<bool> get_state(std::string_view name, std::string& value) {
        return engine_->get(Family::kState, name, value);
    }
    /// As a crash now would leave it.
    Result<bool> get_durable_state(std::string_view name, std::string& value) {
        return engine_->get_durable(Family::kState, name, value);
    }
    std::unique_ptr<StoreIterator> iterate_state(std::string_view prefix) {
        return engine_->iterate(Family::kState, prefix, prefix_end(prefix));
    }

    /// How often all of it has begun to be replaced: what is read while this grows may lack rows.
    std::uint64_t replacements() const { return replacements_.load(std::memory_order_acquire); }
    /// Grows whenever rows come or go otherwise than by commits: with a state, or from and to other nodes.
    std::uint64_t rewrites() const { return rewrites_.load() + replacements(); }
    /// REQUIRES: before the first row goes.
    void begin_replacement() { replacements_.fetch_add(1, std::memory_order_acq_rel); }

    /// Versions that no read at or above the horizon needs may go. Never lowered.
    void set_horizon(Timestamp horizon);
    Timestamp horizon() const { return {horizon_.load(std::memory_order_acquire)}; }
    /// Of the indexes that keep more than the others. REQUIRES: before set_horizon() passes one.
    void set_index_horizons(std::map<std::uint32_t, Timestamp> horizons);
    Timestamp horizon_of(std::uint32_t index) const;
    Timestamp horizon_of(std::string_view key) const;
    /// Compacts all keys with the prefix ("": all keys), however little garbage they have. Setting
    /// `cancelled` ends it early.
    Status collect_garbage(std::string_view prefix, std::atomic<bool>* cancelled = nullptr);
    /// Returns the collector that compacts only the ranges with much garbage.
    GarbageCollector& garbage() { return *garbage_; }
    DeletedRanges& deleted_ranges() { return *deleted_; }

    OrderedStore& engine() { return *watched_; }
    SegmentStore& segments() { return *segments_; }
    ChangeWatch& watch() { return *watch_; }
    RowCache& row_cache() { return *rows_; }
    std::size_t row_cache_bytes() const;

  private:
    friend class ApplyBatch;

    /// Of rows that have changed otherwise than one by one.
    void forget(const KeySpan& span);
    bool is_garbage(Family family, std::string_view key, std::string_view value);
    /// The newest deletion that has been collected of the key's index, or of another with its slot.
    std::atomic<std::uint64_t>& collected_of(std::string_view key);

    std::atomic<std::uint64_t> horizon_{0};
    mutable std::mutex horizons_mutex_;
    std::map<std::uint32_t, Timestamp> index_horizons_;
    std::atomic<bool> has_index_horizons_{false};
    std::array<std::atomic<std::uint64_t>, 1024> collected_{};
    std::atomic<std::uint64_t> replacements_{0}, rewrites_{0};
    static constexpr std::uint64_t kNotAhead = UINT64_MAX;
    std::atomic<std::uint64_t> ahead_above_{kNotAhead};
    const std::function<void()> sync_log_;
    std::unique_ptr<OrderedStore> engine_;  // behind the horizon, at which its threads look
    std::unique_ptr<RowCache> rows_;
    std::unique_ptr<SegmentStore> segments_;
    std::unique_ptr<DeletedRanges> deleted_;
    std::unique_ptr<NewestWrites> newest_writes_;
    std::unique_ptr<GarbageCollector> garbage_;
    std::unique_ptr<OrderedStore> watched_;
    std::unique_ptr<ChangeWatch> watch_;
};

}  // namespace aerolith
