#pragma once

#include <deque>
#include <mutex>

#include "runtime/wait.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/mvcc_store.h"

namespace aerolith {

struct JournalSize {
    std::int64_t bytes = 0;        ///< before compression, including the chunks of changes
    Timestamp oldest{UINT64_MAX};  ///< the first commit

    void add(const JournalSize& other) {
        bytes += other.bytes;
        oldest = std::min(oldest, other.oldest);
    }
    void fields(auto& archive) { archive(bytes, oldest); }
};

/// Tracks the size of one kind of records in one journal of the local store, by commit timestamp. Rebuilt after a
/// restart. Thread-safe.
class JournalBacklog {
  public:
    JournalBacklog(MvccStore& store, std::uint64_t group, JournalKind kind)
        : store_(store), group_(group), kind_(kind) {}

    /// Counts the records since the previous call. REQUIRES: the store has all of them up to `until`.
    Status count(Timestamp until, CancelToken& cancel);
    /// Returns the size of the counted records after the timestamp.
    Result<JournalSize> measure(Timestamp after);
    /// Stops tracking the records that the GC horizon has passed, and returns their size.
    std::int64_t take_garbage();

  private:
    /// Consecutive records, few enough to be scanned for each measurement.
    struct Range {
        Timestamp last;
        std::int64_t bytes = 0;
    };
    /// Calls `each` for the first records in (`after`, `until`], and returns the timestamp up to which that is all.
    Result<Timestamp> scan(Timestamp after, Timestamp until,
                           const std::function<void(const JournalSize&)>& each);

    MvccStore& store_;
    const std::uint64_t group_;
    const JournalKind kind_;
    std::mutex mutex_;
    Timestamp counted_;
    std::deque<Range> ranges_;
};

}  // namespace aerolith
