#pragma once

#include <memory>
#include <optional>

#include "cluster/digests/digest_plan.h"
#include "common/assert.h"
#include "security/set_hash.h"
#include "storage/history_reader.h"

namespace aerolith {

/// Computes digests of what a store holds at one moment, some rows at a time. An element is the key
/// of a row that is there, with its version: commit timestamp, flags and row as in mvcc_store.h.
/// That does not depend on which old versions and deletions are collected already.
class DigestWalk {
  public:
    /// Of the newest versions. REQUIRES: made while nobody applies; `rows` too.
    DigestWalk(DigestPlan plan, std::unique_ptr<StoreIterator> rows);
    /// As it was at a timestamp. `history` was made after `rows`, and the horizon is not above
    /// the timestamp.
    DigestWalk(DigestPlan plan, std::unique_ptr<StoreIterator> rows,
               std::unique_ptr<StoreIterator> history, Timestamp at);

    /// Where the rows of buckets are, if not everywhere. REQUIRES: before advance().
    void set_places(std::vector<BucketPlace> places) {
        DEBUG_ASSERT(!started_);
        places_ = std::move(places);
    }
    BucketPlace place_of(std::size_t bucket) const {
        return places_.empty() ? BucketPlace::kEverywhere : places_[bucket];
    }

    /// Goes on for so many rows or bytes; whether there is more.
    Result<bool> advance(std::size_t rows, std::size_t bytes);

    std::uint64_t rows() const { return rows_; }
    std::size_t buckets_done() const { return bucket_; }
    const DigestPlan& plan() const { return plan_; }
    /// REQUIRES: advance() has said that there is no more. Without who, where and signature.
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
};

}  // namespace aerolith
