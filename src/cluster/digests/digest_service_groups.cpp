// Digests of a cluster with commit groups. No log index describes all rows there, so a round names a timestamp.
#include "cluster/digests/digest_service.h"
#include "cluster/shards/group_ownership.h"
#include "cluster/state/snapshot_transfer.h"
#include "cluster/state/state_names.h"

namespace aerolith {

static KeySpan span_of_bucket(const DigestPlan& plan, std::size_t bucket) {
    return {plan[bucket].start,
            bucket + 1 < plan.size() ? plan[bucket + 1].start : data_keys().end};
}

static std::vector<std::optional<std::uint64_t>> local_bucket_versions(const DigestGroups& groups,
                                                                       const DigestPlan& plan,
                                                                       Timestamp at) {
    std::vector<std::optional<std::uint64_t>> versions(plan.size());
    for (std::size_t i = 0; i < plan.size(); ++i)
        versions[i] = groups.local_version(span_of_bucket(plan, i), at);
    return versions;
}

/// Returns the keys of the indexes whose DropIndex is in the log between `first` and `last`.
static Result<SpanSet> keys_of_erased_indexes(MvccStore& store, RaftIndex first, RaftIndex last) {
    constexpr std::string_view kPrefix = state_names::kErasedIndexPrefix;
    SpanSet keys;
    const auto erased = store.iterate_state(kPrefix);
    for (erased->seek(kPrefix); erased->valid(); erased->next()) {
        const auto index = TRY(ByteReader(erased->value()).get<RaftIndex>());
        if (index >= first && index <= last)
            keys.add(KeySpan::of_prefix(erased->key().substr(kPrefix.size())));
    }
    TRY(erased->status());
    return keys;
}

void DigestService::set_groups(DigestGroups groups) {
    groups_ = std::move(groups);
    started_at_ = Timestamp::start_of_millisecond(runtime_.clock.wall_micros());
}

Result<std::unique_ptr<DigestScan>> DigestService::scan_with_groups(RaftIndex round,
                                                                    CancelToken& cancel) {
    std::unique_ptr<DigestScan> scan;
    const std::uint64_t replacements = store_.replacements();
    std::string bytes;
    if (TRY(is_installing_snapshot(store_)) ||
        !TRY(store_.get_state(state_names::digest_plan(round), bytes)))
        return scan;
    const DigestPlan plan = TRY(decode_plan(bytes));
    const Timestamp at{TRY(
        ByteReader(std::string_view(bytes).substr(encode_plan(plan).size())).get<std::uint64_t>())};
    // The node answers only the rounds that were planned after its start.
    if (plan.empty() || at < started_at_) return scan;
    TRY(groups_->catch_up(at, cancel));

    std::unique_ptr<StoreIterator> rows, history;
    std::vector<std::optional<std::uint64_t>> before,
        after = local_bucket_versions(*groups_, plan, at);
    // Any shard move changes the versions of all buckets.
    for (int attempts = 10; attempts > 0 && before != after; --attempts) {
        rows = store_.engine().iterate(Family::kRows, {}, {}, Caching::kNoFill);
        history = store_.engine().iterate(Family::kHistory, {}, {}, Caching::kNoFill);
        before = std::exchange(after, local_bucket_versions(*groups_, plan, at));
    }
    if (store_.horizon() > at) return scan;

    // Rows may have come from a node that has applied a DropIndex ahead of this one.
    TRY(groups_->now(cancel));
    const SpanSet erased_since = TRY(keys_of_erased_indexes(store_, round, UINT64_MAX));
    std::vector<BucketPlace> places(plan.size(), BucketPlace::kEverywhere);
    for (std::size_t i = 0; i < plan.size(); ++i) {
        if (plan[i].start < data_keys().start) continue;
        const bool is_here = before[i] && before[i] == after[i] &&
                             !erased_since.first_within(span_of_bucket(plan, i));
        places[i] = is_here ? BucketPlace::kHere : BucketPlace::kElsewhere;
    }
    SpanSet ignored = TRY(keys_of_erased_indexes(store_, 0, round));
    scan = std::make_unique<DigestScan>(plan, std::move(rows), std::move(history), at);
    scan->set_places(std::move(places));
    scan->ignore(std::move(ignored));
    if (store_.replacements() != replacements) scan.reset();
    return scan;
}

bool DigestService::covers_own_groups(const DigestRound& round) const {
    if (!has_groups()) return true;
    const auto own = round.answers.find(options_.self);
    if (own == round.answers.end()) return false;
    const DigestQuorum quorum = jury();
    if (round.answers.size() >= quorum.members.size()) return true;
    for (std::size_t i = 0; i < round.plan.size(); ++i)
        if (own->second.buckets[i] != kNotHere && !round.agreed_bucket(quorum, i)) return false;
    return true;
}

}  // namespace aerolith
