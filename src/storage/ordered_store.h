#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/bytes.h"
#include "common/result.h"
#include "storage/file_summary.h"
#include "storage/key_value.h"

namespace aerolith {

/// The fixed set of key spaces of a node. A flush covers all of them at one moment.
enum class Family : std::uint8_t { kRows, kHistory, kIntents, kState };
inline constexpr std::size_t kFamilyCount = 4;

/// Writes that become visible, and durable, together.
class StoreBatch {
  public:
    virtual ~StoreBatch() = default;
    /// The value is the concatenation of the two parts.
    virtual void put(Family family, std::string_view key, std::string_view value,
                     std::string_view more = {}) = 0;
    virtual void erase(Family family, std::string_view key) = 0;
    virtual void erase_range(Family family, std::string_view start, std::string_view end) = 0;
    virtual void clear() = 0;
};

/// Keys that are put into the store all at once, past its memory and its compactions: for more than
/// is worth keeping there.
class StoreLoad {
  public:
    virtual ~StoreLoad() = default;
    /// The value is the concatenation of the two parts. REQUIRES: the keys of a family ascend.
    virtual Status put(Family family, std::string_view key, std::string_view value,
                       std::string_view more = {}) = 0;
    /// Makes the entries durable. Without this call none of them ever is.
    virtual Status finish() = 0;
};

using StagingId = std::uint64_t;

/// A load whose entries become part of the store only with OrderedStore::ingest().
struct StoreStaging {
    StagingId id = 0;
    /// Every value must begin with this number (u64 LE), in place of the stamp that ingest() assigns.
    std::uint64_t placeholder = 0;
    std::unique_ptr<StoreLoad> load;
};

/// Whether what is read stays in memory for the next reader.
enum class Caching : std::uint8_t {
    kKeep,
    kSpare,
    kLend,  // as kKeep, and StoreIterator::lend() works
};

/// Walks one family as it was when the iterator was made. key() and value() last until the next
/// move.
class StoreIterator {
  public:
    virtual ~StoreIterator() = default;
    virtual bool valid() const = 0;
    /// First key >= target.
    virtual void seek(std::string_view target) = 0;
    /// Last key < target.
    virtual void seek_before(std::string_view target) = 0;
    virtual void next() = 0;
    virtual void previous() = 0;
    virtual std::string_view key() const = 0;
    virtual std::string_view value() const = 0;
    struct Stamped {
        std::uint64_t stamp;     ///< the first eight bytes of value() (u64 LE); 0 if it is shorter
        std::string_view value;  ///< as value(), but its first eight bytes are unspecified
    };
    /// Returns value() without the copy that a value from a staged load needs.
    virtual Stamped stamped_value() const {
        const std::string_view bytes = value();
        return {bytes.size() < sizeof(std::uint64_t) ? 0 : load_little<std::uint64_t>(bytes.data()),
                bytes};
    }
    /// The stamped_value() of this entry and of those that next() comes to, up to the next call, stay where they are for as
    /// long as the result is held. Null: they do not. REQUIRES: valid().
    virtual std::shared_ptr<const void> lend() { return nullptr; }
    /// Why valid() is false, when that is not the end.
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
    std::uint64_t blob_file_bytes = 0;  ///< of large values of the state
};

struct StoreHooks {
    /// Whether compaction may drop an entry for good. Called from compaction threads.
    std::function<bool(Family, std::string_view key, std::string_view value)> is_garbage;
    /// Called before written data becomes durable, on the thread that will write it: the log goes
    /// first.
    std::function<void()> before_flush;
};

/// An ordered key-value engine without a log of its own: a crash loses what was written since the
/// last flush, of all families together. Thread-safe.
class OrderedStore {
  public:
    virtual ~OrderedStore() = default;
    /// REQUIRES: before the first read or write.
    virtual void set_hooks(StoreHooks hooks) = 0;

    virtual std::unique_ptr<StoreBatch> new_batch() = 0;
    virtual Status write(StoreBatch& batch) = 0;
    /// Several at a time have other keys each.
    virtual std::unique_ptr<StoreLoad> new_load() = 0;

    // --- Staged loads, for rows and history
    virtual StoreStaging new_staging() = 0;
    /// Flushes, and then adds the entries of a finished staging with the stamp: atomically, durably, and
    /// in a time that depends on the number of files only. Repeating the call, also after a crash, changes
    /// nothing as long as nothing else has been flushed since.
    virtual Status ingest(StagingId id, std::uint64_t stamp) = 0;
    virtual void discard_staging(StagingId id) = 0;
    /// Removes the stagings that an earlier process has left. REQUIRES: none is in progress.
    virtual void discard_all_stagings() = 0;

    virtual Result<bool> get(Family family, std::string_view key, std::string& value) = 0;
    /// As a crash now would leave it.
    virtual Result<bool> get_durable(Family family, std::string_view key, std::string& value) = 0;
    /// `lower` <= keys < `upper`; empty strings are no bounds. Bounds are copied.
    virtual std::unique_ptr<StoreIterator> iterate(Family family, std::string_view lower,
                                                   std::string_view upper,
                                                   Caching caching = Caching::kKeep) = 0;
    /// The same of the rows, whose values begin with a stamp (u64 LE). It may leave out those whose stamp
    /// is not above this one, and show an older value in their place.
    virtual std::unique_ptr<StoreIterator> iterate_newer(std::string_view lower,
                                                         std::string_view upper,
                                                         std::uint64_t /*stamp*/) {
        return iterate(Family::kRows, lower, upper, Caching::kSpare);
    }
    /// The files of everything that a flush has made durable, with their bytes.
    virtual std::vector<StoreFile> files() = 0;
    /// Reads a file from the disk, whatever is in memory of it, and compares its checksums; nothing
    /// when it is gone by now. 'XX001': it is damaged.
    virtual Status verify(const StoreFile& file) = 0;
    /// Everything written so far is durable afterwards.
    virtual Status flush() = 0;
    /// Drops the garbage of a family between two keys; empty strings are no bounds. The flag, set
    /// meanwhile by another thread, ends it early.
    virtual Status compact(Family family, std::string_view lower, std::string_view upper,
                           std::atomic<bool>* cancelled) = 0;
    /// Removes the files that have only keys between the two, without reading them.
    /// REQUIRES: the range has been erased, and is never written again.
    virtual Status drop_files(Family, std::string_view /*lower*/, std::string_view /*upper*/) {
        return {};
    }
    /// Returns a summary of each file of the family. Reads nothing from disk.
    virtual Result<std::vector<FileSummary>> summarize_files(Family) {
        return std::vector<FileSummary>();
    }
    /// An error while the engine cannot take writes (its disk is full).
    virtual Status health() = 0;
    virtual StoreStatistics statistics() = 0;
    /// Of the keys and values between two keys, files and memory together: an estimate, in
    /// microseconds of work whatever the size.
    virtual std::uint64_t approximate_bytes(Family family, std::string_view lower,
                                            std::string_view upper) = 0;
    /// Keys that cut what lies between two keys into about `parts` ranges of about equal bytes,
    /// ascending and within the bounds; fewer when there is little to cut. Some microseconds per
    /// part, whatever the size.
    virtual Result<std::vector<std::string>> split_keys(Family family, std::string_view lower,
                                                        std::string_view upper,
                                                        std::size_t parts) = 0;
};

}  // namespace aerolith
