#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/bytes.h"
#include "common/result.h"
#include "storage/encoding/key_value.h"
#include "storage/file_summary.h"

namespace aerolith {

/// The column families of a node's store. A flush covers all of them atomically.
enum class Family : std::uint8_t { kRows, kHistory, kIntents, kState };
inline constexpr std::size_t kFamilyCount = 4;

/// A set of writes that become visible, and later durable, atomically.
class StoreBatch {
  public:
    virtual ~StoreBatch() = default;
    /// Stores the concatenation of `value` and `more` under `key`.
    virtual void put(Family family, std::string_view key, std::string_view value,
                     std::string_view more = {}) = 0;
    virtual void erase(Family family, std::string_view key) = 0;
    virtual void erase_range(Family family, std::string_view start, std::string_view end) = 0;
    virtual void clear() = 0;
};

/// A bulk load. Its entries are added to the store all at once as table files, bypassing the memtable and its
/// compactions. Intended for large amounts of data.
class StoreLoad {
  public:
    virtual ~StoreLoad() = default;
    /// Adds the concatenation of `value` and `more` under `key`.
    /// REQUIRES: the keys of each family are added in ascending order.
    virtual Status put(Family family, std::string_view key, std::string_view value,
                       std::string_view more = {}) = 0;
    /// Makes the entries durable. If it is never called, all entries are discarded.
    virtual Status finish() = 0;
};

using StagingId = std::uint64_t;

/// A staged load: a bulk load whose files are written first, and become part of the store only when
/// OrderedStore::ingest() gives them a commit timestamp.
struct StoreStaging {
    StagingId id = 0;
    /// Every value must begin with this number (u64 LE), which stands in for the commit timestamp that
    /// OrderedStore::ingest() assigns.
    std::uint64_t placeholder = 0;
    std::unique_ptr<StoreLoad> load;
};

/// Whether the blocks that a read loads are kept in the block cache (kKeep) or not (kNoFill).
enum class Caching : std::uint8_t {
    kKeep,
    kNoFill,
    kLend,  // like kKeep, and enables StoreIterator::lend()
};

/// Iterates over a snapshot of one family, taken when the iterator was created. key() and value() are valid until the
/// iterator moves.
class StoreIterator {
  public:
    virtual ~StoreIterator() = default;
    virtual bool valid() const = 0;
    /// Moves to the first key >= `target`.
    virtual void seek(std::string_view target) = 0;
    /// Moves to the last key < `target`.
    virtual void seek_before(std::string_view target) = 0;
    virtual void next() = 0;
    virtual void previous() = 0;
    virtual std::string_view key() const = 0;
    virtual std::string_view value() const = 0;
    struct Stamped {
        std::uint64_t stamp;     ///< the first eight bytes of value() (u64 LE); 0 if it is shorter
        std::string_view value;  ///< like value(), but the first eight bytes are unspecified
    };
    /// Returns the value and its leading timestamp separately. This avoids the copy that value() makes in order to fill
    /// in the timestamp of an entry from a staged bulk load (StoreStaging).
    virtual Stamped stamped_value() const {
        const std::string_view bytes = value();
        return {bytes.size() < sizeof(std::uint64_t) ? 0 : load_little<std::uint64_t>(bytes.data()),
                bytes};
    }
    /// Pins the stamped_value() of the current entry, and of the entries that next() reaches before the next lend(),
    /// for as long as the returned handle is held. Returns nullptr if the iterator cannot pin values.
    /// REQUIRES: valid().
    virtual std::shared_ptr<const void> lend() { return nullptr; }
    /// Returns the error that made valid() false, or OK if the iterator simply reached the end.
    virtual Status status() const = 0;
};

struct StoreFile {
    std::string path;
    std::uint64_t bytes = 0;
};

struct StoreStatistics {
    std::uint64_t memtable_bytes = 0;
    std::uint64_t block_cache_bytes = 0;
    std::uint64_t table_file_bytes = 0;
    /// Size of the blob files, which hold the large values of Family::kState
    std::uint64_t blob_file_bytes = 0;
};

/// How well a store keeps up with its writes.
struct StoreWriteLoad {
    /// Rises from 0 to 1 while flushes or compactions fall behind. At 1, the store itself delays or stops writes.
    double pressure = 0;
    bool is_flushing = false;
    std::uint64_t stalls = 0;  ///< how often the store has begun to delay or stop writes
};

struct StoreHooks {
    /// Returns whether a compaction may permanently drop an entry. Called from compaction threads.
    std::function<bool(Family, std::string_view key, std::string_view value)> is_garbage;
    /// Called on the flushing thread before data becomes durable, so that the log can be synced first.
    std::function<void()> before_flush;
};

/// An ordered key-value engine without its own write-ahead log. A crash rolls all families back to the last flush.
/// Thread-safe.
class OrderedStore {
  public:
    virtual ~OrderedStore() = default;
    /// Installs the callbacks. Must be called before the first read or write.
    virtual void set_hooks(StoreHooks hooks) = 0;

    virtual std::unique_ptr<StoreBatch> new_batch() = 0;
    virtual Status write(StoreBatch& batch) = 0;
    /// Starts a bulk load. Concurrent loads must have disjoint keys.
    virtual std::unique_ptr<StoreLoad> new_load() = 0;

    // --- Staged loads: bulk loads of the `rows` and `history` families whose timestamp is assigned later
    virtual StoreStaging new_staging() = 0;
    /// Flushes the store, then adds the entries of the finished staged load `id` (see StoreStaging) with the commit
    /// timestamp `stamp`. This is atomic and durable, and its duration depends only on the number of files. It is
    /// idempotent, also across a crash, as long as nothing else has been flushed in between.
    virtual Status ingest(StagingId id, std::uint64_t stamp) = 0;
    virtual void discard_staging(StagingId id) = 0;
    /// Removes the staged loads (StoreStaging) left by an earlier process. REQUIRES: no staged load is in progress.
    virtual void discard_all_stagings() = 0;

    /// Reads the value of `key` into `value`. Returns false if the key does not exist.
    virtual Result<bool> get(Family family, std::string_view key, std::string& value) = 0;
    using FoundValue = std::function<void(std::string_view key, std::string_view value)>;
    /// Looks up `keys`, which ascend, in one pass. Best effort: it can omit any key, and does so after an error.
    virtual void get_sorted(Family, std::span<const std::string_view> /*keys*/, const FoundValue&) {
    }
    /// Like get(), but sees only flushed data, which is what would survive a crash.
    virtual Result<bool> get_durable(Family family, std::string_view key, std::string& value) = 0;
    /// Returns an iterator over the keys in [lower, upper). An empty bound means unbounded. The bounds are copied.
    virtual std::unique_ptr<StoreIterator> iterate(Family family, std::string_view lower,
                                                   std::string_view upper,
                                                   Caching caching = Caching::kKeep) = 0;
    /// Like iterate() on the rows family, whose values begin with a timestamp (u64 LE). As an optimization it may omit
    /// entries whose timestamp is not above `stamp`, or return an older value in their place.
    virtual std::unique_ptr<StoreIterator> iterate_newer(std::string_view lower,
                                                         std::string_view upper,
                                                         std::uint64_t /*stamp*/) {
        return iterate(Family::kRows, lower, upper, Caching::kNoFill);
    }
    /// Returns the paths and sizes of the table files, which contain all flushed data.
    virtual std::vector<StoreFile> files() = 0;
    /// Reads `file` from disk, bypassing the block cache, and verifies its checksums. Fails with XX001 if it is
    /// corrupt. Succeeds if the file no longer exists.
    virtual Status verify(const StoreFile& file) = 0;
    /// Makes all earlier writes durable.
    virtual Status flush() = 0;
    /// Compacts the keys of `family` between `lower` and `upper`, dropping garbage. An empty bound means unbounded.
    /// Returns early if another thread sets `cancelled`.
    virtual Status compact(Family family, std::string_view lower, std::string_view upper,
                           std::atomic<bool>* cancelled) = 0;
    /// Sets whether the store starts compactions on its own, as it does at first. Does not affect compact().
    virtual Status allow_compactions(bool allows) = 0;
    /// Returns whether a compaction has run out of space since the last call. That changes no data and does not affect
    /// health(). The store tries again while it may start compactions.
    virtual bool take_compaction_failure() = 0;
    /// Deletes the files whose keys are all in [lower, upper), without reading them.
    /// REQUIRES: the range has been erased and is never written again.
    virtual Status drop_files(Family family, std::string_view lower, std::string_view upper) = 0;
    /// Returns a summary of each table (SST) file of the column family. Reads nothing from disk.
    virtual Result<std::vector<FileSummary>> summarize_files(Family family) = 0;
    /// Returns an error while the engine cannot accept writes, for example because the disk is full.
    virtual Status health() = 0;
    virtual StoreStatistics statistics() = 0;
    /// Returns the current load. Takes a few microseconds.
    virtual StoreWriteLoad write_load() = 0;
    /// Returns the estimated size of the keys and values in [lower, upper), in files and memory together. Takes
    /// microseconds regardless of the size.
    virtual std::uint64_t approximate_bytes(Family family, std::string_view lower,
                                            std::string_view upper) = 0;
    /// Returns ascending keys within the bounds that split [lower, upper) into about `parts` ranges of similar size, or
    /// fewer if there is little data. Takes a few microseconds per range regardless of the size.
    virtual Result<std::vector<std::string>> split_keys(Family family, std::string_view lower,
                                                        std::string_view upper,
                                                        std::size_t parts) = 0;
};

}  // namespace aerolith
