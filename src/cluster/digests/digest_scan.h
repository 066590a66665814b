#pragma once

#include <memory>
#include <optional>

#include "cluster/commands/digest_plan.h"
#include "cluster/shards/span_set.h"
#include "common/assert.h"
#include "security/set_hash.h"
#include "storage/mvcc/history_reader.h"

namespace aerolith {

/// Incrementally computes the digests of a point-in-time view of the store. Each live row is hashed as its key and its
/// version (commit timestamp, flags and row, as in mvcc_store.h). The result therefore does not depend on which old
/// versions and tombstones have been garbage-collected.
class DigestScan {
  public:
    /// Creates a scan that hashes the newest row versions.
    /// REQUIRES: this object and the iterator `rows` are created while no log entry is being applied.
    DigestScan(DigestPlan plan, std::unique_ptr<StoreIterator> rows);
    /// Hashes the rows as of `at`. REQUIRES: `history` was created after `rows`, and the GC horizon is not above `at`.
    DigestScan(DigestPlan plan, std::unique_ptr<StoreIterator> rows,
               std::unique_ptr<StoreIterator> history, Timestamp at);

    /// Sets which nodes store each bucket of the plan; the default is all nodes. REQUIRES: advance() has not been
    /// called.
    void set_places(std::vector<BucketPlace> places) {
        DEBUG_ASSERT(!started_);
        places_ = std::move(places);
    }
    /// Leaves the rows with these keys out of the digests. REQUIRES: advance() has not been called.
    void ignore(SpanSet keys) { ignored_ = std::move(keys); }
    Timestamp at() const { return at_; }
    BucketPlace place_of(std::size_t bucket) const {
        return places_.empty() ? BucketPlace::kEverywhere : places_[bucket];
    }

    /// Hashes up to `rows` more rows or about `bytes` more bytes. Returns whether rows remain.
    Result<bool> advance(std::size_t rows, std::size_t bytes);

    std::uint64_t rows() const { return rows_; }
    std::size_t buckets_done() const { return bucket_; }
    const DigestPlan& plan() const { return plan_; }
    /// Returns the digests, with `index`, `node`, `commit` and `signature` unset. REQUIRES: advance() has returned
    /// false.
    NodeDigests digests() const;

  private:
    Status add_current();
    void finish_bucket();

    DigestPlan plan_;
    std::unique_ptr<StoreIterator> iterator_;
    std::optional<HistoryReader> history_;
    Timestamp at_{UINT64_MAX};
    std::string past_;
    bool started_ = false;
    std::size_t bucket_ = 0;
    std::uint64_t rows_ = 0;
    std::vector<SetHash> shard_hashes_;
    SetHash bucket_hash_;
    std::uint64_t bucket_rows_ = 0;
    std::vector<BucketPlace> places_;
    std::vector<Digest> bucket_digests_;
    SpanSet ignored_;
};

}  // namespace aerolith
