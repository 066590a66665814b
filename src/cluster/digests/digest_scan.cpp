#include "cluster/digests/digest_scan.h"

#include "common/assert.h"
#include "storage/mvcc/journal_keys.h"
#include "storage/mvcc/local_index_ids.h"
#include "storage/mvcc/mvcc_format.h"

namespace aerolith {

DigestScan::DigestScan(DigestPlan plan, std::unique_ptr<StoreIterator> rows)
    : plan_(std::move(plan)), iterator_(std::move(rows)) {}

DigestScan::DigestScan(DigestPlan plan, std::unique_ptr<StoreIterator> rows,
                       std::unique_ptr<StoreIterator> history, Timestamp at)
    : DigestScan(std::move(plan), std::move(rows)) {
    history_.emplace(std::move(history));
    at_ = at;
}

Result<bool> DigestScan::advance(std::size_t rows, std::size_t bytes) {
    if (!std::exchange(started_, true)) iterator_->seek({});
    std::size_t read = 0;
    const auto has_row = [&] { return iterator_->valid() && iterator_->key() < kFirstLocalKey; };
    for (; has_row() && rows > 0 && read < bytes; --rows, iterator_->next()) {
        while (bucket_ + 1 < plan_.size() && iterator_->key() >= plan_[bucket_ + 1].start)
            finish_bucket();
        read += iterator_->key().size() + iterator_->value().size();
        TRY(add_current());
    }
    if (has_row()) return true;
    TRY(iterator_->status());
    while (bucket_ < plan_.size()) finish_bucket();
    return false;
}

Status DigestScan::add_current() {
    // Nodes discard consumed changes at different times.
    if (iterator_->key().starts_with(kJournalIndexPrefix)) return {};
    if (ignored_.contains(iterator_->key())) return {};
    std::string_view version = iterator_->value();
    const VersionHead head = TRY(read_version_head(version));
    if (head.timestamp > at_) {
        if (!TRY(history_->get_version(iterator_->key(), at_, past_))) return {};
        version = past_;
    } else if (head.deleted) {
        return {};
    }
    bucket_hash_.add(iterator_->key(), version);
    ++bucket_rows_;
    return {};
}

void DigestScan::finish_bucket() {
    const BucketPlace place = place_of(bucket_);
    const std::uint64_t rows = std::exchange(bucket_rows_, 0);
    const SetHash hash = std::exchange(bucket_hash_, SetHash());
    if (place != BucketPlace::kElsewhere) rows_ += rows;
    const bool is_first_of_shard = bucket_ == 0 || plan_[bucket_ - 1].shard != plan_[bucket_].shard;
    if (is_first_of_shard) shard_hashes_.emplace_back();
    if (place == BucketPlace::kEverywhere) shard_hashes_.back().add(hash);
    bucket_digests_.push_back(place == BucketPlace::kElsewhere ? kNotHere : hash.checksum());
    ++bucket_;
}

NodeDigests DigestScan::digests() const {
    DEBUG_ASSERT(started_ && bucket_ == plan_.size());
    NodeDigests digests;
    digests.rows = rows_;
    for (const SetHash& hash : shard_hashes_) digests.shards.push_back(hash.checksum());
    digests.buckets = bucket_digests_;
    return digests;
}

}  // namespace aerolith
